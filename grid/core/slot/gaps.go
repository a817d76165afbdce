package slot

import (
	"github.com/thronggrid/throng/grid/core/closed"
	"github.com/thronggrid/throng/grid/leaderboard"
)

// Only leaderboards have closed objects. This file is the one place that tells a replica so.

// Closed returns the slot's closed objects. To change what they encode outside a command, as a
// repair does, use EditClosed.
func (s *Slot) Closed() closed.State { return s.State(&leaderboard.Feature).(*leaderboard.Boards) }

// EditClosed calls edit outside a command, which reports whether it has changed the state. It needs
// the same exclusive access as Apply.
func (s *Slot) EditClosed(edit func(closed.State) bool) bool {
	if !edit(s.Closed()) {
		return false
	}
	// The logical time has not moved, so the next clone would keep its version.
	s.versions.stamp = -1
	s.touch(leaderboard.Feature.Kinds)
	return true
}

// Describe names a closed object for an operator. Checkpoints and backup stores list their gaps by
// this text, so it must not change.
func Describe(id closed.ID) string { return leaderboard.PeriodID(id).String() }
