package shard

import (
	"encoding/binary"
	"io"
	"iter"
	"slices"

	"github.com/cespare/xxhash/v2"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/segment"
	"github.com/thronggrid/throng/grid/core/slot"
	"github.com/thronggrid/throng/grid/core/swap"
	"github.com/thronggrid/throng/grid/pack"
)

// incoming is a slot that is migrating to this shard. A coroutine decodes the parts as they arrive,
// so that no single command takes long. A feature's decoder must therefore build its indexes as it
// reads, not in a pass at the end.
type incoming struct {
	next  uint64 // sequence number of the next chunk of slot data expected
	sum   uint64 // checksum of the slot data received so far
	whole bool   // all of the slot's data has arrived
	bytes int64  // size of the chunks that this process has decoded

	disks  disks
	parts  []swap.Piece   // received chunks, kept for snapshots until the slot's copy is decoded
	files  []segment.File // the segments that those parts refer to
	slot   *slot.Slot
	fences grid.Fences // dead node incarnations that the slot has already cleaned up

	unread []byte
	err    error // decoding error
	turn   grid.Turn
	resume func() (struct{}, bool)
	stop   func()
}

// partsInMemory is how many parts of an incoming slot are kept in memory. The rest go to disk. So a
// slot of up to about half a megabyte needs no disk, and a large one is not in memory twice.
const partsInMemory = 32

func newIncoming(to disks) *incoming {
	in := &incoming{disks: to}
	in.start()
	return in
}

func (in *incoming) start() {
	in.resume, in.stop = iter.Pull(func(wait func(struct{}) bool) {
		d := pack.NewDecoder(&partReader{in, wait})
		d.Segments = partSegments{in}
		d.Swap = in.disks.swap
		in.turn.Swap = in.disks.swap
		in.err = in.build(d)
	})
}

// close stops the decoding coroutine.
func (in *incoming) close() { in.stop() }

// add processes the next part of the slot's data, which must consist of whole pack chunks. It
// ignores duplicates.
func (in *incoming) add(number uint64, data []byte) error {
	switch {
	case number < in.next:
		return nil
	case number > in.next || in.whole:
		return errPartGap
	}
	in.sum = nextSum(in.sum, data)
	in.next++
	in.feed(slices.Clone(data))
	return in.err
}

// feed passes one received chunk of a migrating slot's data to the decoder.
func (in *incoming) feed(part []byte) {
	in.bytes += int64(len(part))
	if in.slot == nil {
		in.keep(part)
	}
	in.unread = part
	in.resume()
}

func (in *incoming) keep(part []byte) {
	var disk swap.Disk
	if len(in.parts) >= partsInMemory {
		disk = in.disks.parts
	}
	in.parts = append(in.parts, swap.Put(disk, part))
}

// nextSum extends a running checksum with one chunk of a migrating slot's data.
func nextSum(sum uint64, part []byte) uint64 {
	var d xxhash.Digest
	d.Reset()
	_, _ = d.Write(binary.LittleEndian.AppendUint64(nil, sum))
	_, _ = d.Write(part)
	return d.Sum64()
}

// build decodes the initial copy of a migrating slot. It then replays the commands that the source
// shard executed after making the copy.
func (in *incoming) build(d *pack.Decoder) error {
	if in.slot == nil {
		fences, err := grid.ReadFences(d.Next())
		if err != nil {
			return err
		}
		in.fences = fences
		s, err := slot.Decode(d)
		if err != nil {
			return err
		}
		in.noteDecoded(s)
	}
	var room []byte
	for {
		c := d.Next()
		more := c.Fields(changeFields)
		at := c.Int()
		level := c.Uint()
		fences, err := grid.ReadFences(c)
		if err != nil {
			return err
		}
		var command slot.Command
		if err := command.Decode(c); err != nil {
			return err
		}
		if err := c.End(more); err != nil {
			return err
		}
		in.fences = fences
		in.turn.Fences = fences
		in.turn.FeatureLevel = level
		room = in.slot.Apply(&in.turn, at, &command, room[:0])
	}
}

func (in *incoming) noteDecoded(s *slot.Slot) {
	if len(in.files) > 0 && in.disks.arrivals != nil {
		in.disks.arrivals.Decoded(in.files)
	}
	in.slot = s
	in.parts = nil
	in.files = nil
}

// partReader reads the received chunks of a migrating slot as one stream. When it runs out of data,
// it suspends the decoding coroutine until more arrives.
type partReader struct {
	in   *incoming
	wait func(struct{}) bool
}

func (r *partReader) Read(b []byte) (int, error) {
	for len(r.in.unread) == 0 {
		if !r.wait(struct{}{}) {
			return 0, io.EOF
		}
	}
	n := copy(b, r.in.unread)
	r.in.unread = r.in.unread[n:]
	return n, nil
}

// clone copies the state of a partly received slot, for use in a snapshot.
func (in *incoming) clone() *incoming {
	c := &incoming{next: in.next, sum: in.sum, whole: in.whole, fences: in.fences,
		parts: slices.Clip(in.parts), files: slices.Clip(in.files), stop: func() {}}
	if in.slot != nil {
		c.slot = in.slot.Clone()
	}
	return c
}
