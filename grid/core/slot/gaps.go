package slot

import "github.com/thronggrid/throng/grid/leaderboard"

// Boards returns the slot's leaderboards. To change what they encode outside a command, as a repair
// does, use EditBoards.
func (s *Slot) Boards() *leaderboard.Boards {
	return s.State(&leaderboard.Feature).(*leaderboard.Boards)
}

// EditBoards calls edit outside a command, which reports whether it has changed the leaderboards.
// It needs the same exclusive access as Apply.
func (s *Slot) EditBoards(edit func(*leaderboard.Boards) bool) bool {
	if !edit(s.Boards()) {
		return false
	}
	// The logical time has not moved, so the next clone would keep its version.
	s.versions.stamp = -1
	s.touch(leaderboard.Feature.Kinds)
	return true
}
