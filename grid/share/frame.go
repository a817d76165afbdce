package share

import (
	"bytes"
	"encoding/binary"
	"fmt"
	"maps"
	"slices"
)

// encode writes a group's frame to h.differ.out, and reports whether it must be sent. The held
// parts belong to a viewer that is behind.
func (h *Hub) encode(g group, held []member) (needed bool) {
	d := &h.differ
	if g.before == heldView {
		d.stack = append(d.stack[:0], held...)
	} else {
		d.stack = h.previous.appendMembers(d.stack[:0], g.before)
	}
	middle := len(d.stack)
	d.stack = h.appendMembers(d.stack, g.view)
	old, parts := d.stack[:middle], d.stack[middle:]
	if g.op == OpJSON {
		return h.jsonFrame(g.base, old, parts) || g.base == noBase
	}
	// One frame a second reveals a lost last patch, and sets the client's clock.
	return h.binaryFrame(g.base, old, parts) || g.base == noBase || h.round.beats
}

func appendUints(b []byte, all ...int64) []byte {
	for _, n := range all {
		b = binary.AppendUvarint(b, uint64(n))
	}
	return b
}

func (h *Hub) binaryFrame(base int64, old, parts []member) (changed bool) {
	d, o, r := &h.differ, &h.options, &h.round
	d.out = appendUints(d.out[:0], int64(o.Epoch), r.tick, r.now)
	if base == noBase {
		d.out = appendUints(d.out, 0, int64(o.Rate), int64(max(o.Decimals, 0)))
	} else {
		d.out = appendUints(d.out, 1+r.tick-base)
	}
	start := len(d.out)
	d.members(opObject, old, parts, (*differ).part)
	return d.out[start] != opEnd
}

// appendPiece appends a message with the bytes from one offset of a binary frame to another. It
// looks like a whole frame with a rate of 0.
func (h *Hub) appendPiece(b []byte, tick int64, frame []byte, from, to int) []byte {
	b = appendUints(b, int64(h.options.Epoch), tick, h.round.now, 0, 0)
	b = appendUints(b, int64(from), int64(len(frame)))
	return append(b, frame[from:to]...)
}

func (h *Hub) jsonFrame(base int64, old, parts []member) (changed bool) {
	b := fmt.Appendf(h.differ.out[:0], `{"tick":%d,"time":%d,`, h.round.tick, h.round.now)
	if base != noBase {
		b = fmt.Appendf(b, `"base":%d,`, base)
	}
	b = append(b, `"parts":{`...)
	start := len(b)
	removed := positions(old)
	for _, m := range parts {
		i, found := removed[string(m.key)]
		delete(removed, string(m.key))
		if !found || !bytes.Equal(old[i].value, m.value) {
			b = append(appendJSONKey(b, m.key), h.textOf(m.value)...)
		}
	}
	for _, i := range slices.Sorted(maps.Values(removed)) {
		b = append(appendJSONKey(b, old[i].key), "null"...)
	}
	h.differ.out = append(b, "}}"...)
	return len(b) > start
}

// textOf returns a part as JSON. Many views usually share a part.
func (h *Hub) textOf(v value) []byte {
	if h.texts[&v[0]] == nil {
		h.texts[&v[0]] = v.appendJSON(nil, h.writer.scale)
	}
	return h.texts[&v[0]]
}
