package wal

// ringBytesFirst is the initial size of a ring buffer. It is small because many replicas are idle.
const ringBytesFirst = 1 << 10

// ring is a circular buffer of a group's newest encoded entries. It serves recent reads without
// Pebble, and stops allocating once it reaches its limit. The log's lock guards it.
type ring struct {
	limit int    // maximum buffer size in bytes
	data  []byte // encoded entries; no entry wraps around the end
	at    int    // offset at which the next entry is written

	items []place // circular list of entry locations; the length is a power of two
	head  int     // position of the oldest entry in r.items
	count int
	first uint64 // Raft index of the oldest entry
}

type place struct{ off, size uint32 }

func (r *ring) place(i int) place { return r.items[(r.head+i)&(len(r.items)-1)] }

// get returns the encoded Raft entry with the given index. The bytes are valid until the ring is
// next modified.
func (r *ring) get(index uint64) ([]byte, bool) {
	if index < r.first || index >= r.first+uint64(r.count) {
		return nil, false
	}
	p := r.place(int(index - r.first))
	return r.data[p.off : p.off+p.size], true
}

// push appends an entry. The ring is emptied if the entry's index is not consecutive or the entry
// is too large to fit.
func (r *ring) push(index uint64, value []byte) {
	if index != r.first+uint64(r.count) || len(value) > r.limit {
		r.clear()
	}
	if len(value) > r.limit {
		return
	}
	if r.count == 0 {
		r.first, r.at = index, 0
	}
	if r.at+len(value) > len(r.data) && len(r.data) < r.limit {
		r.widen(r.at + len(value))
	}
	r.makeRoom(len(value))
	if r.count == len(r.items) {
		r.grow()
	}
	r.items[(r.head+r.count)&(len(r.items)-1)] = place{uint32(r.at), uint32(len(value))}
	r.count++
	r.at += copy(r.data[r.at:], value)
}

// widen grows the buffer to at least the given size, but not beyond the limit. Offsets stay valid,
// because the buffer does not wrap before it reaches the limit.
func (r *ring) widen(bytes int) {
	data := make([]byte, min(max(bytes, 2*len(r.data), ringBytesFirst), r.limit))
	copy(data, r.data[:r.at])
	r.data = data
}

// makeRoom frees size contiguous bytes at r.at by evicting the oldest entries, wrapping around if
// necessary.
func (r *ring) makeRoom(size int) {
	if r.at+size > len(r.data) {
		for r.count > 0 && int(r.place(0).off) >= r.at {
			r.dropOldest()
		}
		r.at = 0
	}
	for r.count > 0 {
		oldest := int(r.place(0).off)
		if oldest < r.at || oldest >= r.at+size {
			return
		}
		r.dropOldest()
	}
}

func (r *ring) grow() {
	items := make([]place, max(64, 2*len(r.items)))
	for i := range r.count {
		items[i] = r.place(i)
	}
	r.items, r.head = items, 0
}

func (r *ring) dropOldest() {
	r.head = (r.head + 1) & (len(r.items) - 1)
	r.count--
	r.first++
}

// dropTo evicts the cached Raft entries up to and including index.
func (r *ring) dropTo(index uint64) {
	for r.count > 0 && r.first <= index {
		r.dropOldest()
	}
}

// dropFrom evicts the cached Raft entries at or after index.
func (r *ring) dropFrom(index uint64) {
	if index <= r.first {
		r.clear()
		return
	}
	r.count = int(min(uint64(r.count), index-r.first))
	if r.count > 0 {
		newest := r.place(r.count - 1)
		r.at = int(newest.off + newest.size)
	}
}

func (r *ring) clear() { r.head, r.count, r.first, r.at = 0, 0, 0, 0 }
