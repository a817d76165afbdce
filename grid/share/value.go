package share

import (
	"bytes"
	"encoding/binary"
	"math"
	"strconv"

	"github.com/thronggrid/throng/grid/core/jsonscan"
	"github.com/thronggrid/throng/grid/pack"
)

// The kinds of operation in a patch. Those from opNull on, except opAdd, are also kinds of value.
const (
	opEnd byte = iota
	opCut
	opSeek
	opKey
	opNull
	opFalse
	opTrue
	opUnits
	opAdd
	opFloat
	opText
	opObject
	opArray

	kindBits = 4
)

// unitsMax keeps a number's units small enough that a client can recover them from a float64.
const unitsMax = 1 << 50

// A value is a kind, followed by the same bytes as in a patch. An object or array instead has the
// size of its members in four bytes, and then the members. Values are flat so that an unchanged
// branch costs one bytes.Equal, and the garbage collector nothing.
type value []byte

const headerBytes = 5 // of an object or array

// A member of an array has no key.
type member struct {
	key   []byte
	value value
}

func (v value) is(kind byte) bool { return len(v) > 0 && v[0] == kind }

func (v value) units() int64 {
	n, _ := binary.Varint(v[1:])
	return n
}

func appendText[T string | []byte](b []byte, text T) []byte {
	return append(binary.AppendUvarint(b, uint64(len(text))), text...)
}

func cutText(b []byte) (text, rest []byte) {
	size, n := binary.Uvarint(b)
	return b[n:][:size], b[n:][size:]
}

// seal writes the size of an object or array whose members are complete.
func (v value) seal() { binary.LittleEndian.PutUint32(v[1:], uint32(len(v)-headerBytes)) }

// members iterates over an object or array.
func (v value) members(yield func(member) bool) {
	for b := []byte(v[headerBytes:]); len(b) > 0; {
		var key []byte
		if v[0] == opObject {
			key, b = cutText(b)
		}
		size := 1
		switch b[0] {
		case opUnits:
			_, n := binary.Uvarint(b[1:])
			size += n
		case opFloat:
			size += 8
		case opText:
			_, rest := cutText(b[1:])
			size = len(b) - len(rest)
		case opObject, opArray:
			size = headerBytes + int(binary.LittleEndian.Uint32(b[1:]))
		}
		if !yield(member{key, b[:size]}) {
			return
		}
		b = b[size:]
	}
}

// duplicate returns a key that an object has twice.
func (v value) duplicate() (key []byte, found bool) {
	seen := make(map[string]bool)
	for m := range v.members {
		if seen[pack.View(m.key)] {
			return m.key, true
		}
		seen[pack.View(m.key)] = true
	}
	return nil, false
}

// appendJSON appends v, whose numbers have the given units in 1.
func (v value) appendJSON(b []byte, scale float64) []byte {
	switch v[0] {
	case opNull:
		return append(b, "null"...)
	case opFalse, opTrue:
		return strconv.AppendBool(b, v[0] == opTrue)
	case opUnits:
		return strconv.AppendFloat(b, float64(v.units())/scale, 'f', -1, 64)
	case opFloat:
		x, format := math.Float64frombits(binary.LittleEndian.Uint64(v[1:])), byte('f')
		if size := math.Abs(x); size < 1e-6 || size >= 1e21 {
			format = 'e'
		}
		return strconv.AppendFloat(b, x, format, -1, 64)
	case opText:
		text, _ := cutText(v[1:])
		return jsonscan.AppendMarshaled(b, pack.View(text))
	case opObject:
		b = append(b, '{')
		for m := range v.members {
			b = m.value.appendJSON(appendJSONKey(b, m.key), scale)
		}
		return append(b, '}')
	}
	b = append(b, '[')
	for m := range v.members {
		b = append(m.value.appendJSON(b, scale), ',')
	}
	return append(bytes.TrimSuffix(b, []byte(",")), ']')
}

// appendJSONKey starts a member of the JSON object that b has opened.
func appendJSONKey(b, key []byte) []byte {
	if b[len(b)-1] != '{' {
		b = append(b, ',')
	}
	return append(jsonscan.AppendMarshaled(b, pack.View(key)), ':')
}
