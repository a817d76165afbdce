package job

import "github.com/thronggrid/throng/grid"

// holdLevel is the feature level from which reward callbacks wait while the game is closed.
const holdLevel = 6

// holdCommand holds the reward callbacks from a time on, or releases them if the time is 0.
//
//codec:generate command
type holdCommand struct{ from int64 }

// HoldRewards keeps the jobs of leaderboards and tournaments in the queue, from a time in Unix
// microseconds. If the time is 0, it releases them. Any slot's Apply may call it from holdLevel on.
func HoldRewards(t *grid.Turn, from int64) {
	t.Outbox.Send(home(), kindHold, appendHoldCommand(nil, holdCommand{from}))
}

func (s *Jobs) hold(_ *grid.Turn, c holdCommand) error {
	s.heldFrom = c.from
	return nil
}

func (s *Jobs) holdsRewards(now int64) bool { return s.heldFrom != 0 && now >= s.heldFrom }

// isHoldable reports whether a job waits while the game is closed. A job that has started may
// finish, so that a closure does not leave half of the winners paid.
func (w *waiting) isHoldable() bool {
	if w.claim != 0 || w.failures > 0 {
		return false
	}
	return w.Handler == BoardReset || w.Handler == TournamentEnd || w.Handler == TournamentReset
}
