package session

import (
	"context"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/call"
	"github.com/thronggrid/throng/grid/pack"
	"github.com/thronggrid/throng/grid/presence"
)

// onlineHandler implements session.online by querying each user's slot.
type onlineHandler struct{ calls grid.Calls }

// online reports which of the requested users are online.
func (s onlineHandler) online(
	ctx context.Context, c *grid.Caller, r *OnlineRequest,
) (reply OnlineReply, err error) {
	online := make([]bool, len(r.Users))
	queries := s.haveStatus
	if c.Server {
		queries = haveSession
	}
	err = call.QueryMany(ctx, s.calls, queries(r.Users, online))
	for i, user := range r.Users {
		if online[i] {
			reply.Users = append(reply.Users, user)
		}
	}
	return reply, err
}

// haveStatus returns the queries that set online[i] if users[i] publishes a status. Players see
// only those users online.
func (s onlineHandler) haveStatus(users []grid.ID, online []bool) call.Queries {
	return call.Queries{Kind: presence.KindCount, Count: len(users),
		Body: func(i int, b []byte) (grid.Slot, []byte) {
			key := grid.StatusKey(make([]byte, 0, 1+len(grid.ID{})), users[i])
			return grid.SlotOfStream(key, true), pack.AppendBytes(pack.AppendArray(b, 1), key)
		},
		Result: func(i int, reply []byte, err error) error {
			r, err := call.Reply[presence.CountReply](reply, err)
			online[i] = r.Count > 0
			return err
		}}
}

// haveSession returns the queries that set online[i] if users[i] has a session.
func haveSession(users []grid.ID, online []bool) call.Queries {
	return call.Queries{Kind: KindList, Count: len(users),
		Body: func(i int, b []byte) (grid.Slot, []byte) {
			return grid.SlotOf(users[i][:]), appendListRequest(b, ListRequest{User: users[i]})
		},
		Result: func(i int, reply []byte, err error) error {
			r, err := call.Reply[ListReply](reply, err)
			online[i] = len(r.Sessions) > 0
			return err
		}}
}
