package hook

import (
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
	id, content := at("channel_id", asChannel), at("content", asText)
	message := field{func(_ *grid.Caller, in *pack.Cursor, t tree) error {
		key, _ := alias.Channel(as[string](t["channel_id"]))
		t["message_id"] = alias.OfMessage(key, in.Uint())
		return nil
	}, func(b []byte, _ *grid.Caller, t tree) ([]byte, error) {
		key, _ := alias.Channel(as[string](t["channel_id"]))
		return pack.AppendUint(b, alias.Message(key, as[string](t["message_id"]))), nil
	}}
	forward := codec{func(in *pack.Cursor) (any, error) { return !in.Bool(), nil },
		func(b []byte, v any) ([]byte, error) { return pack.AppendBool(b, v == false), nil }}
	return append(joining(view{name: "ChannelJoin", reply: channelReply, when: channels,
		fields: fields(field{readTarget, appendTarget}, field{readJoinFlags, appendJoinFlags})}),
		view{session.KindUntrack, "ChannelLeave", fields(id), nil, channels},
		view{chat.KindSend, "ChannelMessageSend", fields(id, content), sentReply, channels},
		view{chat.KindSignal, "ChannelMessageSend", fields(id, content),
			ackReply(alias.CodeSent, false), channels},
		view{chat.KindUpdate, "ChannelMessageUpdate", fields(id, message, content),
			ackReply(alias.CodeUpdated, true), channels},
		view{chat.KindRemove, "ChannelMessageRemove", fields(id, message),
			ackReply(alias.CodeRemoved, true), channels},
		view{chat.KindHistory, "ListChannelMessages", fields(id, field{},
			at("limit", asNumber(chat.HistoryMessagesMax)), at("forward", forward)),
			historyReply, channels},
		view{function.KindCall, "Rpc", fields(at("id", asText), at("payload", asText)),
			rpcReply, nil})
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
	one := fields(at("user_ids", required(codec{func(in *pack.Cursor) (any, error) {
		id, err := user.read(in)
		return []any{id}, err
	}, func(b []byte, v any) ([]byte, error) { return user.append(b, as[[]any](v)[0]) }})))
	all := joining(view{name: "StatusUpdate", when: own,
		fields: fields(field{}, at("status", status))})
	all = append(all,
		joining(view{name: "StatusFollow", fields: one, when: on(grid.StreamStatus)})...)
	return append(all, view{kind: session.KindUntrack, name: "StatusUpdate", when: own},
		view{session.KindUntrack, "StatusUnfollow", one, nil, on(grid.StreamStatus)})
}

func partyViews() []view {
	id := at("party_id", asNamed(grid.StreamParty, partyEnding))
	decision := fields(id, at("presence", asPresence))
	open, hidden, label := at("open", asBool), at("hidden", asBool), at("label", asText)
	return []view{
		{party.KindCreate, "PartyCreate",
			fields(field{}, open, hidden, at("max_size", asNumber(0)), label), partyReply, nil},
		{kind: party.KindUpdate, name: "PartyUpdate",
			fields: fields(id, open, hidden, field{}, label)},
		{kind: party.KindJoin, name: "PartyJoin", fields: fields(id)},
		{kind: party.KindLeave, name: "PartyLeave", fields: fields(id)},
		{session.KindUntrack, "PartyLeave", fields(id), nil, on(grid.StreamParty)},
		{kind: party.KindClose, name: "PartyClose", fields: fields(id)},
		{kind: party.KindAccept, name: "PartyAccept", fields: decision},
		{kind: party.KindRemove, name: "PartyRemove", fields: decision},
		{kind: party.KindPromote, name: "PartyPromote", fields: decision},
		{party.KindGet, "PartyJoinRequestList", fields(id), joinRequestsReply, nil},
		{kind: match.KindSend, name: "PartyDataSend",
			fields: fields(id, at("op_code", asNumber(0)), at("data", asData))},
		{party.KindList, "ListParties", fields(at("query", asText), at("open", maybe(asBool)),
			field{}, field{}, at("limit", asNumber(0)), at("cursor", asCursor)),
			partiesReply, nil},
	}
}
