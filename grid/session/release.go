package session

import (
	"context"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/call"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/pack"
)

// keptSeatsLevel is the feature level from which a login leaves a resumable session its seats.
const keptSeatsLevel = 8

// ReleaseRequest is the body of KindRelease. A gateway sends it when a player opens a new session,
// so that the player's older sessions on failed gateways do not keep the new one out of matches and
// parties until those gateways are declared dead.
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
	Grace  int64       `codec:"omitempty"` // as in a DetachRequest
}

func readExited(in *pack.Cursor) (grid.Fences, error) {
	exited, err := grid.ReadFences(in)
	if err != nil {
		return nil, fault.New(fault.InvalidArgument, "decode session.release: %v", err)
	}
	return exited, nil
}

func (s *Sessions) release(t *grid.Turn, r ReleaseRequest) error {
	own := s.onConnection(&r.User, r.Origin, r.Conn)
	if own.id == 0 {
		return nil
	}
	before := min(r.Sent, own.id.Opened())
	s.releaseAt(t, r.User, r.Exited, before)
	if t.FeatureLevel < keptSeatsLevel {
		return nil
	}
	// The remaining sessions can be resumed. Each may belong to another device that is about to
	// reconnect, so it is only away. The new session takes the seats that it joins.
	for _, e := range s.ofUser(r.User) {
		if e.ends != 0 || !e.wasLost(r.Exited, before) {
			continue
		}
		pushEnded(t, e, Detached) // in case its gateway was only paused
		s.detach(t, e, r.Grace)
		for key := range own.streams.all {
			s.replaceAway(t, own, key)
		}
	}
	return nil
}

// wasLost reports whether a session is on a failed gateway, and was opened before the given time.
func (e *entry) wasLost(failed grid.Fences, before int64) bool {
	return failed.Dead(e.origin) && e.id.Opened() < before
}

// releaseAt ends a user's lost sessions that cannot be resumed.
func (s *Sessions) releaseAt(t *grid.Turn, user grid.ID, failed grid.Fences, before int64) {
	for _, e := range s.ofUser(user) {
		switch {
		case !e.wasLost(failed, before):
		case !e.resumable():
			s.end(t, e, Ended, Superseded)
		case t.FeatureLevel < keptSeatsLevel:
			s.giveUpSeats(t, e)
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
