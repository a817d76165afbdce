package leaderboard

import (
	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/leaderboard/ranking"
)

// Errors from tournament operations.
var (
	ErrEnded = fault.Define(fault.FailedPrecondition, "tournament.ended",
		"the tournament has ended: it takes nothing any more")
	ErrClosed = fault.Define(fault.FailedPrecondition, "tournament.closed",
		"the tournament is not open now: tournament.get says when it is")
	ErrFull = fault.Define(fault.FailedPrecondition, "tournament.full",
		"the tournament is full: wait for its next round, or choose another one")
	ErrNotJoined = fault.Define(fault.FailedPrecondition, "tournament.not_joined",
		"the owner has not joined this round of the tournament: send tournament.join first")
	ErrNoAttempts = fault.Define(fault.FailedPrecondition, "tournament.no_attempts",
		"the owner has used all attempts of this round: a server may add some")
	ErrAttemptsUsed = fault.Define(fault.PermissionDenied, "tournament.attempts_used",
		"the record counts the attempts that "+
			"its owner has used: only a server may remove it")
)

// errWrongBoardType returns the error for a tournament write to an ordinary board, or vice versa.
func (x *board) errWrongBoardType() error {
	if x.rules == nil {
		return fault.New(fault.NotFound, "board %q is no tournament: use board.write and "+
			"board.remove", displayName(x.name))
	}
	return fault.New(fault.FailedPrecondition, "board %q is a tournament, which has rules: "+
		"use tournament.write and tournament.remove", displayName(x.name))
}

// checkTime rejects a tournament write after the round has closed. If score is set, meaning that
// the write submits a score, checkTime also rejects the write before the round opens.
func (s *location) checkTime(stamp int64, score bool) error {
	x, now := s.board, stamp/second
	w := x.window
	if s.ended {
		w = x.windowAt(stamp)
	}
	switch {
	case x.rules.Ended(now):
		return ErrEnded
	case now >= w.closes || score && now < w.opens:
		return ErrClosed
	}
	return nil
}

// checkCapacity returns ErrFull if the tournament has no room for another player. Shadow-banned
// players are counted too, so that lifting a ban cannot push the tournament over MaxSize.
func (b *Boards) checkCapacity(s *location, stamp int64) error {
	x := s.board
	if x.rules.MaxSize == 0 || s.ended {
		return nil
	}
	n := x.now.set.Len()
	if x.entrants.End == x.now.end {
		n = max(n, x.entrants.Records)
	}
	if shadow := b.shadow(x); shadow != nil && !shadow.ended(stamp) {
		n += shadow.now.set.Len()
	}
	if n >= x.rules.MaxSize {
		return ErrFull
	}
	return nil
}

// countEntrant adds n to the size of the current round, if that size was imported.
func (x *board) countEntrant(n int) {
	if x.entrants.Records > 0 && x.entrants.End == x.now.end {
		x.entrants.Records += n
	}
}

// detail returns a copy of the existing record's optional fields, or the zero value.
func (s *location) detail() (d ranking.Detail) {
	on := s.board
	if s.shadow != nil {
		on = s.shadow
	}
	if s.found && on.now.set.Detail(s.place) != nil {
		d = *on.now.set.Detail(s.place)
	}
	return d
}

// admit checks a score against the rules of a tournament, if the board is one. It returns the
// record that the score must be combined with, or nil.
func (b *Boards) admit(s *location, stamp int64) (old *ranking.Record, _ error) {
	rules := s.board.rules
	if rules == nil {
		return s.old(), nil
	}
	if err := s.checkTime(stamp, true); err != nil {
		return nil, err
	}
	switch d := s.detail(); {
	case !s.found && rules.JoinRequired:
		return nil, ErrNotJoined
	case !s.found:
		return nil, b.checkCapacity(s, stamp)
	case rules.MaxAttempts > 0 && int(d.Writes) >= rules.MaxAttempts+int(d.Extra):
		return nil, ErrNoAttempts
	case d.Writes == 0: // the owner has only joined, so the record's score is a placeholder
		return nil, nil
	}
	return s.old(), nil
}

// join enters a player in a tournament's current round. The gateway has converted the JoinRequest
// to a WriteRequest without a score.
func (b *Boards) join(t *grid.Turn, at *location, r *WriteRequest, out []byte) ([]byte, error) {
	joins := at.board.rules.JoinRequired && !at.found
	if joins {
		if err := at.checkTime(t.Stamp, false); err != nil {
			return out, err
		}
		if err := b.checkCapacity(at, t.Stamp); err != nil {
			return out, err
		}
		x := b.writable(b.begin(t, at))
		entrant := ranking.Record{Owner: r.Owner, Stamp: t.Stamp}
		if t.FeatureLevel >= entrantsLastLevel {
			x.rankFirstEntrantsLast()
			entrant.Score, entrant.Sub = noScore, noScore
		}
		place := x.now.set.Insert(&entrant)
		b.records++
		x.countEntrant(1)
		if r.Username != "" {
			b.extraBytes += x.now.setNames(place, r.Names)
		}
	}
	return appendJoinReply(out, JoinReply{joins}), nil
}

// addAttempts grants a player extra tournament attempts. The gateway has converted the
// AttemptsRequest to a WriteRequest, with the number of attempts in r.Score.
func (b *Boards) addAttempts(
	t *grid.Turn, at *location, r *WriteRequest, out []byte,
) ([]byte, error) {
	if err := at.checkTime(t.Stamp, false); err != nil {
		return out, err
	}
	most := int64(at.board.rules.MaxAttempts)
	adds := most > 0 && at.found
	if adds {
		d, x := at.detail(), b.writable(b.begin(t, at))
		count := max(-AttemptsMax, min(r.Score, AttemptsMax))
		d.Extra = int32(max(0, min(most+int64(d.Extra)+count, AttemptsMax)) - most)
		b.extraBytes += x.now.replaceDetail(at.place, d)
	}
	return appendAttemptsReply(out, AttemptsReply{adds}), nil
}

// countsAttempts reports whether the owner of record o has fewer tournament attempts left than a
// new player, or has used any. Players may not remove such a record, because that would reset their
// attempts.
func (x *board) countsAttempts(o ranking.Ordinal) bool {
	if x.rules == nil || x.rules.MaxAttempts == 0 {
		return false
	}
	d := x.now.set.Detail(o)
	return d != nil && (d.Writes > 0 || d.Extra < 0)
}
