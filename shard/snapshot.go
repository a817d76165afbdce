package shard

import (
	"bufio"
	"errors"
	"fmt"
	"io"

	"github.com/klauspost/compress/zstd"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/segment"
	"github.com/thronggrid/throng/grid/core/slot"
	"github.com/thronggrid/throng/grid/pack"
)

const (
	snapshotFormat = 2
	snapshotFields = 5
	// zstdWindowBytes limits the memory needed to decompress a snapshot.
	zstdWindowBytes = 1 << 20
)

// Encode writes a snapshot of the machine, which must be a clone. It returns the
// size of the state, in bytes before compression.
func (m *Machine) Encode(w io.Writer) (int64, error) {
	return m.encodeTo(w, nil, nil)
}

// EncodeOwn is like Encode, for a snapshot that stays with the machine's segments. From
// SegmentLevel, it refers to them instead of repeating their content, and passes each to refer.
func (m *Machine) EncodeOwn(w io.Writer, refer func(segment.File)) (int64, error) {
	if m.level < SegmentLevel {
		return m.Encode(w)
	}
	return m.encodeTo(w, refer, nil)
}

// encodeTo implements Encode. It calls each after every slot. Both callbacks may be nil.
func (m *Machine) encodeTo(
	w io.Writer, refer func(segment.File), each func(int, *slot.Slot) error,
) (int64, error) {
	z, err := zstd.NewWriter(w, zstd.WithEncoderLevel(zstd.SpeedFastest),
		zstd.WithEncoderConcurrency(1), zstd.WithWindowSize(zstdWindowBytes))
	if err != nil {
		return 0, fmt.Errorf("start compressing a snapshot: %w", err)
	}
	c := &ByteCounter{W: z}
	e := pack.NewEncoder(c)
	e.Refer = refer
	err = m.encode(e, each)
	if err == nil {
		err = e.Flush()
	}
	if err != nil {
		return 0, errors.Join(fmt.Errorf("encode a snapshot: %w", err), z.Close())
	}
	if err := z.Close(); err != nil {
		return 0, fmt.Errorf("finish compressing a snapshot: %w", err)
	}
	return c.N, nil
}

func (m *Machine) encode(e *pack.Encoder, each func(int, *slot.Slot) error) error {
	n := 0
	for range m.slots.all() {
		n++
	}
	moves := 0
	for range m.slots.allMoves() {
		moves++
	}
	fields := snapshotFields
	if moves > 0 {
		fields++
	}
	b := pack.AppendArray(e.Begin(), fields)
	b = pack.AppendUint(b, snapshotFormat)
	b = pack.AppendUint(b, m.level)
	b = pack.AppendUint(b, m.applied)
	b = pack.AppendUint(b, uint64(n))
	b = m.fences.Append(b)
	if moves > 0 {
		b = pack.AppendUint(b, uint64(moves))
	}
	e.End(b)
	for i, s := range m.slots.all() {
		if e.Err() != nil {
			break
		}
		e.End(pack.AppendUint(pack.AppendArray(e.Begin(), 1), uint64(i)))
		s.Encode(e)
		if each != nil {
			if err := each(int(i), s); err != nil {
				return err
			}
		}
	}
	for i, x := range m.slots.allMoves() {
		x.encode(e, i)
	}
	return e.Err()
}

// Decode replaces the machine's state with a snapshot and returns its uncompressed size. On error
// the machine is unchanged.
func (m *Machine) Decode(r io.Reader) (int64, error) { return m.decodeFrom(r, m.disks()) }

// DecodeOwn is like Decode, and also returns the segments that the snapshot refers to. It needs
// UseSegments.
func (m *Machine) DecodeOwn(r io.Reader) (int64, []segment.File, error) {
	opened := &openedSegments{Store: m.segments}
	to := m.disks()
	to.segments = opened
	size, err := m.decodeFrom(r, to)
	if err != nil {
		return 0, nil, err
	}
	return size, append(opened.files, m.partFiles()...), nil
}

func (m *Machine) decodeFrom(r io.Reader, to disks) (int64, error) {
	fresh := NewMachine()
	size, err := decode(r, to, func(h head) {
		fresh.applied = h.applied
		fresh.fences = h.fences
		fresh.level = max(h.level, 1)
	}, func(number int, s *slot.Slot) {
		s.Swap(m.turn.Swap)
		fresh.slots.page(grid.Slot(number)).put(number%slotsPerPage, s)
	}, func(s grid.Slot, x *move) {
		fresh.slots.page(s)[s%slotsPerPage].move = x
	})
	if err != nil {
		fresh.slots.close()
		return 0, err
	}
	m.take(fresh)
	return size, nil
}

// head is a snapshot's header.
type head struct {
	level   uint64
	applied uint64
	slots   uint64
	fences  grid.Fences
	moves   uint64
}

// decode reads a whole snapshot and returns its uncompressed size. The three callbacks receive the
// header, every slot in order, and every slot's migration state.
func decode(
	r io.Reader, to disks, begin func(head), each func(int, *slot.Slot),
	moved func(grid.Slot, *move),
) (_ int64, err error) {
	defer segment.Catch(&err)
	z, err := zstd.NewReader(r, zstd.WithDecoderConcurrency(1),
		zstd.WithDecoderMaxWindow(zstdWindowBytes))
	if err != nil {
		return 0, fmt.Errorf("start decompressing a snapshot: %w", err)
	}
	defer z.Close()
	size := &ByteCounter{R: bufio.NewReaderSize(z, 64<<10)}
	d := pack.NewDecoder(size)
	d.Segments = to.segments
	d.Swap = to.swap
	err = decodeValues(d, to, begin, each, moved)
	return size.N, err
}

func decodeValues(
	d *pack.Decoder, to disks, begin func(head), each func(int, *slot.Slot),
	moved func(grid.Slot, *move),
) error {
	h, err := decodeHead(d.Next())
	if err != nil {
		return err
	}
	begin(h)
	next := uint64(0)
	for range h.slots {
		in := d.Next()
		more := in.Fields(1)
		number := in.Uint()
		if err := in.End(more); err != nil {
			return fmt.Errorf("decode a snapshot's slot: %w", err)
		}
		if number < next || number >= grid.Slots {
			return fmt.Errorf("decode a snapshot: slot %d, want %d to %d",
				number, next, grid.Slots-1)
		}
		next = number + 1
		s, err := slot.Decode(d)
		if err != nil {
			return fmt.Errorf("decode slot %d: %w", number, err)
		}
		each(int(number), s)
	}
	for i := range h.moves {
		s, x, err := decodeMove(d, to)
		if err != nil {
			return fmt.Errorf("decode move %d of %d: %w", i+1, h.moves, err)
		}
		moved(s, x)
	}
	if err := d.Done(); err != nil {
		return fmt.Errorf("decode a snapshot: %w", err)
	}
	return nil
}

func decodeHead(in *pack.Cursor) (h head, err error) {
	more := in.Fields(snapshotFields)
	format := in.Uint()
	level := in.Uint()
	h.level = level
	h.applied = in.Uint()
	h.slots = in.Uint()
	isReadable := format == snapshotFormat && level <= Level()
	if in.Err() == nil && !isReadable {
		return h, fmt.Errorf("decode a snapshot: format %d at level %d, this program reads %d "+
			"at %d; run a newer one", format, level, snapshotFormat, Level())
	}
	h.fences, err = grid.ReadFences(in)
	if err == nil {
		if more > 0 {
			h.moves = in.Uint()
			more--
		}
		err = in.End(more)
	}
	if err != nil {
		return h, fmt.Errorf("decode a snapshot's header: %w", err)
	}
	return h, nil
}

// ByteCounter measures a snapshot while it is read from R or written to W.
type ByteCounter struct {
	R io.Reader
	W io.Writer
	N int64 // bytes read or written so far
}

// Read implements io.Reader.
func (c *ByteCounter) Read(b []byte) (int, error) {
	n, err := c.R.Read(b)
	c.N += int64(n)
	return n, err
}

// Write implements io.Writer.
func (c *ByteCounter) Write(b []byte) (int, error) {
	n, err := c.W.Write(b)
	c.N += int64(n)
	return n, err
}
