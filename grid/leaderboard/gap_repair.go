package leaderboard

import (
	"cmp"
	"errors"
	"fmt"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/closed"
	"github.com/thronggrid/throng/grid/core/segment"
	"github.com/thronggrid/throng/grid/leaderboard/ranking"
	"github.com/thronggrid/throng/grid/pack"
)

// periodCopy is one past period, with its hidden records. It implements closed.Copy.
type periodCopy struct {
	id    PeriodID
	stamp int64 // the slot's logical time when the copy was made
	// asOf is a time in Unix seconds at which the copy was up to date. An idle slot's stamp can be
	// much earlier.
	asOf int64

	boards *Boards // a board with only this period, and perhaps its shadow board
}

var errCopyDamaged = errors.New("the copy is damaged too")

// Copy returns a copy of an intact past period, or nil. The stamp is the slot's logical time. It
// needs exclusive access to b.
func (b *Boards) Copy(id closed.ID, stamp, asOf int64) closed.Copy {
	x, found := b.byName.Get(id.Key)
	if !found || isShadow(id.Key) {
		return nil
	}
	i, found := x.findPast(id.End)
	if !found || x.past[i].gap != nil {
		return nil
	}
	b.gen++ // as after Clone, changes must not reach the copy
	boards := x.alone(x.past[i])
	if s := b.shadow(x); s != nil {
		if k, found := s.findPast(id.End); found {
			boards.addHidden(id.Key, s.past[k])
		}
	}
	return &periodCopy{id: PeriodID(id), stamp: stamp, asOf: asOf, boards: boards}
}

// alone returns a slot with a board that has the settings of x, and no period but p. The board is
// never reset, and p never expires. Its generation is 0, so other slots copy before they write.
func (x *board) alone(p period) *Boards {
	one := &board{name: x.name, settings: x.settings, born: x.born, part: x.part}
	one.keep = keepForever
	one.now = period{end: endMax, set: ranking.New(0)}
	one.past = []period{p}
	b := New()
	b.gen = 0
	b.add(one)
	return b
}

// addHidden gives a board's shadow board a past period, unless that is empty.
func (b *Boards) addHidden(key string, p period) {
	if p.len() == 0 {
		return
	}
	x, _ := b.byName.Get(key)
	s := b.shadow(x)
	if s == nil {
		s = x.newShadow(b.gen)
		b.add(s)
	}
	b.replacePast(s, p.end, &p)
}

// periods returns the copy's board, and its public and hidden records. A period is nil if it has
// no records.
func (c *periodCopy) periods() (x *board, public, hidden *period) {
	x, _ = c.boards.byName.Get(c.id.Key)
	if s := c.boards.shadow(x); s != nil {
		hidden = s.period(c.id.End)
	}
	return x, x.period(c.id.End), hidden
}

func (c *periodCopy) File() segment.File {
	if _, p, _ := c.periods(); p.isOnDisk() {
		return p.sealed.file.File
	}
	return nil
}

// Encode writes [stamp, time], and then the public and the hidden period as in a snapshot. If there
// are no hidden records, that period's head has a count of 0.
func (c *periodCopy) Encode(e *pack.Encoder) {
	e.End(appendCopyHead(e.Begin(), copyHead{c.stamp, c.asOf}))
	x, public, hidden := c.periods()
	x.encodePeriod(e, public)
	x.encodePeriod(e, cmp.Or(hidden, &period{end: c.id.End, set: ranking.New(0)}))
}

//codec:generate append=appendCopyHead decode=decodeCopyHead
type copyHead struct{ stamp, asOf int64 }

// periodRepair builds an intact period for a gap. It implements closed.Repair.
type periodRepair struct {
	id PeriodID

	board     board  // only its settings
	suspended period // as it was when the repair began

	copy         *periodCopy
	replayed     int // how many of the gap's changes the copy has
	acceptsNewer bool
}

// Repair starts to repair a gap. It needs the same access to b as a query.
func (b *Boards) Repair(id closed.ID) (closed.Repair, error) {
	x, p := b.findGap(PeriodID(id))
	if p == nil {
		return nil, closed.ErrNoGap
	}
	settings := board{name: x.name, settings: x.settings, born: x.born, part: x.part}
	return &periodRepair{id: PeriodID(id), board: settings, suspended: *p}, nil
}

func (r *periodRepair) ID() closed.ID { return closed.ID(r.id) }

// findGap returns a suspended period and its board, or nil.
func (b *Boards) findGap(id PeriodID) (*board, *period) {
	x, found := b.byName.Get(id.Key)
	if !found {
		return nil, nil
	}
	i, found := x.findPast(id.End)
	if !found || x.past[i].gap == nil {
		return nil, nil
	}
	return x, &x.past[i]
}

func (r *periodRepair) UseOwnFile(pause func() error) (err error) {
	defer segment.Catch(&err)
	p := r.suspended
	sealed := *p.sealed
	sealed.identity = new(pack.Identity)
	sealed.file = &periodFile{File: sealed.file.File, tableAt: sealed.file.tableAt}
	p.sealed = &sealed
	p.pinned = p.gap.pinned
	p.gap = nil
	r.startFrom(p, r.ownHidden(), r.suspended.gap.since)
	return r.replay(r.suspended.gap.changes, pause)
}

// ownHidden returns the hidden records that the period had when it was suspended.
func (r *periodRepair) ownHidden() period {
	h := r.suspended.gap.hidden
	p := period{end: r.id.End, pinned: h.pinned, sealed: r.suspended.sealed}
	return *r.board.decodeRows(&p, h.rows, h.count)
}

func (r *periodRepair) startFrom(public, hidden period, stamp int64) {
	r.copy = &periodCopy{id: r.id, stamp: stamp, boards: r.board.alone(public)}
	r.copy.boards.addHidden(r.id.Key, hidden)
	r.replayed = 0
}

func (r *periodRepair) UseCopy(d *pack.Decoder, acceptOlder bool, pause func() error) (err error) {
	defer segment.Catch(&err)
	head, err := decodeCopyHead(d.Next())
	if err != nil {
		return err
	}
	public, err := r.decodePeriod(d, swappedBytesMax)
	if err != nil {
		return err
	}
	hidden, err := r.decodePeriod(d, anySize)
	if err != nil {
		return err
	}
	if public.len() == 0 || hidden.sealed != nil {
		return errors.New("the copy is malformed")
	}
	g := r.suspended.gap
	if head.stamp >= g.since {
		r.startFrom(public, hidden, head.stamp)
		return r.replay(g.changes, pause)
	}

	isSame, err := r.restoresOwnFile(d.Segments, &public, pause)
	if err != nil {
		return err
	}
	if isSame {
		return r.UseOwnFile(pause)
	}
	// The edits say what has changed since the file was written, but not before.
	r.applyEdits(&public)
	isComplete := head.asOf > r.suspended.sealed.file.Info().Made &&
		public.len() == r.suspended.len()
	if !isComplete && !acceptOlder {
		return closed.ErrOlderCopy
	}
	r.startFrom(public, r.ownHidden(), g.since)
	return r.replay(g.changes, pause)
}

// decodePeriod reads one period of a copy. It is sealed if it needs more than bytesMax of memory.
func (r *periodRepair) decodePeriod(d *pack.Decoder, bytesMax int64) (period, error) {
	head, err := decodePeriodHead(d.Next())
	if err != nil {
		return period{}, err
	}
	if head.end != r.id.End || head.records > BoardRecordsMax {
		return period{}, fmt.Errorf("the copy has %d records of a period that ended at %d",
			head.records, head.end)
	}
	p := period{end: head.end, pinned: head.pinned}
	err = r.board.decodePeriodRecords(d, &p, int(head.records), bytesMax)
	if err == nil && p.gap != nil {
		err = errCopyDamaged
	}
	return p, err
}

// restoresOwnFile writes a period to the store, and reports whether that gave the damaged file's
// content. The store has then replaced that file.
func (r *periodRepair) restoresOwnFile(
	s segment.Store, p *period, pause func() error,
) (bool, error) {
	damaged := r.suspended.sealed.file.Info().Name
	if p.isOnDisk() && len(p.sealed.edits) == 0 {
		return p.sealed.file.Info().Name == damaged, nil
	}
	w := r.board.newFileWriter(s)
	defer w.Cancel()
	if err := r.board.writePeriod(w, p, pause); err != nil {
		return false, err
	}
	written := w.finish()
	return written.file.Info().Name == damaged, w.Err()
}

// applyEdits gives an earlier copy the records that the suspended period has in memory.
func (r *periodRepair) applyEdits(p *period) {
	own := r.suspended
	own.pinned = own.gap.pinned
	p.pinned = own.pinned
	remove := func(owner grid.ID) {
		r.board.edit(p, &owner, func(p *period) {
			if o, found := p.set.Find(&owner); found {
				p.remove(o)
			}
		})
	}
	for _, row := range splitRows(own.gap.hidden.rows) {
		remove(grid.ID(ownerOf(row)))
	}
	// A record that moves to another chunk is removed from one and added to the other.
	for _, e := range own.sealed.edits {
		for _, owner := range e.owners() {
			remove(owner)
		}
	}
	for _, e := range own.sealed.edits {
		for _, added := range e.added {
			owner := grid.ID(ownerOf(added.row))
			from := r.board.decodeRows(&own, added.row, 1)
			o, _ := from.set.Find(&owner)
			r.board.edit(p, &owner, func(to *period) { moveRecord(from, to, o) })
		}
	}
}

// replay applies the changes that the copy is missing.
func (r *periodRepair) replay(changes []change, pause func() error) error {
	for _, c := range changes[r.replayed:] {
		r.replayed++
		if c.at <= r.copy.stamp {
			continue
		}
		r.copy.apply(&c)
		if err := pause(); err != nil {
			return err
		}
	}
	if _, p := r.copy.boards.findGap(r.id); p != nil {
		return errCopyDamaged
	}
	return nil
}

func (c *periodCopy) apply(deferred *change) {
	t := &grid.Turn{Stamp: deferred.stamp, FeatureLevel: deferred.level}
	switch deferred.kind {
	case kindDeleteOwner:
		c.boards.DeleteUser(t, grid.ID(deferred.body))
	case KindKeep:
		_, public, hidden := c.periods()
		for _, p := range []*period{public, hidden} {
			if p != nil {
				p.unpin(t.Stamp)
			}
		}
	default:
		// A command that fails here has failed on the other replicas too.
		_, _ = c.boards.apply(t, deferred.kind, deferred.body, nil)
	}
}

func (r *periodRepair) AcceptNewer() { r.acceptsNewer = true }

// Commit ends a gap with a prepared repair. The stamp is the slot's logical time. After
// closed.ErrNewerCopy, it can be called again. It needs exclusive access to b.
func (b *Boards) Commit(prepared closed.Repair, stamp int64) error {
	r := prepared.(*periodRepair)
	x, p := b.findGap(r.id)
	switch {
	case p == nil || p.sealed != r.suspended.sealed:
		return closed.ErrNoGap
	case r.copy.stamp > stamp && !r.acceptsNewer:
		return closed.ErrNewerCopy
	}
	if err := r.replay(p.gap.changes, func() error { return nil }); err != nil {
		return err
	}
	_, public, hidden := r.copy.periods()
	b.gen++ // b may be a clone, which shares its boards with the original
	b.replacePast(x, r.id.End, public)
	if hidden != nil {
		b.addHidden(r.id.Key, *hidden)
	}
	return nil
}
