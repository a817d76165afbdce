package ranking

import (
	"math/bits"

	"github.com/cespare/xxhash/v2"

	"github.com/thronggrid/throng/grid"
)

// index is a hash table from owner to record id (Ordinal). It is divided into small subtables,
// called parts, and grows by splitting one part at a time (linear hashing). Rehashing a million
// records at once would stall an insert for 0.1 s.
//
// Each part uses open addressing with linear probing. A 32-bit entry holds the ordinal plus one in
// its low bits. The other bits hold some of the owner's hash, so a probe rarely has to read another
// owner's record.
type index struct {
	parts []part
	n     int
}

type part struct {
	slots []uint32 // hash table entries; 0 means empty
	n     int
	bits  uint8 // how many low bits of each entry hold the record's ordinal (plus one)
}

const (
	// The index grows when its subtables hold partRecords records on average. A subtable that is
	// about to be split may hold twice as many.
	partRecords  = 512
	partSlotsMin = 8
	// tagShift is the number of low bits dropped from an owner's hash before the hash is stored in
	// a table entry. In the largest index, those bits are already used to select the subtable.
	tagShift = 18
)

func hash(owner *grid.ID) uint64 { return xxhash.Sum64(owner[:]) }

// part returns the number of the subtable that a hash belongs to. The number comes from the hash's
// low bits. If that subtable does not exist yet, one bit fewer is used.
func (x *index) part(h uint64) uint64 {
	n := uint64(len(x.parts))
	width := bits.Len64(n - 1)
	i := h & (1<<width - 1)
	if i >= n {
		i &= 1<<(width-1) - 1
	}
	return i
}

// shareOf returns how many of the records belong to subtable i on average, in an index with the
// given number of subtables.
func shareOf(i, parts, records int) int {
	width := bits.Len(uint(parts - 1))
	half := 1 << width / 2
	if i < half && i+half >= parts { // it has yet to be split
		return 2 * records >> width
	}
	return records >> width
}

// home returns the table position at which probing for a hash starts.
func (p *part) home(h uint64) int { return int((h >> 32) * uint64(len(p.slots)) >> 32) }

// tag returns the hash bits that a hash table entry stores above the record id.
func (p *part) tag(h uint64) uint32 { return uint32(h>>tagShift) << p.bits }

func (p *part) after(i int) int {
	if i++; i < len(p.slots) {
		return i
	}
	return 0
}

// find returns the id of an owner's record.
func (x *index) find(t *table, owner *grid.ID) (Ordinal, bool) {
	if x.n == 0 {
		return 0, false
	}
	h := hash(owner)
	p := &x.parts[x.part(h)]
	i, found := p.locate(t, owner, h)
	if !found {
		return 0, false
	}
	return p.ordinal(i), true
}

// locate returns the position of an owner's entry in this subtable.
func (p *part) locate(t *table, owner *grid.ID, h uint64) (slot int, found bool) {
	if p.n == 0 {
		return 0, false
	}
	tag, low := p.tag(h), uint32(1)<<p.bits-1
	for i := p.home(h); ; i = p.after(i) {
		s := p.slots[i]
		if s == 0 {
			return 0, false
		}
		if s&^low == tag && *t.owner(Ordinal(s&low - 1)) == *owner {
			return i, true
		}
	}
}

func (p *part) ordinal(slot int) Ordinal { return Ordinal(p.slots[slot]&(1<<p.bits-1) - 1) }

// add inserts an owner, who must not be in the index.
func (x *index) add(t *table, owner *grid.ID, o Ordinal) {
	if x.n >= len(x.parts)*partRecords {
		x.grow(t)
	}
	h := hash(owner)
	p := &x.parts[x.part(h)]
	p.reserve(t, o)
	p.put(h, o)
	x.n++
}

// newPart returns an empty hash subtable for record ids below next. Its entries have one more bit
// for the id than that needs, so the ids still fit after the number of records has doubled.
func newPart(next Ordinal, slots int) part {
	return part{slots: make([]uint32, slots), bits: uint8(bits.Len32(uint32(next)) + 1)}
}

// roomFor returns the capacity to allocate for a hash subtable with n entries. The subtable can
// then grow by 25% before it is 80% full.
func roomFor(n int) int { return max(partSlotsMin, n*5/4*5/4+1) }

// reserve makes room for one more entry in the hash subtable. It rebuilds the subtable if the
// subtable is 80% full, or if the record id o needs more bits than an entry provides.
func (p *part) reserve(t *table, o Ordinal) {
	if p.n*5 < len(p.slots)*4 && bits.Len32(uint32(o)+1) <= int(p.bits) {
		return
	}
	old := *p
	*p = newPart(t.next, roomFor(old.n))
	for i, s := range old.slots {
		if s != 0 {
			o := old.ordinal(i)
			p.put(hash(t.owner(o)), o)
		}
	}
}

func (p *part) put(h uint64, o Ordinal) {
	i := p.home(h)
	for p.slots[i] != 0 {
		i = p.after(i)
	}
	p.slots[i] = p.tag(h) | (uint32(o) + 1)
	p.n++
}

// grow enlarges the hash table by splitting one subtable in two.
func (x *index) grow(t *table) {
	x.parts = append(x.parts, part{})
	n := len(x.parts) - 1
	if n == 0 {
		return
	}
	from := n - 1<<(bits.Len(uint(n))-1)
	old := x.parts[from]
	x.parts[from] = newPart(t.next, roomFor(old.n/2))
	x.parts[n] = newPart(t.next, roomFor(old.n/2))
	for i, s := range old.slots {
		if s == 0 {
			continue
		}
		o := old.ordinal(i)
		h := hash(t.owner(o))
		p := &x.parts[x.part(h)]
		p.reserve(t, o)
		p.put(h, o)
	}
}

// remove deletes an owner from the hash table. It shifts later entries back, so that no tombstone
// is needed.
func (x *index) remove(t *table, owner *grid.ID) {
	h := hash(owner)
	p := &x.parts[x.part(h)]
	gap, found := p.locate(t, owner, h)
	if !found {
		panic("ranking: removing an owner that is not in the index")
	}
	p.n--
	x.n--
	for i := p.after(gap); p.slots[i] != 0; i = p.after(i) {
		home := p.home(hash(t.owner(p.ordinal(i))))
		// An entry can move into the gap if the gap lies between the start of the entry's probe
		// sequence and its current position.
		if p.back(i, home) >= p.back(i, gap) {
			p.slots[gap] = p.slots[i]
			gap = i
		}
	}
	p.slots[gap] = 0
}

// back returns the number of probe steps from the other position forward to position i, wrapping
// around the end of the hash table.
func (p *part) back(i, other int) int {
	if d := i - other; d >= 0 {
		return d
	}
	return i - other + len(p.slots)
}
