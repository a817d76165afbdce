package session

import (
	"context"
	"slices"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/call"
)

// departureLevel is the feature level from which a lost seat records why its session has ended.
const departureLevel = 8

// Departure says why a session is no longer in a match.
//
//codec:generate reply
type Departure struct {
	Ended bool // the session no longer exists
	// Cause is Closed, Expired or Superseded for a session that has ended, and otherwise why it was
	// removed. It is 0 if the session has left by itself, or if the slot has no record.
	Cause Cause
}

// DepartureOf asks a user's slot why a session has left the stream of a match.
func DepartureOf(
	ctx context.Context, calls grid.Calls, user grid.ID, id grid.SessionID, key []byte,
) (d Departure, err error) {
	if calls.AtLevel(departureLevel) {
		return call.Reply[Departure](
			calls.Query(ctx, grid.SlotOf(user[:]), kindDeparture,
				LeaveCommand(user, id, string(key))))
	}
	d.Ended, err = HasEnded(ctx, calls, user, id)
	if err != nil || d.Ended {
		return d, err
	}
	ending, err := call.Do(ctx, calls, grid.Caller{User: user, Session: id}, GetEnding,
		&EndingRequest{Key: string(key), Session: id})
	if err == nil && ending.Reason == Superseded.Err().Reason {
		d.Cause = Superseded
	}
	return d, nil
}

func (s *Sessions) queryDeparture(r leaveBody) (Departure, error) {
	_, exists := s.find(&r.user, r.session)
	isOwn := func(l link) bool {
		return l.user == r.user && l.session == r.session && l.key == string(r.key)
	}
	for _, all := range []links{s.endings, s.lostSeats} {
		if i := slices.IndexFunc(all, isOwn); i >= 0 {
			return Departure{!exists, all[i].Cause}, nil
		}
	}
	return Departure{Ended: !exists}, nil
}
