package session

import (
	"context"
	"slices"
	"time"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/call"
)

// A user's slot remembers the matches and parties that a session was in when it ended. These
// "seats" let the player rejoin even if a block between players would otherwise prevent it. A
// player who leaves or is removed loses the seat.

// seatLife is how long after a session ends its player may rejoin a match or party, even if blocked
// by another player in it.
const seatLife = 10 * time.Minute

// hasSeat reports whether a user is in a match or party, or was in it when one of the user's
// sessions ended. It implements grid.Feature.HasSeat.
func hasSeat(ctx context.Context, calls grid.Calls, user grid.ID, key []byte) (bool, error) {
	has, err := call.Reply[call.BoolReply](
		calls.Query(ctx, grid.SlotOf(user[:]), kindHasSeat, LeaveCommand(user, 0, string(key))))
	return has.Yes, err
}

func (s *Sessions) queryHasSeat(r leaveBody) (call.BoolReply, error) {
	has := slices.ContainsFunc(s.lostSeats,
		func(l link) bool { return l.user == r.user && l.key == string(r.key) })
	s.each(&r.user, 0, func(e entry) bool {
		has = has || e.streams.find(r.key) >= 0
		return !has
	})
	return call.BoolReply{Yes: has}, nil
}

func hasSeats(key []byte) bool {
	kind := grid.StreamKind(key[0])
	return kind == grid.StreamMatch || kind == grid.StreamParty
}

// keepSeat records that a session has ended while in a match or party, so that its user may rejoin.
func (s *Sessions) keepSeat(t *grid.Turn, e entry, key []byte, why Cause) {
	if t.FeatureLevel < 3 || !hasSeats(key) {
		return
	}
	seat := link{user: e.user, key: string(key), until: t.Stamp + seatLife.Microseconds()}
	if t.FeatureLevel >= departureLevel {
		seat.session = e.id
		seat.Cause = why
	}
	s.forgetSeat(e.user, key)
	s.lostSeats = s.lostSeats.with(seat)
}

func (s *Sessions) forgetSeat(user grid.ID, key []byte) {
	if hasSeats(key) {
		s.lostSeats = s.lostSeats.without(
			func(l link) bool { return l.user == user && l.key == string(key) })
	}
}
