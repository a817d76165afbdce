package retention

import (
	"context"
	"time"

	"github.com/thronggrid/throng/grid"
)

// No restore has to edit the slot. Every node knows its cluster's latest restore, and treats the
// rules as paused for as long as the slot names another one. That covers all kinds of restores,
// the backups of every release, and a crash at any point.

const (
	// neverChecked is the State.Checked with which feature level 6 stored a database's rollback.
	neverChecked = 1
	// skewMax is how far another node's clock may be ahead.
	skewMax = time.Minute
)

//codec:generate command
type restoredCommand struct {
	restore int64 // Client.Restore, or 0 if only the database has gone back in time
	now     int64
}

// recordRestore pauses the rules, and replaces a running pass with one that unlocks guests.
func (s *State) recordRestore(_ *grid.Turn, c restoredCommand) error {
	if c.restore != 0 {
		if c.restore == s.restore {
			return nil // another node was first, and the operator may have confirmed since
		}
		s.restore = c.restore
	}
	s.revision++
	s.IdleSince = c.now
	s.unconfirmed = true
	s.unlocking = true
	s.Pass = Pass{Started: c.now, Cursor: Cursor{stage: inAccounts}}
	return nil
}

func (c Client) record(ctx context.Context, r restoredCommand) error {
	_, err := c.Calls.Command(ctx, home(), kindRestored, appendRestoredCommand(nil, r))
	return err
}

// getRecorded is like Get, but first records a new restore.
func (c Client) getRecorded(ctx context.Context, now int64) (State, error) {
	s, err := c.Get(ctx)
	if err != nil || !s.unrecorded {
		return s, err
	}
	if err := c.record(ctx, restoredCommand{c.Restore, now}); err != nil {
		return s, err
	}
	return c.Get(ctx)
}

// RecordRollback treats a database that has gone back in time as a restore: it may have messages
// that a wrong rule removed, and may have lost a guest's only purchase. Every node may report the
// same rollback, with the time at which it was found.
func (c Client) RecordRollback(ctx context.Context, found, now int64) error {
	s, err := c.Get(ctx)
	if err != nil {
		return err
	}
	known := found < s.IdleSince && s.IdleSince < now+skewMax.Microseconds()
	if known {
		return nil
	}
	return c.record(ctx, restoredCommand{now: now})
}
