package hook

import (
	"slices"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/chat"
	"github.com/thronggrid/throng/grid/match"
	"github.com/thronggrid/throng/grid/nakama/alias"
	"github.com/thronggrid/throng/grid/pack"
	"github.com/thronggrid/throng/grid/party"
	"github.com/thronggrid/throng/grid/presence"
	"github.com/thronggrid/throng/grid/script/function"
	"github.com/thronggrid/throng/grid/session"
)

// partyEnding is the suffix of party IDs on the realtime socket.
const partyEnding = "." + match.Node

// The values of the type field in channel_join.
const (
	typeRoom int64 = 1 + iota
	typeDirect
	typeGroup
)

// joining returns two copies of the request mapping v, one for each operation that joins a stream:
// session.KindTrack and session.KindEnter.
func joining(v view) []view {
	other := v
	v.kind, other.kind = session.KindTrack, session.KindEnter
	return []view{v, other}
}

func channelViews() []view {
	channels := on(grid.StreamRoom, grid.StreamDirect, grid.StreamGroup)
	message := byName{"Seq": {func(_ *grid.Caller, in *pack.Cursor, t tree) error {
		key, _ := alias.Channel(as[string](t["channel_id"]))
		t["message_id"] = alias.OfMessage(key, in.Uint())
		return nil
	}, func(b []byte, _ *grid.Caller, t tree) ([]byte, error) {
		key, _ := alias.Channel(as[string](t["channel_id"]))
		return pack.AppendUint(b, alias.Message(key, as[string](t["message_id"]))), nil
	}}}
	forward := codec{func(in *pack.Cursor) (any, error) { return !in.Bool(), nil },
		func(b []byte, v any) ([]byte, error) { return pack.AppendBool(b, v == false), nil }}
	return append(joining(view{name: "ChannelJoin", reply: channelReply, when: channels,
		irregular: byName{
			"Key": {readTarget, appendTarget}, "Status": {readJoinFlags, appendJoinFlags}}}),
		view{kind: session.KindUntrack, name: "ChannelLeave", when: channels},
		view{kind: chat.KindSend, name: "ChannelMessageSend", when: channels, reply: sentReply},
		view{kind: chat.KindSignal, name: "ChannelMessageSend", when: channels,
			reply: ackReply(alias.CodeSent, false)},
		view{kind: chat.KindUpdate, name: "ChannelMessageUpdate", when: channels,
			reply: ackReply(alias.CodeUpdated, true), irregular: message},
		view{kind: chat.KindRemove, name: "ChannelMessageRemove", when: channels,
			reply: ackReply(alias.CodeRemoved, true), irregular: message},
		view{kind: chat.KindHistory, name: "ListChannelMessages", when: channels,
			reply: historyReply, irregular: byName{"Backward": at("forward", forward),
				"Limit": at("limit", asNumber(chat.HistoryMessagesMax))}},
		view{kind: function.KindCall, name: "Rpc", reply: rpcReply})
}

// readTarget converts a channel's stream key to the type and target fields of channel_join.
func readTarget(c *grid.Caller, in *pack.Cursor, t tree) error {
	key, err := grid.ReadStream(in, nil)
	if err != nil {
		return err
	}
	switch name := key[1:]; grid.StreamKind(key[0]) {
	case grid.StreamDirect:
		if grid.ID(name) == c.User {
			name = name[len(c.User):]
		}
		t["type"], t["target"] = typeDirect, grid.ID(name).String()
	case grid.StreamGroup:
		t["type"], t["target"] = typeGroup, grid.ID(name).String()
	default:
		t["type"], t["target"] = typeRoom, string(name)
	}
	return nil
}

func appendTarget(b []byte, c *grid.Caller, t tree) ([]byte, error) {
	target := as[string](t["target"])
	switch id, err := grid.ParseID(target); {
	case as[int64](t["type"]) <= typeRoom:
		return grid.AppendStream(b, grid.AppendKey(nil, grid.StreamRoom, target)), nil
	case err == nil && t["type"] == typeDirect:
		return grid.AppendStream(b, grid.DirectKey(c.User, id)), nil
	case err == nil && t["type"] == typeGroup:
		return grid.AppendStream(b, grid.AppendKey(nil, grid.StreamGroup, id[:])), nil
	}
	return b, wrong(target, "a target that fits the type")
}

// readJoinFlags converts a presence status to the hidden and persistence fields of channel_join.
func readJoinFlags(_ *grid.Caller, in *pack.Cursor, t tree) error {
	status, hidden, err := presence.ReadStatus(in)
	t["hidden"], t["persistence"] = hidden, string(status) != presence.NotKept
	return err
}

func appendJoinFlags(b []byte, _ *grid.Caller, t tree) ([]byte, error) {
	status := ""
	if t["persistence"] == false {
		status = presence.NotKept
	}
	return presence.AppendStatus(b, status, t["hidden"] == true), nil
}

// statusViews maps operations on status streams to Nakama requests. Joining the caller's own stream
// is StatusUpdate, and joining another player's stream is StatusFollow.
func statusViews() []view {
	own := func(c *grid.Caller, in pack.Cursor) bool {
		in.Array()
		return in.Uint() == uint64(grid.StreamStatus) && string(in.Bytes()) == string(c.User[:])
	}
	status := codec{func(in *pack.Cursor) (any, error) {
		status, hidden, err := presence.ReadStatus(in)
		if hidden {
			return nil, err
		}
		return string(status), err
	}, func(b []byte, v any) ([]byte, error) {
		return presence.AppendStatus(b, as[string](v), v == nil), nil
	}}
	user := asNamed(grid.StreamStatus, "")
	one := byName{"Key": at("user_ids", required(codec{func(in *pack.Cursor) (any, error) {
		id, err := user.read(in)
		return []any{id}, err
	}, func(b []byte, v any) ([]byte, error) { return user.append(b, as[[]any](v)[0]) }}))}
	others := on(grid.StreamStatus)
	return slices.Concat(
		joining(view{name: "StatusUpdate", when: own,
			irregular: byName{"Status": at("status", status)}}),
		joining(view{name: "StatusFollow", when: others, irregular: one}),
		[]view{{kind: session.KindUntrack, name: "StatusUpdate", when: own},
			{kind: session.KindUntrack, name: "StatusUnfollow", when: others, irregular: one}})
}

func partyViews() []view {
	return []view{
		{kind: party.KindCreate, name: "PartyCreate", reply: partyReply},
		{kind: party.KindUpdate, name: "PartyUpdate"},
		{kind: party.KindJoin, name: "PartyJoin"},
		{kind: party.KindLeave, name: "PartyLeave"},
		{kind: session.KindUntrack, name: "PartyLeave", when: on(grid.StreamParty)},
		{kind: party.KindClose, name: "PartyClose"},
		{kind: party.KindAccept, name: "PartyAccept"},
		{kind: party.KindRemove, name: "PartyRemove"},
		{kind: party.KindPromote, name: "PartyPromote"},
		{kind: party.KindGet, name: "PartyJoinRequestList", reply: joinRequestsReply},
		{kind: match.KindSend, name: "PartyDataSend"},
		{kind: party.KindList, name: "ListParties", reply: partiesReply},
	}
}
