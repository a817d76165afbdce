package share

import (
	"bytes"
	"encoding/binary"
	"slices"

	"github.com/thronggrid/throng/grid/pack"
)

// differ writes patches, in time linear in the size of the values.
type differ struct {
	out   []byte
	stack []member // the members of the open objects and arrays
	// parts has the patch of each pair of old and new parts that this tick has compared. Many views
	// usually share a part.
	parts map[[2]*byte][]byte
}

func (d *differ) op(kept int, kind byte) {
	d.out = binary.AppendUvarint(d.out, uint64(kept)<<kindBits|uint64(kind))
}

// kindOf returns the operation that turns old, which may be nil, into now.
func kindOf(old, now value) byte {
	if old.is(opUnits) && now.is(opUnits) {
		return opAdd
	}
	return now[0]
}

// value writes an operation if the values differ, and reports whether they do.
func (d *differ) value(kept int, old, now value) bool {
	if bytes.Equal(old, now) {
		return false
	}
	kind := kindOf(old, now)
	switch d.op(kept, kind); kind {
	case opAdd:
		d.out = binary.AppendVarint(d.out, now.units()-old.units())
	case opObject, opArray:
		start := len(d.stack)
		if old.is(kind) {
			d.stack = slices.AppendSeq(d.stack, old.members)
		}
		middle := len(d.stack)
		d.stack = slices.AppendSeq(d.stack, now.members)
		d.members(kind, d.stack[start:middle], d.stack[middle:], (*differ).value)
		d.stack = d.stack[:start]
	default:
		d.out = append(d.out, now[1:]...)
	}
	return true
}

// part is like value, but compares each pair only once.
func (d *differ) part(kept int, old, now value) bool {
	pair := [2]*byte{nil, &now[0]}
	if old != nil {
		pair[0] = &old[0]
	}
	patch, known := d.parts[pair]
	if !known {
		start := len(d.out)
		d.value(0, old, now)
		patch, d.out = bytes.Clone(d.out[start:]), d.out[:start]
		d.parts[pair] = patch
	}
	if len(patch) > 0 {
		d.op(kept, patch[0])
		d.out = append(d.out, patch[1:]...)
	}
	return len(patch) > 0
}

// members writes the operations that turn one object's or array's members into another's.
func (d *differ) members(
	kind byte, old, now []member, compare func(d *differ, kept int, old, now value) bool,
) {
	var index map[string]int // built only if the keys have changed
	at, kept := 0, 0
	for _, m := range now {
		found := at < len(old) && bytes.Equal(old[at].key, m.key)
		if !found && kind == opObject {
			if index == nil && len(old) > 0 {
				index = positions(old)
			}
			var position int
			if position, found = index[pack.View(m.key)]; found {
				d.op(kept, opSeek)
				d.out, at = binary.AppendUvarint(d.out, uint64(position)), position
			} else {
				d.op(kept, opKey)
				d.out = appendText(d.out, m.key)
			}
			kept = 0
		}
		var before value
		if found {
			before, at = old[at].value, at+1
		}
		if compare(d, kept, before, m.value) {
			kept = 0
		} else {
			kept++
		}
	}
	if at == len(old) {
		d.op(0, opEnd)
	} else {
		d.op(kept, opCut)
	}
}

func positions(all []member) map[string]int {
	index := make(map[string]int, len(all))
	for i, m := range all {
		index[pack.View(m.key)] = i
	}
	return index
}
