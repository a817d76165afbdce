package event

import (
	"encoding/hex"
	"strconv"
)

const (
	// source is the CloudEvents source. CloudEvents requires ids to be unique per source. Event ids
	// are unique across the cluster, so all nodes can share one source.
	source = "/throng"
	noSlot = -1
	// keptBytes is the size of the largest buffer that a batch reuses.
	keptBytes = 1 << 20
)

// Batch collects the events of one log entry or one record transaction.
type Batch struct {
	stream *Stream
	lines  []byte
	micros int64
	slot   int
	number uint64 // makes event ids unique if the batch has no slot; 0 until needed
	added  int    // number of events added for the current slot and timestamp
}

// At sets the slot and logical time of the command whose events follow, and returns b. No two
// commands have the same slot and time, so event ids are built from these values.
func (b *Batch) At(slot int, stamp int64) *Batch {
	if b != nil && (b.slot != slot || b.micros != stamp) {
		b.slot, b.micros, b.added = slot, stamp, 0
	}
	return b
}

// Wants reports whether events of type t are enabled. Check it before computing expensive values.
func (b *Batch) Wants(t *Type) bool { return b != nil && b.stream.wanted[t] }

// Add adds an event with one value per field of t. An event cannot be removed, so call Add only
// when the change has succeeded or can fail only by aborting its transaction. Add does not retain
// the values.
func (b *Batch) Add(t *Type, values ...Value) {
	if b.Wants(t) {
		b.finish(b.appendID(b.begin()), t, values)
	}
}

// AddAs adds an event with an explicit id, so that receivers can recognise duplicates.
func (b *Batch) AddAs(id [16]byte, t *Type, values ...Value) {
	if b.Wants(t) {
		b.finish(hex.AppendEncode(b.begin(), id[:]), t, values)
	}
}

// Flush passes the events to the stream's consumer (Options.Take) and empties the batch.
func (b *Batch) Flush() {
	if b == nil || len(b.lines) == 0 {
		return
	}
	b.stream.options.Take(b.lines)
	if b.lines = b.lines[:0]; cap(b.lines) > keptBytes {
		b.lines = nil
	}
}

func (b *Batch) begin() []byte { return append(b.lines, `{"specversion":"1.0","id":"`...) }

// appendID appends the id of the next event.
func (b *Batch) appendID(out []byte) []byte {
	if b.slot == noSlot {
		if b.number == 0 {
			b.number = b.stream.count.Add(1)
		}
		out = strconv.AppendUint(append(append(out, b.stream.start...), '-'), b.number, 10)
	} else {
		out = append(strconv.AppendInt(out, b.micros, 10), '-')
		out = strconv.AppendInt(out, int64(b.slot), 10)
	}
	b.added++
	return strconv.AppendInt(append(out, '-'), int64(b.added), 10)
}

// finish appends the fields that follow the event's id, and adds the completed line to the batch.
func (b *Batch) finish(out []byte, t *Type, values []Value) {
	out = append(append(out, `","source":"`+source+`","type":"`...), t.Name...)
	out = appendTime(append(out, `","time":`...), b.micros)
	switch first := &values[0]; first.sort {
	case aText:
		out = appendSubject(out, first.text)
	case anID:
		out = first.append(append(out, subjectKey...))
	}
	out = append(out, dataKey...)
	for i := range values {
		out = append(append(append(out, '"'), t.Fields[i]...), '"', ':')
		out = append(values[i].append(out), ',')
	}
	b.lines = append(out[:len(out)-1], '}', '}', '\n')
}
