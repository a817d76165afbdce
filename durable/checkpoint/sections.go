package checkpoint

import (
	"slices"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/pack"
)

// inlineBytes is the smallest section of a slot's state that gets a chunk of its own. Smaller
// sections share a chunk, because many tiny rows are slow to write. It is also the minimum size at
// which a chunk's content can end the chunk.
const inlineBytes = 256

// section caches the chunks of one part of a slot's state, so that the part need not be encoded
// again until its version changes.
type section struct {
	version  pack.Version
	sums     []sum  // its chunks, including the chunks of nested sections
	rest     []byte // data not yet in a chunk; kept afterwards only if the section has no chunks
	bytes    int64
	children []*section
}

// collect adds s and its nested sections to a map by version.
func (s *section) collect(all map[pack.Version]*section) {
	if s.version.Owner != nil {
		all[s.version] = s
	}
	for _, c := range s.children {
		c.collect(all)
	}
}

// slotEncoder splits one slot into chunks and stores the new ones. It is a pack.SectionWriter.
type slotEncoder struct {
	*upload
	at      grid.Slot
	known   map[pack.Version]*section // sections from this node's last encoding of the slot
	stored  map[sum]bool              // chunks of the latest checkpoint, and chunks added since
	current *section
}

// Value implements pack.SectionWriter.
func (e *slotEncoder) Value(b []byte) error {
	e.part.Encoded += int64(len(b))
	e.current.bytes += int64(len(b))
	e.append(b)
	return e.err
}

// append adds whole values to the current chunk.
func (e *slotEncoder) append(b []byte) {
	s := e.current
	if len(s.rest)+len(b) > 2*chunkBytesTarget {
		e.endChunk()
	}
	s.rest = append(s.rest, b...)
	if len(s.rest) >= inlineBytes && endsChunk(b, len(s.rest)) {
		e.endChunk()
	}
}

func (e *slotEncoder) endChunk() {
	if s := e.current; len(s.rest) > 0 {
		e.throttle(len(s.rest))
		s.sums, s.rest = append(s.sums, e.put(s.rest)), s.rest[:0]
	}
}

// put stores a chunk unless the database has it, and returns its hash.
func (e *slotEncoder) put(chunk []byte) sum {
	k := slotSum(e.at, chunk)
	if !e.stored[k] {
		e.stored[k] = true
		e.add(k, chunk)
	}
	return k
}

// Section implements pack.SectionWriter.
func (e *slotEncoder) Section(v pack.Version, encode func()) {
	outer, s := e.current, e.known[v]
	// Encode even an unchanged section if the database is missing any of its chunks. That can
	// happen after a checkpoint failed, or after another node wrote this slot.
	if s == nil || slices.ContainsFunc(s.sums, func(k sum) bool { return !e.stored[k] }) {
		s = &section{version: v}
		e.current = s
		encode()
		if len(s.sums) > 0 || len(s.rest) >= inlineBytes {
			e.endChunk()
			s.rest = nil
		}
		e.current = outer
	}
	if s.bytes == 0 {
		return
	}
	outer.bytes, outer.children = outer.bytes+s.bytes, append(outer.children, s)
	if len(s.sums) == 0 {
		e.append(s.rest)
		return
	}
	e.endChunk()
	outer.sums = append(outer.sums, s.sums...)
}
