package broadcast

import (
	"encoding/binary"
	"slices"
	"sync"
	"sync/atomic"
	"time"
	"unsafe"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/netio/internal/conns"
)

// batch holds the pushes of one broadcast, encoded once and grouped by stream. While it is active,
// all loops read it and its frames do not change.
type batch struct {
	segments []segment
	index    map[string]int32 // segment index by stream key
	frames   int              // total frame count
	bytes    int              // total size of the frames and their recipient lists
	lost     bool             // pushes were dropped, and it is not known for which streams
	hasAcks  bool             // some senders await an acknowledgement of their messages

	lane      *lane        // set when the batch starts
	loopsLeft atomic.Int32 // event loops that are still writing this batch
	began     time.Time
	number    uint64               // its position among the started batches, or 0
	assigned  [conns.LoopsMax]bool // each loop notes here that it has chosen the recipients

	translating sync.Mutex // guards the translations of all segments
}

// segment holds the frames of a batch that belong to one stream.
type segment struct {
	key    string
	slot   grid.Slot
	lost   bool   // later frames for this stream were dropped
	large  bool   // the backlog has had a message above largeBytes
	loops  uint64 // bitmap of the event loops that may have members of the stream
	count  int    // number of frames
	frames []byte
	acks   []grid.Ref     // requests to acknowledge after writing
	chosen frameAudiences // each frame's recipients; empty if all frames are for everyone
	// translations caches the frames in the other protocols that members use.
	translations []translation
}

// translation holds one stream's batched frames, encoded in another protocol such as Nakama's.
type translation struct {
	protocol conns.Protocol
	messages []byte
	ends     []uint32 // end offset of each message; empty if all messages are for everyone
}

func newBatch() *batch { return &batch{index: make(map[string]int32)} }

// find returns the part of the batch that holds a stream's frames, or nil if there is none.
func (b *batch) find(key []byte) *segment {
	if i, ok := b.index[string(key)]; ok {
		return &b.segments[i]
	}
	return nil
}

// has reports whether the batch contains anything for the stream's members.
func (b *batch) has(key []byte) bool {
	s := b.find(key)
	return s != nil && !s.empty()
}

// empty reports whether the segment has no frames and no loss to report.
func (s *segment) empty() bool { return len(s.frames) == 0 && !s.lost }

// newSegment adds an empty segment for a stream.
func (b *batch) newSegment(slot grid.Slot, key string) *segment {
	n := len(b.segments)
	b.index[key] = int32(n)
	b.segments = slices.Grow(b.segments, 1)[:n+1]
	s := &b.segments[n]
	*s = segment{key: key, slot: slot, frames: s.frames[:0], acks: s.acks[:0], // reuse the buffers
		chosen: s.chosen.empty(), translations: s.translations[:0]}
	return s
}

// add appends a frame to segment s, addressed to the given recipients.
func (b *batch) add(s *segment, to grid.Audience, kind grid.Kind, body []byte) {
	before := s.size()
	if len(to) > 0 && s.chosen.none() {
		s.chosen.begin(s.frames)
	}
	s.frames = conns.AppendPush(s.frames, kind, body)
	if len(to) > 0 || !s.chosen.none() {
		s.chosen.add(len(s.frames), to)
	}
	s.count++
	b.frames++
	b.bytes += s.size() - before
}

// size returns the bytes used by the segment's frames and audiences.
func (s *segment) size() int { return len(s.frames) + len(s.chosen.audiences) }

// holdExcess limits each stream to the given number of bytes in b. It moves the excess frames to a
// second batch (held), to be sent later.
func (b *batch) holdExcess(held *batch, share int) {
	for i := range b.segments {
		s := &b.segments[i]
		if len(s.frames) <= share {
			continue
		}
		cut, count := wholeFrames(s.frames, share)
		if cut == len(s.frames) {
			continue
		}
		n := held.newSegment(s.slot, s.key)
		n.frames, s.frames = append(n.frames, s.frames[cut:]...), s.frames[:cut]
		s.chosen.cut(count, &n.chosen)
		n.acks, s.acks = s.acks, n.acks
		n.lost, s.lost, n.large = s.lost, false, s.large
		n.count, s.count = s.count-count, count
		held.frames += n.count
		held.bytes += n.size()
		b.frames -= n.count
	}
}

// release moves postponed frames from b to the next batch. It moves only the frames of streams that
// were in the batch just written, because those frames were waiting for that write.
func (b *batch) release(written, next *batch) {
	for i := range written.segments {
		if len(b.segments) == 0 {
			break
		}
		if s := &written.segments[i]; !s.empty() {
			b.move(s.key, next)
		}
	}
	if len(b.segments) == 0 {
		b.reset()
	}
}

// move transfers a stream's segment, if b has one, to another batch.
func (b *batch) move(key string, to *batch) {
	i, is := b.index[key]
	if !is {
		return
	}
	s, n := &b.segments[i], to.newSegment(b.segments[i].slot, key)
	n.frames, s.frames = s.frames, n.frames
	n.acks, s.acks = s.acks, n.acks
	n.chosen, s.chosen = s.chosen, n.chosen
	n.lost, n.count, n.large = s.lost, s.count, s.large
	to.frames += n.count
	to.bytes += n.size()
	to.hasAcks = to.hasAcks || len(n.acks) > 0
	b.frames -= n.count
	b.bytes -= n.size()

	last := len(b.segments) - 1
	b.segments[i], b.segments[last] = b.segments[last], *s // swap, to keep the buffers
	b.index[b.segments[i].key] = i
	delete(b.index, key)
	b.segments = b.segments[:last]
}

// findLoops records which event loops may have members of each stream in the batch. It returns a
// bitmap of all those loops.
func (b *batch) findLoops(i *interest) (loops uint64) {
	for n := range b.segments {
		s := &b.segments[n]
		if !s.empty() {
			s.loops = i.in(s.slot)
			loops |= s.loops
		}
	}
	if b.lost {
		loops = ^uint64(0)
	}
	return loops
}

// wholeFrames returns the size and number of the leading frames of b that fit in bytesMax. The
// first frame is always included.
func wholeFrames(b []byte, bytesMax int) (n, count int) {
	for n < len(b) {
		size := int(binary.BigEndian.Uint32(b[n:])) + lengthBytes
		if n > 0 && n+size > bytesMax {
			break
		}
		n += size
		count++
	}
	return n, count
}

// The in method returns a segment's frames encoded for protocol p, translating them on first use.
// If some frames are meant for only some members, it also returns each frame's end offset.
func (b *batch) in(p conns.Protocol, s *segment) (frames []byte, ends []uint32) {
	if p == nil {
		return s.frames, s.chosen.ends
	}
	b.translating.Lock()
	defer b.translating.Unlock()
	for i := range s.translations {
		if t := &s.translations[i]; t.protocol == p {
			return t.messages, t.ends
		}
	}
	n := len(s.translations)
	s.translations = slices.Grow(s.translations, 1)[:n+1] // keeps an earlier batch's buffers
	t := &s.translations[n]
	t.protocol, t.messages, t.ends = p, t.messages[:0], t.ends[:0]
	if s.chosen.none() {
		t.messages = conns.Translate(t.messages, p, s.frames)
		return t.messages, nil
	}
	from := uint32(0)
	for _, end := range s.chosen.ends {
		t.messages = conns.Translate(t.messages, p, s.frames[from:end])
		t.ends = append(t.ends, uint32(len(t.messages)))
		from = end
	}
	return t.messages, t.ends
}

// lengthBytes is the size of a frame's length field, which does not count itself.
const lengthBytes = 4

// reset empties the batch for reuse. It frees the buffers if a burst has made them large.
func (b *batch) reset() {
	kept := 0
	all := b.segments[:cap(b.segments)]
	for i := range all {
		s := &all[i]
		kept += cap(s.frames) + cap(s.acks)*int(unsafe.Sizeof(grid.Ref{})) + s.chosen.kept()
		for _, t := range s.translations[:cap(s.translations)] {
			kept += cap(t.messages) + 4*cap(t.ends)
		}
	}
	if kept > bytesKept || cap(b.segments) > 2*segmentsKept {
		b.segments, b.index = nil, make(map[string]int32)
	}
	b.segments = b.segments[:0]
	clear(b.index)
	clear(b.assigned[:])
	b.number = 0
	b.frames = 0
	b.bytes = 0
	b.lost = false
	b.hasAcks = false
}
