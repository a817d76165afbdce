package slot

import (
	"bytes"
	"fmt"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/internal/features"
	"github.com/thronggrid/throng/grid/pack"
)

// format is the version of the snapshot encoding, including the features' states.
const (
	format     = 3
	headFields = 6
)

// Encode writes a snapshot of the slot's whole state.
func (s *Slot) Encode(e *pack.Encoder) {
	later, counts := s.later(), s.optionalCounts()
	fields := headFields
	if len(later) > 0 || len(counts) > 0 {
		fields += 1 + len(counts)
	}
	b := pack.AppendArray(e.Begin(), fields)
	b = pack.AppendUint(b, format)
	b = pack.AppendInt(b, s.stamp)
	b = pack.AppendUint(b, uint64(s.requests.live))
	b = pack.AppendUint(b, s.outbox.last)
	b = pack.AppendUint(b, uint64(s.outbox.count))
	b = pack.AppendUint(b, uint64(s.outbox.applied.Len()))
	if fields > headFields {
		b = pack.AppendBytes(b, later)
	}
	for _, n := range counts {
		b = pack.AppendUint(b, uint64(n))
	}
	e.End(b)
	s.encodeFeatures(e)
	s.outbox.encode(e)
	s.requests.encode(e)
	s.lasting.encode(e)
	s.steps.encode(e)
}

// optionalCounts returns the sizes of the request tables that end a snapshot's head. It omits
// trailing zeros, so that a slot without them has the encoding of earlier releases.
func (s *Slot) optionalCounts() []int {
	counts := []int{len(s.requests.evicted.buckets),
		s.lasting.live, len(s.lasting.evicted.buckets), s.steps.live, len(s.steps.evicted.buckets)}
	for len(counts) > 0 && counts[len(counts)-1] == 0 {
		counts = counts[:len(counts)-1]
	}
	return counts
}

// Decode reads one slot written by Encode and leaves any following data unread.
func Decode(d *pack.Decoder) (*Slot, error) {
	in := d.Next()
	more := in.Fields(headFields)
	version := in.Uint()
	s := New()
	s.stamp = in.Int()
	rows := in.Uint()
	s.outbox.last = in.Uint()
	s.outbox.now = s.stamp
	messages, applied := in.Uint(), in.Uint()
	var later []byte
	if more > 0 {
		later = bytes.Clone(in.Bytes())
		more--
	}
	var buckets, lastingRows, lastingBuckets, stepRows, stepBuckets uint64
	for _, count := range []*uint64{
		&buckets, &lastingRows, &lastingBuckets, &stepRows, &stepBuckets,
	} {
		if more > 0 {
			*count = in.Uint()
			more--
		}
	}
	if err := in.End(more); err != nil {
		return nil, fmt.Errorf("decode a slot's head: %w", err)
	}
	if version != format {
		return nil, fmt.Errorf("decode a slot: format %d, this program reads %d", version, format)
	}
	if err := s.states.decode(d, later); err != nil {
		return nil, fmt.Errorf("decode a slot: %w", err)
	}
	if err := s.outbox.decode(d, messages, applied); err != nil {
		return nil, fmt.Errorf("decode an outbox: %w", err)
	}
	if err := s.requests.decode(d, rows, buckets); err != nil {
		return nil, fmt.Errorf("decode request ids: %w", err)
	}
	if err := s.lasting.decode(d, lastingRows, lastingBuckets); err != nil {
		return nil, fmt.Errorf("decode lasting request ids: %w", err)
	}
	if err := s.steps.decode(d, stepRows, stepBuckets); err != nil {
		return nil, fmt.Errorf("decode the request ids of steps: %w", err)
	}
	return s, nil
}

// Every snapshot contains the first featuresAlways entries of features.All. Any other feature is
// encoded, and listed in the header, only if it has state. This keeps old snapshots readable, and
// unused features take no space.
const featuresAlways = 4

// later lists the optional features (all but the first featuresAlways) that have state in this
// slot. Each feature is identified by the high byte of its Kinds.
func (s states) later() (ranges []byte) {
	for i, f := range s {
		if i >= featuresAlways && f != nil {
			ranges = append(ranges, byte(features.All[i].Kinds>>8))
		}
	}
	return ranges
}

func (s *Slot) encodeFeatures(e *pack.Encoder) {
	for i := range features.All {
		if i < featuresAlways || s.states != nil && s.states[i] != nil {
			s.encodeFeature(e, i)
		}
	}
}

// decode reads the feature states from a snapshot. The second argument lists the optional features
// that the snapshot contains.
func (s *states) decode(d *pack.Decoder, later []byte) (err error) {
	*s = make(states, len(features.All))
	for i := range featuresAlways {
		if (*s)[i], err = features.All[i].State.Decode(d); err != nil {
			return err
		}
	}
	for _, high := range later {
		i := int(places[high]) - 1
		if i < featuresAlways || (*s)[i] != nil {
			return fmt.Errorf("unknown or duplicate feature with kinds %#02x00", high)
		}
		if (*s)[i], err = features.All[i].State.Decode(d); err != nil {
			return err
		}
	}
	return nil
}

// encode writes the queued messages, sorted by destination and number. It then writes the highest
// message number applied from each source slot.
func (b *outbox) encode(e *pack.Encoder) {
	b.queues.Scan(func(to uint16, q *queue) bool {
		for i := range q.messages {
			v := pack.AppendUint(pack.AppendArray(e.Begin(), 4), uint64(to))
			e.End(q.messages[i].append(v))
		}
		return e.Err() == nil
	})
	b.applied.Scan(func(source, number uint64) bool {
		v := pack.AppendUint(pack.AppendArray(e.Begin(), 2), source)
		e.End(pack.AppendUint(v, number))
		return e.Err() == nil
	})
}

// decode reads the output of outbox.encode, given the number of queued messages and the number of
// source slots.
func (b *outbox) decode(d *pack.Decoder, messages, applied uint64) error {
	if applied > anySource+1 {
		return fmt.Errorf("%d sources, there are %d slots", applied, grid.Slots)
	}
	for i := range messages {
		if err := b.decodeMessage(d.Next()); err != nil {
			return fmt.Errorf("outbox message %d of %d: %w", i+1, messages, err)
		}
	}
	for i := range applied {
		if err := b.decodeApplied(d.Next()); err != nil {
			return fmt.Errorf("source %d of %d: %w", i+1, applied, err)
		}
	}
	return nil
}

func (b *outbox) decodeMessage(in *pack.Cursor) error {
	more := in.Fields(4)
	to := in.Uint()
	var d message
	d.decode(in)
	d.body, d.sent = bytes.Clone(d.body), seconds(b.now)
	if err := in.End(more); err != nil {
		return err
	}
	if to >= grid.Slots || d.number == 0 || d.number > b.last {
		return fmt.Errorf("number %d of %d for slot %d", d.number, b.last, to)
	}
	q, last := b.writable(grid.Slot(to)), uint64(0)
	if len(q.messages) > 0 {
		last = q.messages[len(q.messages)-1].number
	}
	if top, _, _ := b.queues.Max(); d.number <= last || uint64(top) > to {
		return fmt.Errorf("number %d for slot %d is out of order", d.number, to)
	}
	b.add(grid.Slot(to), d)
	return nil
}

func (b *outbox) decodeApplied(in *pack.Cursor) error {
	more := in.Fields(2)
	source, number := in.Uint(), in.Uint()
	if err := in.End(more); err != nil {
		return err
	}
	if top, _, some := b.applied.Max(); source > anySource || some && top >= source {
		return fmt.Errorf("slot %d, applied up to %d, is out of order", source, number)
	}
	b.applied.Set(source, number)
	return nil
}
