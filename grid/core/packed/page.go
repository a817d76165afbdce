package packed

import (
	"encoding/binary"
	"math"
	"slices"

	"github.com/thronggrid/throng/grid/pack"
)

const (
	// pageBytes is the size at which a page is split. Larger pages are slower to rebuild, and
	// smaller ones give the garbage collector more to mark.
	pageBytes = 4 << 10
	// spareBytes is extra free space in a new page, so that small pages also take a few writes.
	spareBytes  = 128
	offsetBytes = 2
)

type page struct {
	b      []byte // the rows; the offsets are at the end of its capacity
	prefix uint64 // the start of the first row, so that most searches need not read other pages
	live   uint32 // bytes used by the current rows, with their lengths and offsets
	rows   uint16
	shared bool // a clone may be reading the page
}

func newPage(size int) page { return page{b: slices.Grow([]byte(nil), size)} }

// prefixOf returns the first eight bytes of s, padded with zeros, as a number that sorts like s.
func prefixOf(s string) uint64 {
	if len(s) >= 8 {
		return binary.BigEndian.Uint64([]byte(s[:8]))
	}
	var b [8]byte
	copy(b[:], s)
	return binary.BigEndian.Uint64(b[:])
}

// cost returns the space that a row of the given length takes in a page.
func cost(length int) int {
	n := length + 1 + offsetBytes
	for ; length >= 0x80; length >>= 7 {
		n++
	}
	return n
}

// offsets returns the bytes that hold the offsets of the rows from i up to but excluding j.
func (p *page) offsets(i, j int) []byte {
	return p.b[cap(p.b)-j*offsetBytes : cap(p.b)-i*offsetBytes]
}

func (p *page) rowBytes(i int) []byte {
	b := p.b[binary.LittleEndian.Uint16(p.offsets(i, i+1)):]
	length, n := uint64(b[0]), 1
	if length >= 0x80 {
		length, n = binary.Uvarint(b)
	}
	return b[n : n+int(length)]
}

func (p *page) row(i int) string { return pack.View(p.rowBytes(i)) }

func (p *page) appendRows(rows []string) []string {
	for i := range int(p.rows) {
		rows = append(rows, p.row(i))
	}
	return rows
}

// fits reports whether a row of the given length can be added in place.
func (p *page) fits(length int) bool {
	return !p.shared && len(p.b) <= math.MaxUint16 &&
		len(p.b)+cost(length)+int(p.rows)*offsetBytes <= cap(p.b)
}

// insert adds a row, which must fit, at index i.
func (p *page) insert(i int, key, value string) {
	n, length := int(p.rows), len(key)+len(value)
	copy(p.offsets(i+1, n+1), p.offsets(i, n))
	binary.LittleEndian.PutUint16(p.offsets(i, i+1), uint16(len(p.b)))
	p.b = append(append(binary.AppendUvarint(p.b, uint64(length)), key...), value...)
	p.rows++
	p.live += uint32(cost(length))
	if i == 0 {
		p.prefix = prefixOf(p.row(0))
	}
}

// remove drops the offset of row i. The row's bytes stay, because strings may refer to them.
func (p *page) remove(i int) {
	n := int(p.rows)
	p.live -= uint32(cost(len(p.row(i))))
	copy(p.offsets(i, n-1), p.offsets(i+1, n))
	if p.rows--; i == 0 && n > 1 {
		p.prefix = prefixOf(p.row(0))
	}
}

// appendPages copies sorted rows into new pages of about equal size.
func appendPages(pages []page, rows []string) []page {
	total := 0
	for _, row := range rows {
		total += cost(len(row))
	}
	for len(rows) > 0 {
		share := total / ((total-1)/pageBytes + 1)
		n, size := 1, cost(len(rows[0]))
		for ; size < share && size+cost(len(rows[n])) <= pageBytes; n++ {
			size += cost(len(rows[n]))
		}
		p := newPage(size + min(size, pageBytes)/4 + spareBytes)
		for i, row := range rows[:n] {
			p.insert(i, row, "")
		}
		pages, rows, total = append(pages, p), rows[n:], total-size
	}
	return pages
}
