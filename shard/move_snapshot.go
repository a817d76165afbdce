package shard

import (
	"errors"
	"fmt"

	"github.com/cespare/xxhash/v2"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/slot"
	"github.com/thronggrid/throng/grid/pack"
)

// Snapshot format of a slot's migration state. The first array is always present, and its direction
// selects what follows:
//
//	always       [slot, epoch, has moved away, direction]
//	0, idle      nothing
//	1, outgoing  [number of first change, change count, overflowed, is frozen],
//	             then the changes, then the slot if it is frozen
//	2, incoming  [number of next part, checksum, is complete, grid.Fences, part count,
//	             is decoded], then the slot if it is decoded, or else the parts
const (
	moveFields     = 4
	outgoingFields = 4
	incomingFields = 6
)

// The directions in that format.
const (
	directionIdle     = 0
	directionOutgoing = 1
	directionIncoming = 2
)

func (x *move) encode(e *pack.Encoder, s grid.Slot) {
	b := pack.AppendUint(pack.AppendArray(e.Begin(), moveFields), uint64(s))
	b = pack.AppendBool(pack.AppendUint(b, x.epoch), x.gone)
	switch {
	case x.out != nil:
		e.End(pack.AppendUint(b, directionOutgoing))
		x.out.encode(e)
	case x.in != nil:
		e.End(pack.AppendUint(b, directionIncoming))
		x.in.encode(e)
	default:
		e.End(pack.AppendUint(b, directionIdle))
	}
}

func (o *outgoing) encode(e *pack.Encoder) {
	b := pack.AppendUint(pack.AppendArray(e.Begin(), outgoingFields), o.first)
	b = pack.AppendUint(b, uint64(len(o.changes)))
	e.End(pack.AppendBool(pack.AppendBool(b, o.overflowed), o.held != nil))
	for _, c := range o.changes {
		e.End(append(e.Begin(), c...))
	}
	if o.held != nil {
		o.held.Encode(e)
	}
}

func (in *incoming) encode(e *pack.Encoder) {
	b := pack.AppendUint(pack.AppendArray(e.Begin(), incomingFields), in.next)
	b = pack.AppendBool(pack.AppendUint(b, in.sum), in.whole)
	b = pack.AppendUint(in.fences.Append(b), uint64(len(in.parts)))
	e.End(pack.AppendBool(b, in.slot != nil))
	for _, part := range in.parts {
		e.End(pack.AppendBytes(e.Begin(), part.Bytes()))
	}
	if e.Refer != nil {
		for _, f := range in.files {
			e.Refer(f)
		}
	}
	if in.slot != nil {
		in.slot.Encode(e)
	}
}

// digest hashes the migration state.
func (x *move) digest(s grid.Slot) uint64 {
	h := xxhash.New()
	e := pack.NewEncoder(h)
	x.encode(e, s)
	_ = e.Flush() // writing to a hash cannot fail
	return h.Sum64()
}

// decodeMove reads a slot's number and migration state from a snapshot.
func decodeMove(d *pack.Decoder, to disks) (s grid.Slot, x *move, err error) {
	c := d.Next()
	more := c.Fields(moveFields)
	number := c.Uint()
	x = &move{epoch: c.Uint(), gone: c.Bool()}
	what := c.Uint()
	if err := c.End(more); err != nil {
		return 0, nil, err
	}
	if number >= grid.Slots || x.epoch == 0 {
		return 0, nil, fmt.Errorf("invalid migration of slot %d with epoch %d", number, x.epoch)
	}
	switch what {
	case directionOutgoing:
		x.out, err = decodeOutgoing(d)
	case directionIncoming:
		x.in, err = decodeIncoming(d, to)
	}
	return grid.Slot(number), x, err
}

func decodeOutgoing(d *pack.Decoder) (*outgoing, error) {
	c := d.Next()
	more := c.Fields(outgoingFields)
	o := &outgoing{first: c.Uint()}
	changes := c.Uint()
	overflowed := c.Bool()
	held := c.Bool()
	if err := c.End(more); err != nil {
		return nil, err
	}
	for range changes {
		c := d.Next()
		change := c.Raw()
		if c.Err() != nil {
			return nil, c.Err()
		}
		o.add(append([]byte(nil), change...))
	}
	o.overflowed = overflowed
	var err error
	if held {
		o.held, err = slot.Decode(d)
	}
	return o, err
}

func decodeIncoming(d *pack.Decoder, to disks) (*incoming, error) {
	c := d.Next()
	more := c.Fields(incomingFields)
	in := &incoming{disks: to, next: c.Uint(), sum: c.Uint(), whole: c.Bool()}
	var err error
	in.fences, err = grid.ReadFences(c)
	if err != nil {
		return nil, err
	}
	parts := c.Uint()
	built := c.Bool()
	if err := c.End(more); err != nil {
		return nil, err
	}
	if built {
		in.slot, err = slot.Decode(d)
		if err != nil {
			return nil, err
		}
	}
	in.start()
	for range parts {
		c := d.Next()
		part := append([]byte(nil), c.Bytes()...)
		if c.Err() == nil {
			in.feed(part)
		}
		if err := errors.Join(c.Err(), in.err); err != nil {
			in.close()
			return nil, err
		}
	}
	return in, nil
}
