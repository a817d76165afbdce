package paged

import (
	"encoding/binary"
	"slices"
	"sync"

	"github.com/cespare/xxhash/v2"

	"github.com/thronggrid/throng/grid/core/swap"
	"github.com/thronggrid/throng/grid/pack"
)

const (
	pageBytes     = 16 << 10 // size limit of a page, unless it has only one row
	pageOverhead  = 200      // approximate memory per page, without its filter
	tagBytes      = 8
	rowOverhead   = 9 // the length prefixes of a row
	filterBytes   = 2 // Bloom filter size per key or tag; 1 false positive in 1,700 lookups
	filterProbes  = 8
	filterMinimum = 16 // smallest Bloom filter, in bytes
)

// Tag is the hash of something that an entry contains, such as a user id.
type Tag uint64

// Any makes Ascend visit all entries.
const Any Tag = 0

// TagOf returns the tag for a string.
func TagOf(s string) Tag { return Tag(xxhash.Sum64String(s)) }

// row is an encoded entry.
type row struct {
	key        string
	tags, data []byte
}

func newRow(key string, data []byte, tags []Tag) row {
	r := row{key: key, data: data}
	for _, t := range tags {
		r.tags = binary.LittleEndian.AppendUint64(r.tags, uint64(t))
	}
	return r
}

func (r *row) size() int { return rowOverhead + len(r.key) + len(r.tags) + len(r.data) }

func (r *row) has(tag Tag) bool {
	for b := range slices.Chunk(r.tags, tagBytes) {
		if Tag(binary.LittleEndian.Uint64(b)) == tag {
			return true
		}
	}
	return false
}

// page is a sorted run of rows on disk.
type page struct {
	piece  swap.Piece
	filter filter // Bloom filter of the rows' keys and tags

	fetching sync.Mutex // makes concurrent lookups of a key share one read
}

// writePage writes rows to disk as one page. It returns nil if the disk is full.
func writePage(disk swap.Disk, rows []row) *page {
	var b []byte
	members := len(rows)
	for _, r := range rows {
		b = pack.AppendBytes(pack.AppendBytes(pack.AppendBytes(b, []byte(r.key)), r.tags), r.data)
		members += len(r.tags) / tagBytes
	}
	p := &page{piece: disk.Put(b), filter: make(filter, max(filterMinimum, members*filterBytes))}
	if p.piece == nil {
		return nil
	}
	for _, r := range rows {
		p.filter.add(TagOf(r.key))
		for b := range slices.Chunk(r.tags, tagBytes) {
			p.filter.add(Tag(binary.LittleEndian.Uint64(b)))
		}
	}
	return p
}

func (p *page) memory() int64 { return pageOverhead + int64(len(p.filter)) }

// read returns the page's rows. It panics if the page is damaged, because going on would lose them.
func (p *page) read() (rows []row) {
	for in := pack.NewCursor(p.piece.Bytes()); len(in.Rest()) > 0; {
		rows = append(rows, row{pack.View(in.Bytes()), in.Bytes(), in.Bytes()})
		if in.Err() != nil {
			panic("a page in the swap file is damaged: " + in.Err().Error())
		}
	}
	return rows
}

func (p *page) find(key string) (data []byte, found bool) {
	for _, r := range p.read() {
		if r.key == key {
			return r.data, true
		}
	}
	return nil, false
}

// split halves a run of rows until each part fits on a page.
func split(rows []row) [][]row {
	total := 0
	for i := range rows {
		total += rows[i].size()
	}
	switch {
	case len(rows) == 0:
		return nil
	case len(rows) == 1 || total <= pageBytes:
		return [][]row{rows}
	}
	half := 1
	for size := rows[0].size(); half < len(rows)-1 && size+rows[half].size() <= total/2; half++ {
		size += rows[half].size()
	}
	return append(split(rows[:half]), split(rows[half:])...)
}

// filter is a Bloom filter.
type filter []byte

// probe returns the position of a tag's ith bit.
func (f filter) probe(t Tag, i int) (index int, mask byte) {
	hash := uint32(t) + uint32(i)*uint32(t>>32)
	bit := uint64(hash) * uint64(8*len(f)) >> 32
	return int(bit / 8), 1 << (bit % 8)
}

func (f filter) add(t Tag) {
	for i := range filterProbes {
		index, mask := f.probe(t, i)
		f[index] |= mask
	}
}

func (f filter) has(t Tag) bool {
	for i := range filterProbes {
		if index, mask := f.probe(t, i); f[index]&mask == 0 {
			return false
		}
	}
	return true
}
