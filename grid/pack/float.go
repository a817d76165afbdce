package pack

import (
	"encoding/binary"
	"math"
)

// Only games' own values have floats. The protocol and the stored formats have none.

// AppendFloat appends a float64.
func AppendFloat(b []byte, x float64) []byte {
	return binary.BigEndian.AppendUint64(append(b, codeFloat64), math.Float64bits(x))
}

// Float reads a float, and returns its size in bits, which is 32 or 64.
func (c *Cursor) Float() (x float64, bits int) {
	const want = "a float"
	at := c.off
	f, ok := c.head(want)
	switch {
	case !ok:
	case f == codeFloat32:
		return float64(math.Float32frombits(uint32(c.number(at, 4, want)))), 32
	case f == codeFloat64:
		return math.Float64frombits(c.number(at, 8, want)), 64
	default:
		c.mismatch(at, want)
	}
	return 0, 64
}
