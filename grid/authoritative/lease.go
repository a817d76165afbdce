package authoritative

import (
	"context"
	"slices"
	"time"
)

// lease tracks whether this node may run a match. Times are in µs.
type lease struct {
	l           *loop
	unconfirmed bool  // the record must be read again, as the leader may have changed
	lastHeld    int64 // when the node last held the leader lease
	claimed     int64 // when a takeover by another node was detected, or 0
}

// isHeld reports whether the node leads the match's slot, and owns its record.
func (s *lease) isHeld() bool {
	if s.isClaimed() {
		return false
	}
	if _, leased := s.l.host.Cluster.Leads(s.l.slot); !leased {
		s.unconfirmed = true
		return false
	}
	return !s.unconfirmed || s.confirm()
}

func (s *lease) isClaimed() bool { return s.claimed != 0 }

// noteClaim pauses the match, because a new host may soon request a handover.
func (s *lease) noteClaim() { s.claimed = s.l.host.Clock.Micros() }

// confirm rereads the match's record and reports whether this loop still owns the match. Another
// leader may have claimed or ended it, and players may have joined or left.
func (s *lease) confirm() bool {
	l := s.l
	stored, found, err := s.readRecord()
	if err != nil {
		return false
	}
	s.unconfirmed = false
	l.attendance.isStale = true
	switch {
	case !found:
		l.endErr = errNotOwner
	case stored.epoch != l.record.epoch:
		s.noteClaim()
	}
	return l.endErr == nil && !s.isClaimed()
}

// readRecord returns the match's stored record, without the checkpoint.
func (s *lease) readRecord() (_ record, found bool, _ error) {
	l := s.l
	ctx, cancel := context.WithTimeout(l.host.ctx, readTimeout)
	defer cancel()
	all, err := l.host.records(ctx, l.slot)
	i := slices.IndexFunc(all, func(r record) bool { return r.ID == l.record.ID })
	if i < 0 {
		return record{}, false, err
	}
	return all[i], true, nil
}

// hasLostRecord reports whether another node hosts the match, or may do so.
func (s *lease) hasLostRecord() bool {
	if !s.leads() {
		return true
	}
	stored, found, err := s.readRecord()
	return err != nil || !found || stored.epoch != s.l.record.epoch
}

// wasNotAsked reports whether another node has claimed the match, and has requested no handover.
func (s *lease) wasNotAsked(now int64) bool {
	return s.isClaimed() && now-s.claimed > unreachableMax.Microseconds()
}

// dropOvertakenInputs follows a failover. The match has gone on elsewhere, so returning the old
// inputs would apply them after newer ones. The latest are kept, because this node may have noticed
// the claim only when it became the leader again, and those are for the match's next loop.
func (s *lease) dropOvertakenInputs() {
	const latest = time.Second
	s.l.host.dropped.Add(s.l.inbox.dropBefore(s.claimed - latest.Microseconds()))
}

// hasWaitedInVain reports whether a paused match should stop waiting for a lease.
func (s *lease) hasWaitedInVain(now int64) bool {
	isPausedTooLong := now-s.lastHeld > pausedMax.Microseconds()
	return isPausedTooLong || s.l.host.ctx.Err() != nil
}

// leads is safe for concurrent use.
func (s *lease) leads() bool {
	leads, _ := s.l.host.Cluster.Leads(s.l.slot)
	return leads
}

// waitAsLeader pauses, and reports whether the node may still own the match.
func (s *lease) waitAsLeader(d time.Duration) bool {
	return s.l.host.pause(s.l.host.ctx, d) && s.leads()
}

// giveUp returns errNotOwner. If the node owns the match after all, it resumes the checkpoint.
func (s *lease) giveUp() error {
	s.l.rescan = true
	return errNotOwner
}

// awaitHandOver waits for the request of a node that has taken the match over, so that the closed
// inbox can answer it.
func (s *lease) awaitHandOver() { s.l.rescan = s.l.host.pause(s.l.host.ctx, unreachableMax) }
