package leaderboard

import (
	"bytes"
	"iter"
	"slices"
	"sort"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/segment"
	"github.com/thronggrid/throng/grid/leaderboard/ranking"
	"github.com/thronggrid/throng/grid/pack"
)

// A large board moves each closed period to a segment (seal.go). Such a sealed period is a list of
// chunks in rank order. A read or a change decodes only the chunks that it needs, so its cost does
// not depend on the size of the period. Each replica seals by itself, which changes no result.

// sealedRecords holds the records of a sealed period. It is immutable once a period refers to it.
type sealedRecords struct {
	identity *pack.Identity // for checkpoints
	file     *periodFile
	count    int
	edits    []*chunkEdits // changes since the file was written, by chunk number
	// moved lists the owners whose row was added to a chunk that the file's index does not name.
	moved     []movedOwner
	editBytes int // the approximate memory of the edits
}

type movedOwner struct {
	owner grid.ID
	chunk int
}

// len returns the number of records.
func (p *period) len() int {
	if p.sealed != nil {
		return p.sealed.count
	}
	return p.set.Len()
}

// has reports whether an owner has a record in the period. It is false for a gap, which commands
// skip once they have deferred their change.
func (p *period) has(owner *grid.ID) bool {
	if p.gap != nil {
		return false
	}
	if p.sealed != nil {
		_, found := p.sealed.find(owner)
		return found
	}
	_, found := p.set.Find(owner)
	return found
}

// before returns the number of records in the chunks before chunk i.
func (s *sealedRecords) before(i int) int {
	chunks := s.file.table().chunks
	if i == len(chunks) {
		return s.count
	}
	n := chunks[i].before
	for _, e := range s.edits {
		if e.chunk >= i {
			break
		}
		n += len(e.added) - len(e.removed)
	}
	return n
}

// chunkAt returns the chunk that holds the record at a zero-based rank, which must exist.
func (s *sealedRecords) chunkAt(rank int) int {
	return sort.Search(len(s.file.table().chunks), func(i int) bool { return rank < s.before(i+1) })
}

// rows returns the present records of a chunk, encoded as in a snapshot.
func (s *sealedRecords) rows(chunk int) []byte {
	rows := s.file.rows(chunk)
	if i, edited := s.findEdits(chunk); edited {
		return s.edits[i].apply(rows)
	}
	return rows
}

// splitRows yields the zero-based position and the bytes of each encoded record.
func splitRows(rows []byte) iter.Seq2[int, []byte] {
	return func(yield func(int, []byte) bool) {
		in := pack.NewCursor(rows)
		for place := 0; len(in.Rest()) > 0; place++ {
			if !yield(place, in.Raw()) {
				return
			}
		}
	}
}

// ownerOf returns the owner of an encoded record, which aliases the row.
func ownerOf(row []byte) []byte {
	in := pack.NewCursor(row)
	in.Array()
	return in.Bytes()
}

// A sealedRow is one record of a sealed period, still encoded.
type sealedRow struct {
	chunk int
	place int // the record's position in the chunk
	bytes []byte
}

// find returns an owner's row. It decodes no record.
func (s *sealedRecords) find(owner *grid.ID) (sealedRow, bool) {
	chunks := s.file.chunksOf(owner)
	for _, m := range s.moved {
		if m.owner == *owner && !slices.Contains(chunks, m.chunk) {
			chunks = append(chunks, m.chunk)
		}
	}
	for _, chunk := range chunks {
		for place, row := range splitRows(s.rows(chunk)) {
			if bytes.Equal(ownerOf(row), owner[:]) {
				return sealedRow{chunk, place, row}, true
			}
		}
	}
	return sealedRow{}, false
}

// A part is a run of a period's records in memory: a whole period, or one chunk of a sealed one.
type part struct {
	*period
	number int // of the chunk, or -1
	before int // the number of records that rank before the part
}

// loadChunk decodes one chunk of a sealed period.
func (x *board) loadChunk(p *period, i int) part {
	before := p.sealed.before(i)
	count := p.sealed.before(i+1) - before
	return part{x.decodeRows(p, p.sealed.rows(i), count), i, before}
}

// decodeRows returns some rows of the sealed period p as a period in memory.
func (x *board) decodeRows(p *period, rows []byte, count int) *period {
	in := pack.NewCursor(rows)
	loaded := &period{end: p.end, pinned: p.pinned}
	next := func() *pack.Cursor { return &in }
	if err := x.decodeRecords(next, loaded, count, anySize); err != nil {
		segment.Fail(p.sealed.file, err)
	}
	return loaded
}

// parts yields all records of a period, in rank order.
func (x *board) parts(p *period) iter.Seq[*period] {
	return func(yield func(*period) bool) {
		if p.sealed == nil {
			yield(p)
			return
		}
		for i := range p.sealed.file.table().chunks {
			if !yield(x.loadChunk(p, i).period) {
				return
			}
		}
	}
}

// findIn returns a part of a period that holds an owner's record. For a sealed period, the part has
// only that record.
func (x *board) findIn(p *period, owner *grid.ID) (in part, o ranking.Ordinal, found bool) {
	in.period = p
	if p.sealed != nil {
		r, found := p.sealed.find(owner)
		if !found {
			return in, o, false
		}
		in = part{x.decodeRows(p, r.bytes, 1), -1, p.sealed.before(r.chunk) + r.place}
	}
	o, found = in.set.Find(owner)
	return in, o, found
}

// unseal brings all records of a sealed period back into memory.
func (x *board) unseal(p *period) {
	if p.sealed == nil {
		return
	}
	var rows []byte
	for i := range p.sealed.file.table().chunks {
		rows = append(rows, p.sealed.rows(i)...)
	}
	*p = *x.decodeRows(p, rows, p.sealed.count)
}

// readsSealedPeriod reports whether a query needs the disk. The cursor is after the board's key,
// and fields counts that key.
func (b *Boards) readsSealedPeriod(
	kind grid.Kind, key string, in *pack.Cursor, fields int, reader *grid.ID,
) bool {
	x, _, err := b.lookup(key, nil)
	if err != nil || len(x.past) == 0 {
		return false
	}
	skipped := 0 // the fields between the key and the period
	switch kind {
	case KindInfo:
		return *reader != grid.ID{} // a shadow-banned reader's records are placed in each period
	case KindPage, KindAround:
		skipped = 2
	case KindOwners:
		skipped = 1
	case kindTally:
	default:
		return true // a new kind of query is safe until it is listed here
	}
	if fields <= 1+skipped || in.End(skipped) != nil {
		return false
	}
	end := in.Int()
	if kind == KindPage && fields > 2+skipped && !in.Nil() {
		if c, err := x.sort.readCursor(in.Bytes()); err == nil {
			end = c.period
		}
	}
	p := x.period(end)
	return p != nil && p.sealed != nil
}
