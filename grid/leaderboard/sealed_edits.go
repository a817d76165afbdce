package leaderboard

import (
	"cmp"
	"slices"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/segment"
	"github.com/thronggrid/throng/grid/leaderboard/ranking"
	"github.com/thronggrid/throng/grid/pack"
)

// editOverheadBytes is the approximate memory of one removal or addition, without the row.
const editOverheadBytes = 64

// chunkEdits holds the changes of one chunk since its file was written. A changed record is removed
// and added again. It is immutable once a period refers to it.
type chunkEdits struct {
	identity *pack.Identity // for checkpoints
	chunk    int
	removed  []grid.ID  // owners whose row in the file is void
	added    []addedRow // in rank order
}

type addedRow struct {
	place int // the number of the chunk's rows in the file that rank before it
	row   []byte
}

// apply returns the present rows of a chunk, given its rows in the file.
func (e *chunkEdits) apply(stored []byte) []byte {
	rows := make([]byte, 0, len(stored))
	added := e.added
	for place, row := range splitRows(stored) {
		for len(added) > 0 && added[0].place <= place {
			rows = append(rows, added[0].row...)
			added = added[1:]
		}
		if !slices.Contains(e.removed, grid.ID(ownerOf(row))) {
			rows = append(rows, row...)
		}
	}
	for _, a := range added {
		rows = append(rows, a.row...)
	}
	return rows
}

// owners returns everyone whose record the edits change.
func (e *chunkEdits) owners() []grid.ID {
	all := slices.Clone(e.removed)
	for _, a := range e.added {
		all = append(all, grid.ID(ownerOf(a.row)))
	}
	return all
}

func (s *sealedRecords) findEdits(chunk int) (i int, found bool) {
	return slices.BinarySearchFunc(s.edits, chunk,
		func(e *chunkEdits, chunk int) int { return cmp.Compare(e.chunk, chunk) })
}

// writableEdits replaces a chunk's edits with a copy that the caller may change.
func (s *sealedRecords) writableEdits(chunk int) *chunkEdits {
	e := &chunkEdits{identity: new(pack.Identity), chunk: chunk}
	i, found := s.findEdits(chunk)
	if !found {
		s.edits = slices.Insert(s.edits, i, e)
		return e
	}
	e.removed = slices.Clone(s.edits[i].removed)
	e.added = slices.Clone(s.edits[i].added)
	s.edits[i] = e
	return e
}

// remove deletes an owner's row from the chunk that has it.
func (s *sealedRecords) remove(chunk int, owner grid.ID) {
	e := s.writableEdits(chunk)
	s.count--
	isOwners := func(a addedRow) bool { return grid.ID(ownerOf(a.row)) == owner }
	i := slices.IndexFunc(e.added, isOwners)
	if i < 0 {
		e.removed = append(e.removed, owner)
		s.editBytes += editOverheadBytes
		return
	}
	s.editBytes -= editOverheadBytes + len(e.added[i].row)
	e.added = slices.Delete(e.added, i, i+1)
}

// insertRow adds the row of an owner who has none.
func (x *board) insertRow(s *sealedRecords, row []byte) {
	key := x.keyOf(s, row)
	ranksBefore := func(other []byte) bool {
		k := x.keyOf(s, other)
		return k.Before(&key)
	}
	chunk := s.file.chunkFor(&key)
	added := addedRow{row: row}
	for _, stored := range splitRows(s.file.rows(chunk)) {
		if !ranksBefore(stored) {
			break
		}
		added.place++
	}
	e := s.writableEdits(chunk)
	i := 0
	for i < len(e.added) && ranksBefore(e.added[i].row) {
		i++
	}
	e.added = slices.Insert(e.added, i, added)
	s.count++
	s.noteAdded(e, row)
}

// noteAdded counts the memory of an added row, and makes sure that find will look in its chunk.
func (s *sealedRecords) noteAdded(e *chunkEdits, row []byte) {
	s.editBytes += editOverheadBytes + len(row)
	m := movedOwner{grid.ID(ownerOf(row)), e.chunk}
	if !slices.Contains(e.removed, m.owner) && !slices.Contains(s.moved, m) {
		s.moved = append(slices.Clip(s.moved), m)
	}
}

// keyOf returns the sort key of a row of s.
func (x *board) keyOf(s *sealedRecords, row []byte) ranking.Record {
	line, _, err := x.decodeRow(new(pack.NewCursor(row)))
	if err != nil {
		segment.Fail(s.file, err)
	}
	return line.Record
}

// withRow returns a copy of s in which an owner has the given row, or no record if that is nil.
func (x *board) withRow(s *sealedRecords, owner *grid.ID, row []byte) *sealedRecords {
	next := *s
	next.identity = new(pack.Identity)
	next.edits = slices.Clone(s.edits)
	if old, found := s.find(owner); found {
		next.remove(old.chunk, *owner)
	}
	if row != nil {
		x.insertRow(&next, row)
	}
	return &next
}

// rowOf returns an owner's encoded record in a period, or nil.
func (x *board) rowOf(p *period, owner *grid.ID) []byte {
	if p.sealed != nil {
		r, _ := p.sealed.find(owner)
		return slices.Clone(r.bytes)
	}
	o, found := p.set.Find(owner)
	if !found {
		return nil
	}
	return x.appendRow(nil, new(p.set.Line(o)), p.note(owner))
}

// edit calls f to add, change or remove one owner's record in a past period. If the period is
// sealed, f receives a temporary period with only that record. The slice that holds p must not be
// shared with a snapshot clone.
func (x *board) edit(p *period, owner *grid.ID, f func(*period)) {
	if p.sealed == nil {
		p.fork(x.gen)
		f(p)
		return
	}
	own := &period{end: p.end, set: ranking.New(x.gen), pinned: p.pinned}
	if r, found := p.sealed.find(owner); found {
		own = x.decodeRows(p, r.bytes, 1)
	}
	p.extraBytes -= own.extraBytes
	f(own)
	p.extraBytes += own.extraBytes
	p.pinned = own.pinned
	p.sealed = x.withRow(p.sealed, owner, x.rowOf(own, owner))
}
