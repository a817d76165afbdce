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

// isHeld reports whether a job must wait for the game to open. A job that has started may resume,
// so that a payout does not stay half done.
func (s *Jobs) isHeld(w *waiting, now int64) bool {
	if s.heldFrom == 0 || now < s.heldFrom || w.claim != 0 {
		return false
	}
	return w.Handler == BoardReset || w.Handler == TournamentEnd || w.Handler == TournamentReset
}
