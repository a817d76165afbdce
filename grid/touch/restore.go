package touch

import (
	"context"
	"math"
	"slices"

	"github.com/thronggrid/throng/grid/record"
)

// Outcome is what a restore does with a target.
type Outcome struct {
	Kept   bool // it is left as it is
	Intact bool // it is restored, but that takes nothing away
	// Decided is the time of a decision by staff that the restore respects, or 0. Unless Kept is
	// set, the target returns to its state at that time.
	Decided    int64
	StoreSince int64 // see Touch.StoreSince
}

// MarkRestored records the outcomes of a restore in the stored touches of their targets.
func MarkRestored(
	ctx context.Context, s record.Store, all []Touch, outcomes map[Target]Outcome,
	backup, now int64,
) error {
	all = slices.DeleteFunc(slices.Clone(all), func(t Touch) bool {
		o, listed := outcomes[t.Target]
		return !listed || o.Kept && o.Decided == t.Decided && o.StoreSince == t.StoreSince
	})
	for batch := range slices.Chunk(all, batchRows) {
		err := s.Update(ctx, func(tx record.Tx) error {
			stored, err := load(tx, batch)
			for i := 0; i < len(stored) && err == nil; i++ {
				if t := &stored[i]; t.expires != 0 {
					// Another node's clock may be ahead.
					t.mark(outcomes[t.Target], backup, max(now, batch[i].Last))
					err = tx.Put(touches, t.row())
				}
			}
			return err
		})
		if err != nil {
			return err
		}
	}
	return nil
}

func (t *Touch) mark(o Outcome, backup, now int64) {
	t.Decided = o.Decided
	t.StoreSince = o.StoreSince
	if o.Kept {
		return
	}
	// A repeated restore finds no difference, but the first one's loss remains.
	t.Intact = o.Intact && !t.hasLoss()
	t.Backup = backup
	t.Restored = now
}

func (t *Touch) hasLoss() bool { return t.Restored != 0 && !t.Intact }

// Loss is a period whose writes to an object a restore has undone, in Unix microseconds.
type Loss struct{ From, To int64 }

// Has reports whether a write at the given time is lost.
func (l Loss) Has(at int64) bool { return l.From <= at && at <= l.To }

// Losses returns what the restores from a time on have taken from one owner's objects.
func Losses(all []Touch, since int64) map[Target]Loss {
	losses := map[Target]Loss{}
	for _, t := range all {
		if t.Board != "" || !t.hasLoss() || t.Restored < max(since, losses[t.Target].To) {
			continue
		}
		loss := Loss{t.Backup, t.Restored}
		if loss.Has(t.Decided) {
			loss.From = t.Decided
		}
		losses[t.Target] = loss
	}
	return losses
}

// PlannedLosses returns what a restore would take from one owner's objects. It leaves out what an
// earlier restore has taken, so that nothing is refunded twice.
func PlannedLosses(all []Touch, outcomes map[Target]Outcome, backup int64) map[Target]Loss {
	earlier := Losses(all, backup)
	losses := map[Target]Loss{}
	for target, o := range outcomes {
		if o.Kept || o.Intact {
			continue
		}
		loss := Loss{max(backup, o.Decided), math.MaxInt64}
		if taken := earlier[target]; taken.Has(loss.From) {
			loss.From = taken.To + 1
		}
		losses[target] = loss
	}
	return losses
}
