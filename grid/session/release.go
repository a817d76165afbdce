package session

import (
	"context"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/call"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/pack"
)

// ReleaseRequest is the body of KindRelease. A gateway sends it when a player opens a new session,
// to remove the player's older sessions on failed gateways from matches, parties and matchmaking.
//
// An isolated gateway may report a healthy one, and its request may arrive after the player has
// moved there. The request therefore has no effect unless the new session is still on its
// connection, and it spares sessions that were opened after it was sent.
//
//codec:generate request command
type ReleaseRequest struct {
	User   grid.ID     `codec:"user"`
	Origin grid.Origin // the new session's gateway
	Conn   uint64      // the connection number on that gateway
	Sent   int64       // Unix time in microseconds
	// gateways that have exited or gone silent, but are not yet declared dead
	Exited grid.Fences `codec:"exited"`
}

func readExited(in *pack.Cursor) (grid.Fences, error) {
	exited, err := grid.ReadFences(in)
	if err != nil {
		return nil, fault.New(fault.InvalidArgument, "decode session.release: %v", err)
	}
	return exited, nil
}

func (s *Sessions) release(t *grid.Turn, r ReleaseRequest) error {
	if own := s.onConnection(&r.User, r.Origin, r.Conn); own.id != 0 {
		s.releaseAt(t, r.User, r.Exited, min(r.Sent, own.id.Opened()))
	}
	return nil
}

// releaseAt removes a user's sessions on failed gateways from their matches, parties and
// matchmaking, if they were opened before the given time. A session that cannot be resumed is
// ended. A resumable session is kept, because it may belong to another device that is about to
// reconnect.
func (s *Sessions) releaseAt(t *grid.Turn, user grid.ID, lost grid.Fences, before int64) {
	for _, e := range s.ofUser(user) {
		switch {
		case !lost.Dead(e.origin) || e.id.Opened() >= before:
		case e.resumable():
			s.giveUpSeats(t, e)
		default:
			s.end(t, e, Ended, Superseded)
		}
	}
}

func (s *Sessions) giveUpSeats(t *grid.Turn, e entry) {
	s.withdrawRequests(t, e)
	for key := range e.streams.all {
		if hasSeats(key) {
			e, _ = s.find(&e.user, e.id)
			s.takeOff(t, e, key, Ending{Cause: Superseded})
			s.keepSeat(t, e, key, Superseded)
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
