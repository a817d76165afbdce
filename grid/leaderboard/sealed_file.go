package leaderboard

import (
	"encoding/binary"
	"errors"
	"math"
	"slices"
	"sort"
	"sync/atomic"

	"github.com/cespare/xxhash/v2"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/segment"
	"github.com/thronggrid/throng/grid/leaderboard/ranking"
	"github.com/thronggrid/throng/grid/pack"
)

// The segment of a sealed period has these blocks:
//
//	chunk…  records in rank order, encoded as in a snapshot
//	page…   the index of owners: up to pageEntries ascending big-endian uint64s, each with the
//	        upper half of an owner's xxhash64 above the number of the owner's chunk
//	table   [chunks, pages], then [size, records, sum, owner, score, subscore, stamp] for each
//	        chunk, with the sort key of its first record, then [size, first hash] for each page
//
// The owners decide where a chunk ends, so replicas that seal a period at different times still
// agree on most chunks. A checkpoint therefore needs little work after a change of the leader.
const (
	chunkRecords  = 128      // the average number of records in a chunk
	chunkBytesMax = 32 << 10 // a chunk also ends once it has this size
	pageEntries   = 128
	entryBytes    = 8
)

// periodFile is the segment of a sealed period.
type periodFile struct {
	segment.File
	tableAt   segment.Extent
	suspended error                     // what reads fail with, if the period is a gap
	loaded    atomic.Pointer[fileTable] // nil until it is first needed
	// uneditedAt is when NextSeal last found the period without edits, in Unix seconds, or 0.
	uneditedAt atomic.Int64
}

// fileTable locates a periodFile's blocks.
type fileTable struct {
	chunks []storedChunk
	pages  []indexPage
}

type storedChunk struct {
	segment.Extent
	before int            // the number of records in the earlier chunks
	sum    [16]byte       // segment.Sum of its rows
	first  ranking.Record // the records of later chunks do not rank before this
}

type indexPage struct {
	segment.Extent
	first uint32 // the lowest hash
}

// tableBytes is the approximate memory of a loaded table for one chunk.
const tableBytes = 112

func hashOwner(owner *grid.ID) uint64 { return xxhash.Sum64(owner[:]) }

func (f *periodFile) failIfSuspended() {
	if f.suspended != nil {
		panic(&segment.ReadError{Err: f.suspended})
	}
}

func (f *periodFile) table() *fileTable {
	if t := f.loaded.Load(); t != nil {
		return t
	}
	f.failIfSuspended()
	t, err := decodeFileTable(segment.Read(f.File, f.tableAt))
	if err != nil {
		segment.Fail(f, err)
	}
	f.loaded.Store(t)
	return t
}

// rows returns the records of a chunk as they were written.
func (f *periodFile) rows(chunk int) []byte {
	chunks := f.table().chunks
	if chunk >= len(chunks) {
		segment.Fail(f, errors.New("the index names a chunk that does not exist"))
	}
	return segment.Read(f.File, chunks[chunk].Extent)
}

// chunkFor returns the chunk in which a record belongs.
func (f *periodFile) chunkFor(r *ranking.Record) int {
	chunks := f.table().chunks
	after := sort.Search(len(chunks), func(i int) bool { return r.Before(&chunks[i].first) })
	return max(0, after-1)
}

// chunksOf returns the chunks that may have been written with a record of the owner.
func (f *periodFile) chunksOf(owner *grid.ID) (chunks []int) {
	hash := uint32(hashOwner(owner) >> 32)
	pages := f.table().pages
	later := sort.Search(len(pages), func(i int) bool { return pages[i].first >= hash })
	for _, page := range pages[max(0, later-1):] {
		if page.first > hash {
			break
		}
		entries := segment.Read(f.File, page.Extent)
		for ; len(entries) >= entryBytes; entries = entries[entryBytes:] {
			if binary.BigEndian.Uint32(entries) == hash {
				chunks = append(chunks, int(binary.BigEndian.Uint32(entries[4:])))
			}
		}
	}
	return chunks
}

const chunkFields = 7

func decodeFileTable(b []byte) (*fileTable, error) {
	in := pack.NewCursor(b)
	more := in.Fields(2)
	chunks := in.Uint()
	pages := in.Uint()
	if err := in.End(more); err != nil {
		return nil, err
	}
	if chunks == 0 || max(chunks, pages) > uint64(len(b)) {
		return nil, errors.New("the table has an invalid size")
	}
	t := &fileTable{make([]storedChunk, chunks), make([]indexPage, pages)}
	var block segment.Extent
	records := 0
	for i := range t.chunks {
		more := in.Fields(chunkFields)
		block = segment.Extent{Offset: block.Offset + block.Size, Size: in.Int()}
		c := &t.chunks[i]
		c.Extent = block
		c.before = records
		records += size(&in)
		copy(c.sum[:], in.Bytes())
		copy(c.first.Owner[:], in.Bytes())
		c.first.Score = in.Int()
		c.first.Sub = in.Int()
		c.first.Stamp = in.Int()
		_ = in.End(more) // Done reports any error
	}
	for i := range t.pages {
		more := in.Fields(2)
		block = segment.Extent{Offset: block.Offset + block.Size, Size: in.Int()}
		t.pages[i] = indexPage{block, uint32(min(in.Uint(), math.MaxUint32))}
		_ = in.End(more)
	}
	return t, in.Done()
}

// fileWriter builds a periodFile from records in rank order. It needs eight bytes of memory for
// each record.
type fileWriter struct {
	*segment.Writer
	slot    grid.Slot
	index   []uint64
	table   []byte // the descriptions of the finished blocks
	chunks  int    // the number of finished chunks
	last    ranking.Record
	rows    []byte // the unfinished chunk
	records int    // the number of records in it
	first   ranking.Record
}

func (x *board) newFileWriter(s segment.Store) *fileWriter {
	return &fileWriter{Writer: segment.NewWriter(s), slot: grid.SlotOf(x.name)}
}

// add appends an encoded record with the given sort key.
func (w *fileWriter) add(key *ranking.Record, row []byte) error {
	switch {
	case len(w.index) == BoardRecordsMax:
		return ranking.ErrSize
	case len(w.index) > 0 && !w.last.Before(key):
		return ranking.ErrOrder
	}
	w.last = *key
	if w.records == 0 {
		w.first = *key
	}
	w.records++
	w.rows = append(w.rows, row...)
	hash := hashOwner(&key.Owner)
	w.index = append(w.index, hash>>32<<32|uint64(w.chunks))
	if hash%chunkRecords == 0 || len(w.rows) >= chunkBytesMax {
		w.endChunk()
	}
	return nil
}

func (w *fileWriter) endChunk() {
	if w.records == 0 {
		return
	}
	block := w.Append(w.rows)
	sum := segment.Sum(uint16(w.slot), w.rows)
	b := pack.AppendArray(w.table, chunkFields)
	b = pack.AppendInt(b, block.Size)
	b = pack.AppendUint(b, uint64(w.records))
	b = pack.AppendBytes(b, sum[:])
	b = pack.AppendBytes(b, w.first.Owner[:])
	b = pack.AppendInt(b, w.first.Score)
	b = pack.AppendInt(b, w.first.Sub)
	w.table = pack.AppendInt(b, w.first.Stamp)
	w.chunks++
	w.rows = w.rows[:0]
	w.records = 0
}

// finish writes the index and the table. At least one record must have been added.
func (w *fileWriter) finish() *sealedRecords {
	w.endChunk()
	slices.Sort(w.index)
	pages := 0
	var page []byte
	for entries := range slices.Chunk(w.index, pageEntries) {
		page = page[:0]
		for _, entry := range entries {
			page = binary.BigEndian.AppendUint64(page, entry)
		}
		w.table = pack.AppendArray(w.table, 2)
		w.table = pack.AppendInt(w.table, w.Append(page).Size)
		w.table = pack.AppendUint(w.table, entries[0]>>32)
		pages++
	}
	head := pack.AppendUint(pack.AppendArray(nil, 2), uint64(w.chunks))
	head = pack.AppendUint(head, uint64(pages))
	tableAt := w.Append(append(head, w.table...))
	file := &periodFile{File: w.Finish(), tableAt: tableAt}
	return &sealedRecords{identity: new(pack.Identity), file: file, count: len(w.index)}
}

// writePeriod adds all records of a period to w. It calls pause after each part.
func (x *board) writePeriod(w *fileWriter, whole *period, pause func() error) error {
	var lines [batch]ranking.Line
	var row []byte
	for p := range x.parts(whole) {
		for from := 0; from < p.set.Len(); from += batch {
			for i := range p.set.Read(from, lines[:]) {
				line := &lines[i]
				row = x.appendRow(row[:0], line, p.note(&line.Owner))
				if err := w.add(&line.Record, row); err != nil {
					return err
				}
			}
			if err := pause(); err != nil {
				return err
			}
		}
	}
	return nil
}
