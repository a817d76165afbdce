package session

import (
	"cmp"
	"context"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/call"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/pack"
)

// ReleaseRequest is the body of KindRelease. Encoding: [user, [gateway, …]]. It lists gateways that
// have exited or stopped responding, but are not yet declared dead. The user's sessions on those
// gateways are removed from matches, parties and matchmaking. A gateway sends this request when the
// player opens a new session.
type ReleaseRequest struct {
	User   grid.ID
	Exited grid.Fences
}

// Fields is the number of fields that Append appends.
func (r *ReleaseRequest) Fields() int { return 2 }

// Append appends the fields of the request.
func (r *ReleaseRequest) Append(b []byte) []byte {
	return r.Exited.Append(pack.AppendBytes(b, r.User[:]))
}

func (s *Sessions) release(t *grid.Turn, in *pack.Cursor, n int, out []byte) ([]byte, error) {
	user, err := readUserOf(in, n, 2)
	exited, wrong := grid.ReadFences(in)
	if err = cmp.Or(err, wrong); err != nil {
		return out, fault.New(fault.InvalidArgument, "decode session.release: %v", err)
	}
	s.releaseAt(t, user, exited)
	return pack.AppendArray(out, 0), nil
}

// releaseAt removes a user's sessions on failed gateways from their matches, parties and
// matchmaking. A session that cannot be resumed is ended. A resumable session is kept, because it
// may belong to another device that is about to reconnect.
func (s *Sessions) releaseAt(t *grid.Turn, user grid.ID, lost grid.Fences) {
	for _, e := range s.ofUser(user) {
		switch {
		case !lost.Dead(e.origin):
		case e.resumable():
			s.giveUpSeats(t, e)
		default:
			s.end(t, e, Ended)
		}
	}
}

func (s *Sessions) giveUpSeats(t *grid.Turn, e entry) {
	s.withdrawRequests(t, e)
	for key := range e.streams.all {
		if hasSeats(key) {
			// leaveFor cannot fail here, because the session exists.
			_, _ = s.leaveFor(t, &leaveBody{user: e.user, session: e.id, key: key}, nil)
			s.keepSeat(t, e.user, key)
		}
	}
	if t.Tickets != nil {
		t.Tickets.Ended(t, e.user, e.id)
	}
}

// HasEnded asks a user's slot whether a session has ended. The user's slot has this information
// slightly earlier than the slots of the session's streams.
func HasEnded(ctx context.Context, c grid.Calls, user grid.ID, id grid.SessionID) (bool, error) {
	r, err := call.Do(ctx, c, grid.Caller{Server: true, Script: true}, List,
		&ListRequest{User: user, After: id - 1})
	return err == nil && (len(r.Sessions) == 0 || r.Sessions[0].ID != id), err
}
