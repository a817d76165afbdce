package leaderboard

import (
	"bytes"
	"fmt"
	"math/bits"
	"slices"
	"sort"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/swap"
	"github.com/thronggrid/throng/grid/leaderboard/ranking"
	"github.com/thronggrid/throng/grid/pack"
)

// A board that is too large to move to disk as a whole moves its old periods there one by one
// (freeze.go). Such a cold period is a list of chunks in rank order. A read or a change decodes
// only the chunks that it needs, so its cost does not depend on the size of the period. Like
// swapping, this is private to a replica and changes no result.

const (
	chunkRecords = 256 // records in a new chunk
	chunkBytes   = 160 // approximate memory per chunk
	indexBytes   = 5   // approximate memory per record
)

// coldRecords holds a past period's records on disk. It is immutable once a period refers to it.
type coldRecords struct {
	chunks []chunk
	count  int
	// index finds an owner's chunk. The owner's hash selects a bucket, whose entries hold other
	// bits of the hash above the chunk's number.
	index    [][]uint32
	inMemory bool // some chunks are not on disk yet
}

// chunk is a run of records, encoded as in a snapshot.
type chunk struct {
	rows   swap.Piece
	onDisk bool
	count  int
	from   ranking.Record // the records of later chunks do not rank before this
}

// locate returns an owner's bucket in the index, its entry without a chunk number, and the mask for
// that number.
func (c *coldRecords) locate(owner *grid.ID) (bucket int, entry, mask uint32) {
	hash := uint64(ownerTag(owner))
	mask = 1<<bits.Len(uint(len(c.index))) - 1
	return int(hash >> 32 * uint64(len(c.index)) >> 32), uint32(hash) &^ mask, mask
}

// before returns the number of records in the chunks before chunk i.
func (c *coldRecords) before(i int) (n int) {
	for j := range i {
		n += c.chunks[j].count
	}
	return n
}

// chunkOf returns the chunk in which a record belongs.
func (c *coldRecords) chunkOf(r *ranking.Record) int {
	after := sort.Search(len(c.chunks), func(i int) bool { return r.Before(&c.chunks[i].from) })
	return max(0, after-1)
}

// len returns the number of records.
func (p *period) len() int {
	if p.cold != nil {
		return p.cold.count
	}
	return p.set.Len()
}

// A part is a run of a period's records in memory: a whole period, or one chunk of a cold one.
type part struct {
	*period
	number int // of the chunk, or -1
	before int // the number of records that rank before the part
}

// loadChunk decodes one chunk of a cold period.
func (x *board) loadChunk(p *period, i int) part {
	c := &p.cold.chunks[i]
	return part{x.decodeRows(p, c.rows.Bytes(), c.count), i, p.cold.before(i)}
}

// decodeRows returns some rows of p as a period in memory.
func (x *board) decodeRows(p *period, rows []byte, count int) *period {
	in, loaded := pack.NewCursor(rows), &period{end: p.end, pinned: p.pinned}
	next := func() *pack.Cursor { return &in }
	if err := x.decodeRecords(next, loaded, uint64(count)); err != nil {
		panic(fmt.Sprintf("decode a period from the swap file: %v", err))
	}
	return loaded
}

// parts yields all records of a period, in rank order.
func (x *board) parts(p *period) func(yield func(*period) bool) {
	return func(yield func(*period) bool) {
		if p.cold == nil {
			yield(p)
			return
		}
		for i := 0; i < len(p.cold.chunks) && yield(x.loadChunk(p, i).period); i++ {
			continue
		}
	}
}

// A coldRow is one record of a cold period, still encoded.
type coldRow struct {
	chunk, place int    // the chunk's number, and the record's position in it
	rows         []byte // the whole chunk
	from, to     int    // the record's bytes in rows
}

// find returns an owner's row. It decodes no record.
func (c *coldRecords) find(owner *grid.ID) (r coldRow, found bool) {
	bucket, want, mask := c.locate(owner)
	for _, entry := range c.index[bucket] {
		if entry&^mask != want {
			continue
		}
		r = coldRow{chunk: int(entry & mask), rows: c.chunks[entry&mask].rows.Bytes()}
		for in := pack.NewCursor(r.rows); len(in.Rest()) > 0; r.place++ {
			r.from = in.Offset()
			fields := in.Array()
			found = bytes.Equal(in.Bytes(), owner[:])
			if _, r.to = in.End(fields-1), in.Offset(); found || in.Err() != nil {
				return r, found
			}
		}
	}
	return r, false
}

// findIn returns a part of a period that holds an owner's record. For a cold period, the part has
// only that record.
func (x *board) findIn(p *period, owner *grid.ID) (in part, o ranking.Ordinal, found bool) {
	if in.period = p; p.cold != nil {
		r, found := p.cold.find(owner)
		if !found {
			return in, o, false
		}
		in = part{x.decodeRows(p, r.rows[r.from:r.to], 1), -1, p.cold.before(r.chunk) + r.place}
	}
	o, found = in.set.Find(owner)
	return in, o, found
}

// has reports whether an owner has a record in the period.
func (p *period) has(owner *grid.ID) bool {
	if p.cold != nil {
		_, found := p.cold.find(owner)
		return found
	}
	_, found := p.set.Find(owner)
	return found
}

// newChunk encodes count records of a period in memory, starting at a zero-based rank. The visit
// callback receives each record.
func (x *board) newChunk(p *period, from, count int, visit func(*ranking.Line)) (rows []byte) {
	var lines [batch]ranking.Line
	for end := from + count; from < end; from += batch {
		for i := range p.set.Read(from, lines[:min(batch, end-from)]) {
			rows = x.appendRow(rows, &lines[i], p.note(&lines[i].Owner))
			visit(&lines[i])
		}
	}
	return rows
}

// edit calls f to add, change or remove one owner's record in a past period. If the period is cold,
// f receives a temporary period with only that record. The slice that holds p must not be shared
// with a snapshot clone.
func (x *board) edit(p *period, owner *grid.ID, f func(*period)) {
	if p.cold == nil {
		p.fork(x.gen)
		f(p)
		return
	}
	c := *p.cold
	c.chunks, c.inMemory, p.cold = slices.Clone(c.chunks), true, &c
	store := func(i int, rows []byte, added int) {
		k := &c.chunks[i]
		k.rows, k.onDisk = swap.Put(nil, rows), false
		k.count, c.count = k.count+added, c.count+added
	}
	bucket, entry, _ := c.locate(owner)
	c.index = slices.Clone(c.index)
	own := &period{end: p.end, set: ranking.New(x.gen), pinned: p.pinned}
	if r, found := c.find(owner); found {
		own = x.decodeRows(p, r.rows[r.from:r.to], 1)
		store(r.chunk, slices.Concat(r.rows[:r.from], r.rows[r.to:]), -1)
		at := slices.Index(c.index[bucket], entry|uint32(r.chunk))
		c.index[bucket] = slices.Concat(c.index[bucket][:at], c.index[bucket][at+1:])
	}
	p.extraBytes -= own.extraBytes
	f(own)
	p.extraBytes, p.pinned = p.extraBytes+own.extraBytes, own.pinned
	if o, r, found := own.locate(owner); found {
		in := x.loadChunk(p, c.chunkOf(&r))
		moveRecord(own, in.period, o)
		store(in.number, x.newChunk(in.period, 0, in.set.Len(), func(*ranking.Line) {}), 1)
		c.index[bucket] = append(slices.Clip(c.index[bucket]), entry|uint32(in.number))
	}
}

// thaw brings all records of a cold period back into memory.
func (x *board) thaw(p *period) {
	if p.cold == nil {
		return
	}
	var rows []byte
	for i := range p.cold.chunks {
		rows = append(rows, p.cold.chunks[i].rows.Bytes()...)
	}
	*p = *x.decodeRows(p, rows, p.cold.count)
}
