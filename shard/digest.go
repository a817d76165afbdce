package shard

import (
	"encoding/binary"
	"io"

	"github.com/cespare/xxhash/v2"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/segment"
	"github.com/thronggrid/throng/grid/core/slot"
	"github.com/thronggrid/throng/grid/pack"
)

// digester hashes the state of a shard, slot by slot.
type digester struct{ xxhash.Digest }

// newDigester starts a shard's digest by hashing its record of dead node incarnations and its
// feature level. Level 1 is not hashed, so that the digest matches releases that had no feature
// levels.
func newDigester(fences grid.Fences, level uint64) *digester {
	d := &digester{}
	d.Reset()
	d.write(fences.Append(nil))
	if level > 1 {
		d.write(pack.AppendUint(nil, level))
	}
	return d
}

func (d *digester) write(b []byte) { _, _ = d.Write(b) } // writing to a hash never fails

// slot adds a slot's number and digest.
func (d *digester) slot(number int, digest uint64) {
	b := binary.BigEndian.AppendUint16(nil, uint16(number))
	d.write(binary.LittleEndian.AppendUint64(b, digest))
}

// Digest returns a hash of the whole state. Equal states have equal digests. Digest clones the
// machine, so call it on the goroutine that applies entries, or while no entry is being applied.
func (m *Machine) Digest() uint64 {
	c := m.Clone()
	d := newDigester(c.fences, c.level)
	for i, s := range c.slots.all() {
		d.slot(int(i), s.Digest())
	}
	return d.moves(&c.slots)
}

// moves adds the migration state of all slots and returns the final digest.
func (d *digester) moves(all *slots) uint64 {
	for i, x := range all.allMoves() {
		d.slot(int(i), x.digest(i))
	}
	return d.Sum64()
}

// SlotDigest is the hash of the state of one slot.
type SlotDigest struct {
	Slot grid.Slot
	Sum  uint64
}

// EncodeDigest writes a snapshot of a cloned machine and returns the machine's digest. It calls
// pause frequently, which may block, or return an error to abort the encoding. If each is not nil,
// it receives every slot's digest.
func (m *Machine) EncodeDigest(
	w io.Writer, pause func() error, each func(SlotDigest),
) (digest uint64, err error) {
	d := newDigester(m.fences, m.level)
	_, err = m.encodeTo(w, nil, func(number int, s *slot.Slot) error {
		h := xxhash.New()
		if err := s.EncodeForDigest(paced{h, pause}); err != nil {
			return err
		}
		d.slot(number, h.Sum64())
		if each != nil {
			each(SlotDigest{grid.Slot(number), h.Sum64()})
		}
		return pause()
	})
	return d.moves(&m.slots), err
}

// paced is a writer that calls its pause callback after each write.
type paced struct {
	w     io.Writer
	pause func() error
}

func (p paced) Write(b []byte) (int, error) {
	n, err := p.w.Write(b)
	if err == nil {
		err = p.pause()
	}
	return n, err
}

// Content summarizes a snapshot read by ReadDigest.
type Content struct {
	Level   uint64      // highest feature level of any applied entry
	Applied uint64      // log index of the last entry applied
	Fences  grid.Fences // per node, the lowest incarnation that is not dead
	Slots   int         // number of slots in use
	Stamp   int64       // the highest logical time of any slot, µs
	Bytes   int64       // size of the snapshot before compression
	Digest  uint64      // same value as Machine.Digest
}

// ReadDigest reads and summarizes a snapshot, holding one slot in memory at a time. It passes every
// slot to the callback, which may be nil. On error it returns the summary so far, without a digest.
// The store receives the slots' history, which stays in memory if it is nil.
func ReadDigest(
	r io.Reader, segments segment.Store, each func(number int, s *slot.Slot),
) (c Content, err error) {
	var d *digester
	c.Bytes, err = decode(r, disks{segments: segments}, func(h head) {
		c.Level, c.Applied, c.Fences = h.level, h.applied, h.fences
		d = newDigester(h.fences, h.level)
	}, func(number int, s *slot.Slot) {
		c.Slots++
		c.Stamp = max(c.Stamp, s.Stamp())
		d.slot(number, s.Digest())
		if each != nil {
			each(number, s)
		}
	}, func(s grid.Slot, x *move) {
		d.slot(int(s), x.digest(s))
		x.close()
	})
	if err == nil {
		c.Digest = d.Sum64()
	}
	return c, err
}
