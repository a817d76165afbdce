package chat

import (
	"bytes"
	"fmt"

	"github.com/thronggrid/throng/grid/pack"
)

// Encode writes a snapshot of the state:
//
//	head     [channels], or after an eviction [channels, epoch, evicted, filter, absent]
//	channel  [key, last, messages in the tail, changes, messages wanted, messages done,
//	         changes wanted, changes done, oldest, amendments, keep, shrunk]; the last two
//	         are omitted if they have their defaults
//	message  the channel's amendments and then its tail, as stored
//
// Channels are sorted by key, and each is followed by its messages. Equal states produce equal
// bytes. Encoding a clone needs no lock. Encoding the original needs the same lock as a query.
func (c *Channels) Encode(e *pack.Encoder) {
	e.End(c.appendHead(e.Begin()))
	c.byKey.Scan(func(_ string, x *channel) bool {
		x.encode(e)
		return e.Err() == nil
	})
}

const evictionFields = 4 // optional snapshot header fields that describe evicted channels

func (c *Channels) appendHead(b []byte) []byte {
	v, channels := &c.evictions, uint64(c.byKey.Len())
	if v.epoch == 0 {
		return pack.AppendUint(pack.AppendArray(b, 1), channels)
	}
	b = pack.AppendUint(pack.AppendArray(b, 1+evictionFields), channels)
	b = pack.AppendInt(pack.AppendUint(b, v.epoch), v.count)
	return pack.AppendBytes(pack.AppendBytes(b, []byte(v.filter)), []byte(v.absent))
}

// decode reads and validates the eviction state in a snapshot's header.
func (e *evictions) decode(in *pack.Cursor) error {
	*e = evictions{in.Uint(), in.Int(), filter(in.Bytes()), string(in.Bytes())}
	if e.epoch == 0 || e.count < 0 || e.filter != "" && len(e.filter) != filterBytes {
		return fmt.Errorf("%d evicted channels in epoch %d, with a filter of %d bytes",
			e.count, e.epoch, len(e.filter))
	}
	return nil
}

const channelFields = 10 // required fields of an encoded channel

func (x *channel) encode(e *pack.Encoder) {
	n := channelFields
	if x.shrunk {
		n += 2
	} else if x.keep != TailBytes {
		n++
	}
	b := pack.AppendBytes(pack.AppendArray(e.Begin(), n), []byte(x.key))
	for _, v := range [...]uint64{
		x.last, uint64(x.tail.len()), x.changes, x.messages.wanted, x.messages.done,
		x.changed.wanted, x.changed.done, x.oldest, uint64(len(x.amended)),
	} {
		b = pack.AppendUint(b, v)
	}
	if n > channelFields {
		b = pack.AppendUint(b, uint64(x.keep))
	}
	if x.shrunk {
		b = pack.AppendBool(b, true)
	}
	e.End(b)
	for _, row := range x.amended {
		e.End(append(e.Begin(), row...))
	}
	for _, row := range x.tail.from(0) {
		e.End(append(e.Begin(), row...))
	}
}

// Decode restores a slot's channels from a snapshot that Encode wrote, and validates them. It does
// not read past the snapshot's end, and allocates memory only in proportion to the input read.
func Decode(d *pack.Decoder) (*Channels, error) {
	in := d.Next()
	more := in.Fields(1)
	c, count := New(), in.Uint()
	if more >= evictionFields {
		if err := c.evictions.decode(in); err != nil {
			return nil, fmt.Errorf("the head of channels: %w", err)
		}
		more -= evictionFields
	}
	if err := in.End(more); err != nil {
		return nil, fmt.Errorf("the head of channels: %w", err)
	}
	if count > ChannelsPerSlotMax {
		return nil, fmt.Errorf("%d channels: at most %d", count, ChannelsPerSlotMax)
	}
	for i := range count {
		x, err := c.decodeChannel(d)
		if err != nil {
			return nil, fmt.Errorf("channel %d of %d: %w", i+1, count, err)
		}
		if last, _, ok := c.byKey.Max(); ok && x.key <= last {
			return nil, fmt.Errorf("channel %q does not follow %q", x.key, last)
		}
		c.byKey.Set(x.key, x)
		c.updateIndexes(x)
	}
	return c, nil
}

// decodeChannel reads a channel with its messages, and counts their senders.
func (c *Channels) decodeChannel(d *pack.Decoder) (*channel, error) {
	in := d.Next()
	more := in.Fields(channelFields)
	x := &channel{gen: c.gen, tail: tail{gen: c.gen}, key: string(in.Bytes()), last: in.Uint()}
	count := in.Uint()
	x.changes = in.Uint()
	x.messages = progress{in.Uint(), in.Uint()}
	x.changed = progress{in.Uint(), in.Uint()}
	x.oldest = in.Uint()
	amended := in.Uint()
	if x.keep = TailBytes; more > 0 {
		x.keep, more = int(in.Uint()), more-1
	}
	if more > 0 {
		x.shrunk, more = in.Bool(), more-1
	}
	if err := in.End(more); err != nil {
		return nil, err
	}
	if err := checkKeep(x.keep); err != nil {
		return nil, fmt.Errorf("%q: %w", x.key, err)
	}
	if err := checkKey([]byte(x.key)); err != nil {
		return nil, err
	}
	if err := x.check(count); err != nil {
		return nil, fmt.Errorf("%q: %w", x.key, err)
	}
	if err := x.decodeAmendments(d, amended); err != nil {
		return nil, fmt.Errorf("%q: %w", x.key, err)
	}
	for i := range count {
		if err := x.decodeMessage(d.Next(), x.last-count+1+i); err != nil {
			return nil, fmt.Errorf("%q, message %d of %d: %w", x.key, i+1, count, err)
		}
		c.senders.add(x.tail.rows[len(x.tail.rows)-1], 1)
		x.tail.spill(x.gen, x.keep, d.Swap)
	}
	return x, nil
}

// check validates a channel's counters after reading them from a snapshot. The count argument is
// the number of the channel's messages in the snapshot.
func (x *channel) check(count uint64) error {
	first := x.last - count + 1
	switch {
	case count == 0 || x.last >= seqEnd || count > x.last:
		return fmt.Errorf("a tail of %d messages of %d", count, x.last)
	case max(x.messages.wanted, x.messages.done) > x.last ||
		x.messages.pending() && max(x.messages.done+1, first) > x.messages.wanted:
		return fmt.Errorf("the archive has %d of %d messages, and there are %d from %d on",
			x.messages.done, x.messages.wanted, x.last, first)
	case max(x.changed.wanted, x.changed.done) > x.changes || x.changes >= seqEnd:
		return fmt.Errorf("the archive has %d of %d changes, and there are %d",
			x.changed.done, x.changed.wanted, x.changes)
	case x.oldest > min(first, x.messages.done):
		return fmt.Errorf("the archive begins with message %d and has %d",
			x.oldest, x.messages.done)
	}
	return nil
}

// decodeAmendments reads the channel's pending edits of messages that exist only in the archive.
func (x *channel) decodeAmendments(d *pack.Decoder, count uint64) error {
	before, size := x.changed.done, 0
	seen := map[uint64]bool{}
	for range count {
		row, m, err := decodeRow(d.Next())
		if err != nil {
			return fmt.Errorf("an amendment: %w", err)
		}
		size += len(row)
		switch {
		case !m.isAmendment() || m.Seq < x.oldest || m.Seq > x.messages.done || seen[m.Seq]:
			return fmt.Errorf("message %d cannot be amended", m.Seq)
		case m.Revision <= before || m.Revision > x.changed.wanted:
			return fmt.Errorf("amendment %d does not follow change %d", m.Revision, before)
		case size > AmendmentsBytesMax:
			return fmt.Errorf("amendments of more than %d bytes", AmendmentsBytesMax)
		}
		before, seen[m.Seq] = m.Revision, true
		x.amended = append(x.amended, row)
	}
	return nil
}

// decodeMessage reads the channel's next message from a snapshot. The message must have number seq.
func (x *channel) decodeMessage(in *pack.Cursor, seq uint64) error {
	row, m, err := decodeRow(in)
	if err != nil {
		return err
	}
	switch {
	case m.Seq != seq || m.isAmendment():
		return fmt.Errorf("message %d of time %d: want %d", m.Seq, m.Time, seq)
	case m.Revision > x.changes:
		return fmt.Errorf("revision %d of %d changes", m.Revision, x.changes)
	case x.tail.bytes+len(row) > TailBytesMax:
		return fmt.Errorf("a tail of more than %d bytes", TailBytesMax)
	}
	x.used = max(x.used, m.Time, m.Changed)
	x.tail.push(x.gen, row)
	return nil
}

// decodeRow reads and validates a message. It also returns a copy of the encoded bytes.
func decodeRow(in *pack.Cursor) ([]byte, Message, error) {
	rest, from := in.Rest(), in.Offset()
	m, err := readMessage(in)
	if err != nil {
		return nil, m, err
	}
	if err := m.check(); err != nil {
		return nil, m, err
	}
	return bytes.Clone(rest[:in.Offset()-from]), m, nil
}
