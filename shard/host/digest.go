package host

import (
	"io"
	"time"

	"github.com/hashicorp/raft"

	"github.com/thronggrid/throng/shard"
)

// Digest is the hash of a replica's state at a log index. All replicas must have the same Sum for
// the same Index.
type Digest struct{ Index, Sum uint64 }

// SlotDigests holds the hashes of a replica's slots at a log index.
type SlotDigests struct {
	Index uint64
	All   []shard.SlotDigest
}

// SlotDigests returns a replica's most recently computed slot digests, or nil.
func (h *Host) SlotDigests(number int) *SlotDigests {
	if g := h.Group(number); g != nil {
		if d := g.digest.Load(); d != nil {
			return d.slots
		}
	}
	return nil
}

// digested holds the hashes of a replica's state at one log index.
type digested struct {
	Digest
	slots *SlotDigests // nil for the meta group
}

// markLife is the age after which a digest request in the log (see Mark) is ignored. This avoids
// computing unneeded digests during log replay, but leaves room for a lagging replica.
const markLife = time.Minute

// pendingMarks limits a group's unapplied digest requests. On a stalled disk they could otherwise
// fill Raft's buffer of proposals, and Group.propose would block.
const pendingMarks = 16

// Mark proposes an empty entry that makes every replica of a group compute its digest, which later
// appears in Status. Going through the log makes the digests comparable while writes continue. It
// does nothing unless this node leads the group.
func (h *Host) Mark(number int) {
	g := h.Group(number)
	if g == nil || !g.Serving() {
		return
	}
	e := shard.Entry{Level: h.level.Load(), At: h.clock.Micros(), Origin: uint64(h.origin),
		Number: h.numbers.Add(1)}
	g.goroutines.start(func() {
		defer g.marks.Add(-1)
		if g.marks.Add(1) <= pendingMarks {
			// If this fails, the caller finds no new digest in Status.
			_ = g.raft.Load().ApplyLog(raft.Log{Data: e.AppendHead(nil)}, 0).Error()
		}
	})
}

// marked starts hashing the replica's state. It is called for the empty log entry that Host.Mark
// proposes to request such a hash.
func (f *fsm) marked(index uint64, e *shard.Entry) {
	g := f.g
	if g.host.clock.Micros()-e.At > markLife.Microseconds() {
		return
	}
	if g.machine == nil {
		// The meta group's state is small enough to hash synchronously.
		g.note(&digested{Digest: Digest{index, g.state.Digest()}})
		return
	}
	clone := g.machine.Clone()
	g.goroutines.start(func() {
		if len(clone.Gaps()) > 0 {
			return // it would differ from the digests of intact replicas
		}
		slots := &SlotDigests{Index: index}
		sum, err := clone.EncodeDigest(io.Discard, newTimeSlices(g.host.clock, g.stop).pause,
			func(d shard.SlotDigest) { slots.All = append(slots.All, d) })
		if err == nil { // encoding fails only if the replica is stopping
			g.note(&digested{Digest{index, sum}, slots})
		}
		g.host.options.Trim() // release the memory that the cloned state used
	})
}

// note stores d unless a newer digest is stored. Concurrent computations may finish out of order.
func (g *Group) note(d *digested) {
	for {
		was := g.digest.Load()
		if was != nil && was.Index >= d.Index {
			return
		}
		if g.digest.CompareAndSwap(was, d) {
			return
		}
	}
}
