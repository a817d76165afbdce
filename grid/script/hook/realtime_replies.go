package hook

import (
	"maps"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/chat"
	"github.com/thronggrid/throng/grid/directory"
	"github.com/thronggrid/throng/grid/nakama"
	"github.com/thronggrid/throng/grid/nakama/alias"
	"github.com/thronggrid/throng/grid/pack"
	"github.com/thronggrid/throng/grid/party"
	"github.com/thronggrid/throng/grid/script/function"
)

// stream returns the stream key in the request's first field.
func (s *served) stream() string {
	in := pack.NewCursor(s.request)
	in.Array()
	key, _ := grid.ReadStream(&in, nil) // cannot fail, because the request was already served
	return string(key)
}

// self returns the caller's presence.
func (s *served) self() tree { return presenceOf(s.User, s.Session, s.Username) }

func presenceOf(user grid.ID, session grid.SessionID, name string) tree {
	return tree{"user_id": user.String(), "session_id": alias.OfSession(session).String(),
		"username": name}
}

// withTarget adds the channel's room name, group ID or user IDs to t.
func withTarget(key string, t tree) tree {
	maps.Copy(t, treeOf(nakama.NewChannelTarget(key)))
	return t
}

// fromRequest returns a converter that builds the reply shown to an after hook. The converter uses
// only the request, and ignores the operation's actual reply.
func fromRequest(show func(*served) tree) replier {
	return func(s *served, _ *pack.Cursor) (tree, error) { return show(s), nil }
}

var channelReply = fromRequest(func(s *served) tree {
	key := s.stream()
	return tree{"channel": withTarget(key, tree{"id": alias.OfChannel(key), "self": s.self()})}
})

func ackOf(s *served, code int, kept bool) tree {
	return withTarget(s.stream(), tree{"channel_id": s.asked["channel_id"], "code": code,
		"message_id": s.asked["message_id"], "username": s.Username, "persistent": kept})
}

func ackReply(code int, kept bool) replier {
	return fromRequest(func(s *served) tree {
		return tree{"channel_message_ack": ackOf(s, code, kept)}
	})
}

var sentReply = replyOf(chat.Send.Decode, func(s *served, r *chat.SendReply) tree {
	t := ackOf(s, alias.CodeSent, true)
	t["message_id"] = alias.OfMessage(s.stream(), r.Seq)
	t["create_time"], t["update_time"] = timeOf(r.Time), timeOf(r.Time)
	return tree{"channel_message_ack": t}
})

var historyReply = replyOf(chat.History.Decode, func(s *served, r *chat.HistoryReply) tree {
	key := s.stream()
	return tree{"messages": each(r.Messages, func(m *chat.Message) tree {
		return treeOf(nakama.NewChannelMessage(key, m))
	})}
})

var rpcReply = replyOf(function.Call.Decode, func(s *served, r *function.Reply) tree {
	return tree{"rpc": tree{"id": s.asked["id"], "payload": r.Payload}}
})

var partyReply = fromRequest(func(s *served) tree {
	t := maps.Clone(s.asked)
	t["party_id"] = grid.ID([]byte(s.stream()[1:])).String() + partyEnding
	t["self"], t["leader"], t["presences"] = s.self(), s.self(), []any{s.self()}
	return tree{"party": t}
})

var joinRequestsReply = replyOf(party.Get.Decode, func(s *served, r *party.Party) tree {
	return tree{"party_join_request": tree{"party_id": s.asked["party_id"],
		"presences": each(r.Requests, func(m *party.Member) tree {
			return presenceOf(m.User, m.Session, m.Username)
		})}}
})

var partiesReply = replyOf(party.List.Decode, func(_ *served, r *directory.Page) tree {
	return pageTree("parties", r.Next, treesOf(r.Entries, nakama.NewParty))
})
