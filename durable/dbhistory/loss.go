package dbhistory

import (
	"context"
	"slices"
	"time"

	"github.com/thronggrid/throng/grid/manual"
)

const (
	// lossesMax is how many separate losses a node remembers. Beyond it, the oldest two are joined.
	lossesMax = 16
	// clockMargin widens a lost period, because the nodes' clocks differ.
	clockMargin = time.Second
)

// Loss is a period whose commits the database may have lost. Times are in µs.
type Loss struct {
	From       int64
	Until      int64
	Found      int64 // when a node last found it
	RepairedAt int64 // when this node finished its repair, or 0
}

// Repaired reports whether this node has written its data to the database again.
func (l Loss) Repaired() bool { return l.RepairedAt != 0 }

func (l Loss) covers(other Loss) bool { return l.From <= other.From && other.Until <= l.Until }

// continuesIn reports whether a later loss may have undone this one's repair, or overlaps it.
func (l Loss) continuesIn(later Loss) bool {
	return !l.Repaired() || later.From <= max(l.Until, l.RepairedAt)
}

// joined returns one loss that covers both. It is repaired if the later one is.
func (l Loss) joined(later Loss) Loss {
	later.From = min(l.From, later.From)
	later.Until = max(l.Until, later.Until)
	later.Found = max(l.Found, later.Found)
	return later
}

// addLoss appends an unrepaired loss to a list, in which only the last one can be unrepaired.
func addLoss(all []Loss, l Loss) []Loss {
	for len(all) > 0 && all[len(all)-1].continuesIn(l) {
		l = all[len(all)-1].joined(l)
		all = all[:len(all)-1]
	}
	if len(all) == lossesMax {
		all[1] = all[0].joined(all[1])
		all = all[1:]
	}
	return append(all, l)
}

// foundLoss records that the database has nothing after intact, although lastWrite succeeded.
func (k *Keeper) foundLoss(intact, lastWrite int64) {
	now := k.clock.Micros()
	until := min(now, lastWrite+unsavedMax.Microseconds()) // the node may have been down for days
	k.mu.Lock()
	k.state.Unannounced = true
	k.recordLoss(Loss{
		From:  max(1, min(intact, until)-clockMargin.Microseconds()),
		Until: until + clockMargin.Microseconds(),
		Found: now,
	})
	k.mu.Unlock()
	k.save() // now, because the next mark destroys the evidence
}

// NoteLoss records a loss that another node has found. This node must repair it too, because it may
// have read the lost commits without making any.
func (k *Keeper) NoteLoss(l Loss) {
	k.mu.Lock()
	defer k.mu.Unlock()
	isKnown := func(known Loss) bool { return known.covers(l) && known.Found >= l.Found }
	if !slices.ContainsFunc(k.state.Losses, isKnown) {
		l.RepairedAt = 0
		k.recordLoss(l)
	}
}

// recordLoss adds a loss, and calls for its repair. The caller holds k.mu.
func (k *Keeper) recordLoss(l Loss) {
	before := k.state.lastLoss()
	k.state.Losses = addLoss(k.state.Losses, l)
	k.revision++
	signal(k.unsaved)
	after := k.state.lastLoss()
	if before.Repaired() || before.From != after.From {
		k.log.Error("the database has gone back in time, and has lost commits of this period: "+
			"see "+manual.Page("operate/database-rollback.md"),
			"from", utc(after.From), "until", utc(after.Until))
	}
}

// announceLosses notifies the other nodes of a loss that this node has found.
func (k *Keeper) announceLosses(ctx context.Context) {
	k.mu.Lock()
	due := k.state.Unannounced
	last := k.state.lastLoss()
	k.mu.Unlock()
	if !due || !k.options.Cluster.Announce(ctx, last) {
		return
	}
	k.mu.Lock()
	defer k.mu.Unlock()
	k.state.Unannounced = false
	signal(k.unsaved)
}

// Losses returns the losses that this node remembers, oldest first.
func (k *Keeper) Losses() []Loss {
	k.mu.Lock()
	defer k.mu.Unlock()
	return slices.Clone(k.state.Losses)
}

// Repair is a request to repair a loss. If it changes, the repair must start again.
type Repair struct {
	From     int64 // the start of the lost period, in µs
	revision int
}

// PendingRepair returns the repair that this node has yet to finish, if any.
func (k *Keeper) PendingRepair() (_ Repair, pending bool) {
	k.mu.Lock()
	defer k.mu.Unlock()
	last := k.state.lastLoss()
	return Repair{last.From, k.revision}, last.Until != 0 && !last.Repaired()
}

// FinishRepair records a repair. It returns false if a further loss was found in the meantime.
func (k *Keeper) FinishRepair(r Repair) bool {
	k.mu.Lock()
	defer k.mu.Unlock()
	if r.revision != k.revision {
		return false
	}
	k.state.Losses[len(k.state.Losses)-1].RepairedAt = k.clock.Micros()
	signal(k.unsaved)
	return true
}

func utc(micros int64) string { return time.UnixMicro(micros).UTC().Format(time.RFC3339) }
