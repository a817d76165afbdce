package host

import (
	"context"
	"errors"
	"fmt"
	"io"

	"github.com/thronggrid/throng/durable/checkpoint"
	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/slot"
	"github.com/thronggrid/throng/grid/leaderboard"
	"github.com/thronggrid/throng/grid/pack"
	"github.com/thronggrid/throng/grid/record"
	"github.com/thronggrid/throng/shard"
	"github.com/thronggrid/throng/shard/internal/chans"
)

// Gaps returns the periods that this node's replicas cannot read, by shard. Unlike Damages, it does
// not wait for the next repair to notice a change.
func (h *Host) Gaps() map[int][]leaderboard.Gap {
	all := map[int][]leaderboard.Gap{}
	for _, d := range h.Damages() {
		g := h.Group(d.Group)
		if g == nil {
			continue
		}
		all[d.Group] = g.updateDamage()
		if len(all[d.Group]) < len(d.Gaps) {
			chans.Wake(h.damageFound) // a repair ends the damage of an abandoned period
		}
	}
	return all
}

// HasPeriod reports whether this node's replica has a closed period in which no damage has been
// found, and whether that replica is up to date.
func (h *Host) HasPeriod(number int, id leaderboard.PeriodID) (intact, current bool) {
	g := h.Group(number)
	if g == nil || g.machine == nil {
		return false, false
	}
	current = !g.halted.Load() && h.CaughtUp(number) && h.Leader(number) != 0
	return g.intactCopy(id) != nil, current
}

// ErrNoPeriod means that a backup or a checkpoint does not have a closed period.
var ErrNoPeriod = errors.New("there is no copy of the period")

// WritePeriod writes a closed period as an encoded leaderboard.Copy. The slot is from a backup or a
// checkpoint that was made at the given time, in Unix µs.
func WritePeriod(w io.Writer, s *slot.Slot, id leaderboard.PeriodID, made int64) error {
	c := s.Boards().Copy(id, s.Stamp(), made/1e6)
	if c == nil {
		return ErrNoPeriod
	}
	e := pack.NewEncoder(w)
	c.Encode(e)
	return e.Flush()
}

// PutBackFromCheckpoint is like PutBack, with the last version of the period's slot that a
// checkpoint stored before the gap appeared.
func (h *Host) PutBackFromCheckpoint(
	ctx context.Context, from record.Store, number int, id leaderboard.PeriodID, acceptOlder bool,
) error {
	r, err := checkpoint.Open(ctx, from)
	if err != nil {
		return err
	}
	at := grid.SlotOf(id.Key)
	r = r.Before(at, id.String())
	if !r.Has(at) {
		return ErrNoPeriod
	}
	segments := h.Scratch(fmt.Sprint("period-", h.clock.Micros())).Open() // one for each caller
	defer segments.Remove()
	slots := &shard.DetachedSlots{Segments: segments}
	err = pipe(func(w io.Writer) error { return r.CopySlot(ctx, w, at) },
		func(encoded io.Reader) error { return slots.AddSlot(encoded, at, r.Level) })
	if err != nil {
		return err
	}
	s := slots.Slot(at)
	return pipe(func(w io.Writer) error { return WritePeriod(w, s, id, r.Source.Made) },
		func(encoded io.Reader) error { return h.PutBack(number, id, encoded, acceptOlder) })
}
