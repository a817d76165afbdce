package checkpoint

import (
	"cmp"
	"slices"
	"time"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/pack"
)

// inlineBytes is the smallest section of a slot's state that gets a chunk of its own. Smaller
// sections share a chunk, because many tiny rows are slow to write. It is also the minimum size at
// which a chunk's content can end the chunk.
const inlineBytes = 256

// baseAgeMax is the age after which a section that has been extended is written whole again. Its
// base and its earlier changes still have the records that were deleted since.
const baseAgeMax = 6 * 24 * time.Hour

// section caches the chunks of one part of a slot's state, so that the part need not be encoded
// again until its version changes.
type section struct {
	version  pack.Version
	sums     []sum  // its chunks, including the chunks of nested sections
	rest     []byte // data not yet in a chunk; kept afterwards only if the section has no chunks
	bytes    int64
	children []*section
	// wholeChunks is how many chunks it had before it was first extended.
	wholeChunks int
	wholeAt     int64 // when it was last written whole, in µs
	// expires is when it has to be encoded again, in µs, because it or a nested section has been
	// extended. It is 0 if none has.
	expires int64
}

func (s *section) hasExpired(now int64) bool { return s.expires != 0 && now >= s.expires }

// baseExpires returns the time from which the section may no longer be stored with changes, in µs.
func (s *section) baseExpires() int64 { return s.wholeAt + baseAgeMax.Microseconds() }

// remember makes s and its nested sections available for reuse.
func (e *slotEncoder) remember(s *section) {
	if s.version.Owner != nil {
		e.known[s.version] = s
		e.byOwner[s.version.Owner] = s
	}
	for _, c := range s.children {
		e.remember(c)
	}
}

// slotEncoder splits one slot into chunks and stores the new ones. It is a pack.SectionWriter.
type slotEncoder struct {
	*upload
	at      grid.Slot
	known   map[pack.Version]*section   // sections from this node's last encoding of the slot
	byOwner map[*pack.Identity]*section // the same sections, for Extend
	stored  map[sum]bool                // chunks of the latest checkpoint, and chunks added since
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
	// The content usually ends a chunk. This bounds the size of one whose content never does.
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
		s.sums = append(s.sums, e.put(s.rest))
		s.rest = s.rest[:0]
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

// Block implements pack.BlockWriter. The values become one chunk.
func (e *slotEncoder) Block(k [16]byte, size int, load func() []byte) error {
	e.endChunk()
	if !e.stored[k] {
		chunk := load()
		e.part.Encoded += int64(len(chunk))
		e.throttle(len(chunk))
		k = e.put(chunk)
	}
	e.current.bytes += int64(size)
	e.current.sums = append(e.current.sums, k)
	return e.err
}

// Section implements pack.SectionWriter.
func (e *slotEncoder) Section(v pack.Version, encode func()) {
	s := e.known[v]
	if !e.isStored(s) || s.hasExpired(e.now) {
		s = &section{version: v, wholeAt: e.now}
		e.fill(s, encode)
		s.wholeChunks = len(s.sums)
	}
	e.include(s)
}

// Extend implements pack.Extender.
func (e *slotEncoder) Extend(c pack.Changes) {
	was := e.byOwner[c.Version.Owner]
	if !e.canExtend(was, &c) {
		e.Section(c.Version, c.Whole)
		return
	}
	s := &section{version: c.Version, sums: slices.Clip(was.sums), bytes: was.bytes,
		wholeChunks: was.wholeChunks, wholeAt: was.wholeAt, expires: was.baseExpires()}
	e.fill(s, func() { c.Since(was.version.Number) })
	e.include(s)
}

// canExtend reports whether changes may be added to an earlier section. Once they have doubled its
// chunks, it is written again, which bounds the work of a restore.
func (e *slotEncoder) canExtend(was *section, c *pack.Changes) bool {
	if !e.isStored(was) || e.now >= was.baseExpires() {
		return false
	}
	knowsChanges := c.Oldest <= was.version.Number && was.version.Number < c.Version.Number
	return knowsChanges && len(was.sums) < 2*was.wholeChunks
}

// isStored reports whether the database has all chunks of a section. It may not after a checkpoint
// failed, or after another node wrote this slot.
func (e *slotEncoder) isStored(s *section) bool {
	return s != nil && !slices.ContainsFunc(s.sums, func(k sum) bool { return !e.stored[k] })
}

// fill adds the values that encode writes to s.
func (e *slotEncoder) fill(s *section, encode func()) {
	outer := e.current
	e.current = s
	encode()
	if len(s.sums) > 0 || len(s.rest) >= inlineBytes {
		e.endChunk()
		s.rest = nil
	}
	e.current = outer
}

// include adds a finished section to the current one.
func (e *slotEncoder) include(s *section) {
	if s.bytes == 0 {
		return
	}
	outer := e.current
	outer.bytes += s.bytes
	outer.children = append(outer.children, s)
	if s.expires != 0 {
		outer.expires = min(s.expires, cmp.Or(outer.expires, s.expires))
	}
	if len(s.sums) == 0 {
		e.append(s.rest)
		return
	}
	e.endChunk()
	outer.sums = append(outer.sums, s.sums...)
}
