package leaderboard

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/pack"
	"github.com/thronggrid/throng/grid/script/job"
)

// A period does not expire while one of its callbacks is outstanding, because the callback pays its
// winners. The root adds a hold when it queues the job, and removes it when the job's receipt
// arrives. An unsettled job sends none, so its hold stays until an operator acts.
//
// The root copies each change to the other stripes, and every stripe to its shadow board. Holds
// belong to the board rather than to its periods, so a replica with a gap has the same ones.
// A stripe does not acknowledge a hold, and may receive it before its own reset or after the job
// has started. A hold therefore says nothing about whether the period is closed; see closing.go.

// holdLevel is the feature level from which callbacks hold their periods.
const holdLevel = 8

// holdsMax limits the holds of one board. Beyond it, the oldest hold is dropped. A tournament's
// round has two.
const holdsMax = 2 * ImportedPeriodsMax

// hold keeps a period for one callback. Times are in Unix seconds.
type hold struct {
	end int64 // the period's end
	at  int64 // when the callback was due
}

// holds lists the periods of a board that must not expire.
type holds struct {
	open []hold // ordered by end; never modified in place
	// announced is the time up to which a stripe has received the root's holds. The stripe may
	// reset before the root does, so it keeps all periods that end later. It is 0 on a root, and on
	// a stripe that was last reset below holdLevel.
	announced int64
}

func (h *holds) isEmpty() bool { return len(h.open) == 0 && h.announced == 0 }

func (h *holds) find(end int64) (i int, found bool) {
	return slices.BinarySearchFunc(h.open, end,
		func(o hold, end int64) int { return cmp.Compare(o.end, end) })
}

// awaitsRoot reports whether a stripe's period may still be open on the root.
func (h *holds) awaitsRoot(end int64) bool { return h.announced != 0 && end > h.announced }

// keeps reports whether the period with the given end is held.
func (h *holds) keeps(end int64) bool {
	if h.awaitsRoot(end) {
		return true
	}
	_, found := h.find(end)
	return found
}

func (h holds) with(added hold) holds {
	i, _ := h.find(added.end + 1)
	h.open = slices.Insert(slices.Clip(h.open), i, added)
	h.open = h.open[max(0, len(h.open)-holdsMax):]
	return h
}

// without removes the holds that a release names.
func (h holds) without(r *releaseCommand) holds {
	h.open = slices.Clone(h.open)
	if r.end != 0 {
		h.open = slices.DeleteFunc(h.open, func(o hold) bool { return o.end == r.end })
		return h
	}
	// Remove only one, because both callbacks of a round can be due in the same second.
	if i := slices.IndexFunc(h.open, func(o hold) bool { return o.at == r.at }); i >= 0 {
		h.open = slices.Delete(h.open, i, i+1)
	}
	return h
}

// moved returns the holds after the ends of their periods have changed.
func (h holds) moved(newEnd func(end int64) int64) holds {
	h.open = slices.Clone(h.open)
	for i := range h.open {
		h.open[i].end = newEnd(h.open[i].end)
	}
	slices.SortStableFunc(h.open, func(a, b hold) int { return cmp.Compare(a.end, b.end) })
	return h
}

// holdCommand adds a hold to a stripe.
//
//codec:generate command
type holdCommand struct {
	key string `codec:"stripeKey"`
	end int64
	at  int64
}

// releaseCommand removes all holds of a period or, if end is 0, the hold of one callback.
//
//codec:generate command
type releaseCommand struct {
	key string `codec:"boardName"`
	end int64
	at  int64
}

// queueCallback queues a job for the current period of a root, and returns the board.
func (b *Boards) queueCallback(t *grid.Turn, x *board, handler string, at int64) *board {
	j := job.Job{Handler: handler, Subject: x.name, At: at}
	if t.FeatureLevel < holdLevel || !b.needsHold(x) {
		job.Add(t, j)
		return x
	}
	job.AddWithReceipt(t, j, kindReceipt)
	for i := 1; i < x.stripes; i++ {
		s := x.stripe(i)
		c := holdCommand{s.key(), x.now.end, at}
		t.Outbox.Send(grid.SlotOf(c.key), kindHold, appendHoldCommand(nil, c))
	}
	return b.setHolds(x, x.held.with(hold{x.now.end, at}))
}

// needsHold reports whether the current period of a root may have records.
func (b *Boards) needsHold(x *board) bool {
	if x.stripes > 0 || x.now.len() > 0 {
		return true
	}
	s := b.shadow(x)
	return s != nil && s.now.len() > 0
}

// awaitRoot makes a stripe keep its current period until the root has announced the callbacks.
func (b *Boards) awaitRoot(t *grid.Turn, x *board) *board {
	if t.FeatureLevel < holdLevel || x.held.announced != 0 {
		return x
	}
	return b.setHolds(x, holds{x.held.open, x.now.end - 1})
}

// holdStripe adds the root's hold to a stripe.
func (b *Boards) holdStripe(t *grid.Turn, c holdCommand) error {
	x, found := b.get(c.key)
	if !found {
		return nil
	}
	x = b.rankEntrantsLast(x) // a stripe has no timer for the end of a round
	next := x.held.with(hold{c.end, c.at})
	next.announced = c.at
	b.expireWithHidden(b.setHolds(x, next), t.Stamp)
	return nil
}

// receiveReceipt removes the hold of a callback that has succeeded, or does not exist.
func (b *Boards) receiveReceipt(t *grid.Turn, body, out []byte) ([]byte, error) {
	j, err := job.ReadReceipt(body)
	if err != nil {
		return out, err
	}
	return pack.AppendArray(out, 0), b.release(t, releaseCommand{key: j.Subject, at: j.At})
}

// release removes holds, and deletes the periods that only they have kept.
func (b *Boards) release(t *grid.Turn, c releaseCommand) error {
	x, found := b.get(c.key)
	if !found {
		return nil
	}
	for i := 1; i < x.stripes; i++ {
		s := x.stripe(i)
		c.key = s.key()
		t.Outbox.Send(grid.SlotOf(c.key), kindReleaseStripe, appendReleaseCommand(nil, c))
	}
	b.expireWithHidden(b.setHolds(x, x.held.without(&c)), t.Stamp)
	return nil
}

// setHolds replaces the holds of a board and of its shadow board, and returns the board.
func (b *Boards) setHolds(x *board, h holds) *board {
	if s := b.shadow(x); s != nil {
		b.setHolds(s, h)
	}
	due := x.due()
	x = b.writableHead(x)
	x.held = h
	b.setTimer(x, due)
	return x
}

// expireWithHidden drops the expired periods of a board and of its shadow board.
func (b *Boards) expireWithHidden(x *board, stamp int64) {
	before := x.past
	x = b.expireNow(x, stamp)
	if s := b.shadow(x); s != nil {
		b.expireNow(s, stamp)
	}
	b.evictHidden(x, before, stamp)
}

// holdsFields is the number of fields that a board's holds add to its snapshot.
const holdsFields = 2

// append encodes the fields announced and [end, at, …].
func (h *holds) append(b []byte) []byte {
	b = pack.AppendArray(pack.AppendInt(b, h.announced), 2*len(h.open))
	for _, o := range h.open {
		b = pack.AppendInt(pack.AppendInt(b, o.end), o.at)
	}
	return b
}

func (h *holds) read(in *pack.Cursor) error {
	h.announced = in.Int()
	n := in.Array()
	if n%2 != 0 || n/2 > holdsMax {
		return fmt.Errorf("%d values for holds: want up to %d pairs", n, holdsMax)
	}
	for i := 0; i < n/2 && in.Err() == nil; i++ {
		o := hold{in.Int(), in.Int()}
		if i > 0 && o.end < h.open[i-1].end {
			return fmt.Errorf("the hold of the period that ends at %d is out of order", o.end)
		}
		h.open = append(h.open, o)
	}
	return in.Err()
}
