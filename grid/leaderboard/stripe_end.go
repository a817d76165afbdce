package leaderboard

import (
	"cmp"
	"slices"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/fault"
)

// Only the root decides whether a tournament's end may move. A stripe takes the new end however
// late the edit arrives, and gives its periods the ends that they have on the root. That can open
// a closed period again. Its callback has not run, because the root has not closed it, and the
// stripe has kept it in memory, because the root has not announced it (hold.go).
//
// The root could instead ask all stripes before it accepts an edit. But a stripe that had agreed
// and then lost contact would have to refuse scores, without knowing the end either.

// stripeEndLevel is the feature level from which a stripe accepts a late edit.
const stripeEndLevel = 8

// endChange maps the periods of a tournament to their ends after its own end has moved.
type endChange struct {
	schedule      string
	before, after *Rules
}

// earlier returns the first time that the change can affect, in Unix seconds.
func (c endChange) earlier() int64 { return min(cmp.Or(c.before.End, c.after.End), c.after.End) }

// of returns the new end of the period that had the given end.
func (c endChange) of(end int64) int64 {
	if end == 0 && c.before.End != 0 { // the empty period after the tournament
		return 0
	}
	last := cmp.Or(end, endMax) - 1
	if last+1 < c.earlier() {
		return end
	}
	endless := *c.after
	endless.End = 0
	reset := endless.Round(c.schedule, last).Reset
	switch {
	case reset == endless.Round(c.schedule, c.after.End-1).Reset: // the last round
		return c.after.End
	case last < c.after.End:
		return reset
	}
	// The stripe has begun a round after the new end. The next edit may need that round again.
	return end
}

// allows reports whether a board's periods can take their new ends. That fails only after an
// import, or if the stripe has missed an edit below stripeEndLevel. The board may be nil.
func (c endChange) allows(x *board) bool {
	if x == nil {
		return true
	}
	ends := []int64{c.of(x.now.end)}
	for i := range x.past {
		was := x.past[i].end
		end := c.of(was)
		mayBeOnDisk := !x.held.awaitsRoot(was)
		if end != was && mayBeOnDisk {
			return false
		}
		ends = append(ends, end)
	}
	slices.Sort(ends)
	return len(slices.Compact(ends)) == 1+len(x.past)
}

// moveStripeEnd gives a stripe the rules of its root, whose end differs.
func (b *Boards) moveStripeEnd(t *grid.Turn, x *board, rules *Rules) error {
	if err := rules.check(false); err != nil {
		return err
	}
	c := endChange{x.schedule, x.rules, rules}
	if rules.End <= rules.Start || !c.allows(x) || !c.allows(b.shadow(x)) {
		return fault.New(fault.FailedPrecondition, "the stripe cannot end at %d", rules.End)
	}
	names := []string{x.name, x.name + shadowSuffix}
	for _, name := range names {
		if x, found := b.byName.Get(name); found {
			b.changeEnds(x, c, t.Stamp)
		}
	}
	for _, name := range names {
		x, found := b.byName.Get(name) // resetting the public board may replace the hidden one
		switch {
		case !found:
		case x.now.end == 0: // the stripe has ended, perhaps too early
			b.dropEmptyShadow(b.nextPeriod(x, t.Stamp))
		case x.ended(t.Stamp) || x.now.end > rules.End:
			b.dropEmptyShadow(b.reset(t, x))
		}
	}
	return nil
}

// changeEnds applies a change to the rules, periods and holds of one board.
func (b *Boards) changeEnds(x *board, c endChange, stamp int64) {
	due := x.due()
	x = b.writablePast(x)
	b.texts -= x.texts()
	x.rules = c.after
	b.texts += x.texts()

	end := c.of(x.now.end)
	if x.entrants.End == x.now.end {
		x.entrants.End = end
	}
	x.now.end = end
	x.window = x.windowAt(stamp)
	for i := range x.past {
		x.past[i].end = c.of(x.past[i].end)
	}
	x.held = x.held.moved(c.of)
	// A period that now ends earlier must still wait for the root's holds.
	x.held.announced = min(x.held.announced, c.earlier()-1)
	b.setTimer(x, due)
}
