package leaderboard

import (
	"cmp"
	"errors"
	"fmt"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/segment"
	"github.com/thronggrid/throng/grid/leaderboard/ranking"
	"github.com/thronggrid/throng/grid/pack"
)

// Copy is one past period as a replica or a backup has it, with its hidden records.
type Copy struct {
	ID    PeriodID
	Stamp int64 // the slot's logical time when the copy was made
	// AsOf is a time in Unix seconds at which the copy was up to date. An idle slot's Stamp can be
	// much earlier.
	AsOf int64

	boards *Boards // a board with only this period, and perhaps its shadow board
}

// Errors of a Repair.
var (
	ErrNoGap = errors.New("the period is not damaged")
	// ErrOlderCopy means that the copy may be missing changes, such as deletions of players.
	ErrOlderCopy = errors.New("the copy is older than the damaged file")
	// ErrNewerCopy means that the copy has changes that this replica has not applied yet.
	ErrNewerCopy = errors.New("the copy is newer than this replica")

	errCopyDamaged = errors.New("the copy is damaged too")
)

// Copy returns a copy of an intact past period, or nil. The stamp is the slot's logical time. It
// needs exclusive access to b. The copy supports only Encode and File, which need no lock.
func (b *Boards) Copy(id PeriodID, stamp, asOf int64) *Copy {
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
	return &Copy{ID: id, Stamp: stamp, AsOf: asOf, boards: boards}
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
func (c *Copy) periods() (x *board, public, hidden *period) {
	x, _ = c.boards.byName.Get(c.ID.Key)
	if s := c.boards.shadow(x); s != nil {
		hidden = s.period(c.ID.End)
	}
	return x, x.period(c.ID.End), hidden
}

// File returns the segment that has the copy's records, or nil if they are in memory.
func (c *Copy) File() segment.File {
	if _, p, _ := c.periods(); p.isOnDisk() {
		return p.sealed.file.File
	}
	return nil
}

// Encode writes [stamp, time], and then the public and the hidden period as in a snapshot. If there
// are no hidden records, that period's head has a count of 0.
func (c *Copy) Encode(e *pack.Encoder) {
	e.End(appendCopyHead(e.Begin(), copyHead{c.Stamp, c.AsOf}))
	x, public, hidden := c.periods()
	x.encodePeriod(e, public)
	x.encodePeriod(e, cmp.Or(hidden, &period{end: c.ID.End, set: ranking.New(0)}))
}

//codec:generate append=appendCopyHead decode=decodeCopyHead
type copyHead struct{ stamp, asOf int64 }

// Repair builds an intact period for a gap. Call UseOwnFile or UseCopy, and then Commit.
type Repair struct {
	ID PeriodID

	board     board  // only its settings
	suspended period // as it was when the repair began

	copy         *Copy
	replayed     int // how many of the gap's changes the copy has
	acceptsNewer bool
}

// Repair starts to repair a gap. It needs the same access to b as a query.
func (b *Boards) Repair(id PeriodID) (*Repair, error) {
	x, p := b.findGap(id)
	if p == nil {
		return nil, ErrNoGap
	}
	settings := board{name: x.name, settings: x.settings, born: x.born, part: x.part}
	return &Repair{ID: id, board: settings, suspended: *p}, nil
}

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

// UseOwnFile prepares a repair from the period's own file, which must be intact again. It needs no
// lock, and calls pause often.
func (r *Repair) UseOwnFile(pause func() error) (err error) {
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
func (r *Repair) ownHidden() period {
	h := r.suspended.gap.hidden
	p := period{end: r.ID.End, pinned: h.pinned, sealed: r.suspended.sealed}
	return *r.board.decodeRows(&p, h.rows, h.count)
}

func (r *Repair) startFrom(public, hidden period, stamp int64) {
	r.copy = &Copy{ID: r.ID, Stamp: stamp, boards: r.board.alone(public)}
	r.copy.boards.addHidden(r.ID.Key, hidden)
	r.replayed = 0
}

// UseCopy prepares a repair from what Copy.Encode wrote. Unless acceptOlder is set, it fails with
// ErrOlderCopy if the result could differ from the period on intact replicas. It needs no lock, and
// calls pause often.
func (r *Repair) UseCopy(d *pack.Decoder, acceptOlder bool, pause func() error) (err error) {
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
		return ErrOlderCopy
	}
	r.startFrom(public, r.ownHidden(), g.since)
	return r.replay(g.changes, pause)
}

// decodePeriod reads one period of a copy. It is sealed if it needs more than bytesMax of memory.
func (r *Repair) decodePeriod(d *pack.Decoder, bytesMax int64) (period, error) {
	head, err := decodePeriodHead(d.Next())
	if err != nil {
		return period{}, err
	}
	if head.end != r.ID.End || head.records > BoardRecordsMax {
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
func (r *Repair) restoresOwnFile(s segment.Store, p *period, pause func() error) (bool, error) {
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
func (r *Repair) applyEdits(p *period) {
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
func (r *Repair) replay(changes []change, pause func() error) error {
	for _, c := range changes[r.replayed:] {
		r.replayed++
		if c.at <= r.copy.Stamp {
			continue
		}
		r.copy.apply(&c)
		if err := pause(); err != nil {
			return err
		}
	}
	if _, p := r.copy.boards.findGap(r.ID); p != nil {
		return errCopyDamaged
	}
	return nil
}

func (c *Copy) apply(deferred *change) {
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

// AcceptNewer lets Commit use a copy that is newer than the replica.
func (r *Repair) AcceptNewer() { r.acceptsNewer = true }

// Commit ends a gap with a prepared repair. The stamp is the slot's logical time. After
// ErrNewerCopy, it can be called again. It needs exclusive access to b.
func (b *Boards) Commit(r *Repair, stamp int64) error {
	x, p := b.findGap(r.ID)
	switch {
	case p == nil || p.sealed != r.suspended.sealed:
		return ErrNoGap
	case r.copy.Stamp > stamp && !r.acceptsNewer:
		return ErrNewerCopy
	}
	if err := r.replay(p.gap.changes, func() error { return nil }); err != nil {
		return err
	}
	_, public, hidden := r.copy.periods()
	b.gen++ // b may be a clone, which shares its boards with the original
	b.replacePast(x, r.ID.End, public)
	if hidden != nil {
		b.addHidden(r.ID.Key, *hidden)
	}
	return nil
}
