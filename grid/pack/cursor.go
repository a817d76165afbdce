package pack

import (
	"encoding/binary"
	"fmt"
	"unsafe"
)

// DepthMax is the deepest nesting of non-empty arrays and maps that Skip accepts.
const DepthMax = 32

// Error describes a decoding failure and its position.
type Error struct {
	At   int    // offset in bytes of the value
	Want string // what the decoder expected
	Got  string // what the input contained instead
}

func (e *Error) Error() string {
	return fmt.Sprintf("byte %d: want %s, got %s", e.At, e.Want, e.Got)
}

// Cursor reads msgpack values sequentially from a byte slice that it does not own. The zero Cursor
// has empty input.
type Cursor struct {
	buf []byte
	off int
	err error
}

// NewCursor returns a cursor at the start of b.
func NewCursor(b []byte) Cursor { return Cursor{buf: b} }

// Err returns the first error, or nil. It is an *Error, or an I/O error if the cursor came from a
// Decoder.
func (c *Cursor) Err() error { return c.err }

// Offset returns the number of bytes consumed. After an error it returns the length of the input.
func (c *Cursor) Offset() int { return c.off }

// Rest returns the unread bytes without copying them.
func (c *Cursor) Rest() []byte { return c.buf[c.off:] }

// Done returns nil when all bytes were consumed without an error.
func (c *Cursor) Done() error {
	if c.err == nil && c.off != len(c.buf) {
		c.fail(c.off, "the end", fmt.Sprintf("%d more bytes", len(c.buf)-c.off))
	}
	return c.err
}

func (c *Cursor) fail(at int, want, got string) {
	if c.err == nil {
		c.err = &Error{At: at, Want: want, Got: got}
		c.off = len(c.buf) // discard the remaining input, so that loops over Rest end
	}
}

// mismatch records that the value at the given offset has an unexpected type.
func (c *Cursor) mismatch(at int, want string) {
	if at >= len(c.buf) {
		c.fail(at, want, "the end")
		return
	}
	c.fail(at, want, formatName(c.buf[at]))
}

// head consumes a format byte. It returns false at the end of the input or after an error.
func (c *Cursor) head(want string) (byte, bool) {
	at := c.off
	if at >= len(c.buf) { // also true after an error, which moves the offset to the end
		c.mismatch(at, want)
		return 0, false
	}
	c.off++
	return c.buf[at], true
}

// number consumes a big-endian integer of n (1, 2, 4 or 8) bytes. The other arguments are used only
// in error messages.
func (c *Cursor) number(at, n int, want string) uint64 {
	b := c.buf[c.off:]
	if len(b) < n {
		c.fail(at, want, fmt.Sprintf("%d of %d bytes", len(b), n))
		return 0
	}
	c.off += n
	switch n {
	case 1:
		return uint64(b[0])
	case 2:
		return uint64(binary.BigEndian.Uint16(b))
	case 4:
		return uint64(binary.BigEndian.Uint32(b))
	}
	return binary.BigEndian.Uint64(b)
}

// view consumes and returns n bytes. It limits their capacity so that append cannot overwrite the
// input.
func (c *Cursor) view(at int, n uint64, want string) []byte {
	if c.err != nil {
		return nil
	}
	if left := uint64(len(c.buf) - c.off); n > left {
		c.fail(at, want, fmt.Sprintf("a length of %d with %d bytes left", n, left))
		return nil
	}
	from := c.off
	c.off += int(n)
	return c.buf[from:c.off:c.off]
}

// short skips a value's header, which is head bytes long, and returns the next n bytes. The caller
// must have checked that the input is long enough. This fast path saves three function calls for
// most values.
func (c *Cursor) short(head, n int) []byte {
	c.off += head + n
	return c.buf[c.off-n : c.off : c.off]
}

// sizes maps a format byte to the value's encoded size, or to 0 if the size is variable.
var sizes = func() (of [256]uint8) {
	for f := range of {
		if f < fixMap || f >= fixNegative {
			of[f] = 1
		} else if f&0xe0 == fixStr {
			of[f] = uint8(1 + f&0x1f)
		}
	}
	for i := range 4 {
		of[codeUint8+i], of[codeInt8+i] = 1+1<<i, 1+1<<i
	}
	for i := range 5 {
		of[codeFixExt1+i] = 2 + 1<<i // format byte, type byte and 1, 2, 4, 8 or 16 data bytes
	}
	of[codeNil], of[codeFalse], of[codeTrue], of[codeFloat32], of[codeFloat64] = 1, 1, 1, 5, 9
	return of
}()

// Int consumes an integer that fits in an int64, in any msgpack form.
func (c *Cursor) Int() (v int64) {
	b := c.buf[c.off:]
	if len(b) == 0 || len(b) < int(sizes[b[0]]) {
		return c.noInt()
	}
	switch f := b[0]; f {
	case codeUint8:
		v = int64(b[1])
	case codeUint16:
		v = int64(binary.BigEndian.Uint16(b[1:]))
	case codeUint32:
		v = int64(binary.BigEndian.Uint32(b[1:]))
	case codeInt8:
		v = int64(int8(b[1]))
	case codeInt16:
		v = int64(int16(binary.BigEndian.Uint16(b[1:])))
	case codeInt32:
		v = int64(int32(binary.BigEndian.Uint32(b[1:])))
	case codeUint64, codeInt64:
		if v = int64(binary.BigEndian.Uint64(b[1:])); v < 0 && f == codeUint64 {
			return c.noInt()
		}
	default:
		if f >= fixMap && f < fixNegative {
			return c.noInt()
		}
		v = int64(int8(f))
	}
	c.off += int(sizes[b[0]])
	return v
}

// noInt records why the next value is not a valid int64, and returns 0.
func (c *Cursor) noInt() int64 {
	const want = "a whole number"
	at := c.off
	if f, _ := c.head(want); f < codeUint8 || f > codeInt64 {
		c.mismatch(at, want)
		return 0
	}
	c.number(at, int(sizes[c.buf[at]])-1, want)
	// If the number was truncated, c.number has already recorded that error, and this call does not
	// replace it.
	c.fail(at, "a number of at most 63 bits", "a larger one")
	return 0
}

// Uint consumes a non-negative integer in any msgpack form.
func (c *Cursor) Uint() uint64 {
	const want = "a number that is not negative"
	at := c.off
	if at < len(c.buf) {
		switch f := c.buf[at]; {
		case f < fixMap:
			c.off++
			return uint64(f)
		case f == codeUint64:
			c.off++
			return c.number(at, 8, want)
		}
	}
	v := c.Int()
	if v < 0 {
		c.fail(at, want, "a negative one")
		return 0
	}
	return uint64(v)
}

// Bool consumes a boolean.
func (c *Cursor) Bool() bool {
	const want = "true or false"
	at := c.off
	f, ok := c.head(want)
	if !ok {
		return false
	}
	if f != codeTrue && f != codeFalse {
		c.mismatch(at, want)
	}
	return f == codeTrue
}

// Nil consumes the next value if it is nil, and reports whether it did.
func (c *Cursor) Nil() bool {
	if c.err != nil || c.off >= len(c.buf) || c.buf[c.off] != codeNil {
		return false
	}
	c.off++
	return true
}

// IsArray reports whether the next value is an array, without consuming it.
func (c *Cursor) IsArray() bool {
	return c.err == nil && c.off < len(c.buf) && isArray(c.buf[c.off])
}

func isArray(head byte) bool {
	return head&0xf0 == fixArray || head == codeArray16 || head == codeArray32
}

// String consumes a string. The result aliases the input and may not be valid UTF-8.
func (c *Cursor) String() []byte {
	if b := c.buf[c.off:]; len(b) > 0 && b[0]&0xe0 == fixStr && len(b) > int(b[0]&0x1f) {
		return c.short(1, int(b[0]&0x1f))
	}
	const want = "a string"
	at := c.off
	f, ok := c.head(want)
	if !ok {
		return nil
	}
	if f&0xe0 == fixStr {
		return c.view(at, uint64(f&0x1f), want)
	}
	switch f {
	case codeStr8:
		return c.view(at, c.number(at, 1, want), want)
	case codeStr16:
		return c.view(at, c.number(at, 2, want), want)
	case codeStr32:
		return c.view(at, c.number(at, 4, want), want)
	}
	c.mismatch(at, want)
	return nil
}

// View converts b to a string without copying, so modifying b modifies the string.
func View(b []byte) string { return unsafe.String(unsafe.SliceData(b), len(b)) }

// Bytes consumes a byte field (bin). The result aliases the input.
func (c *Cursor) Bytes() []byte {
	if b := c.buf[c.off:]; len(b) > 1 && b[0] == codeBin8 && len(b) > 1+int(b[1]) {
		return c.short(2, int(b[1]))
	}
	const want = "bytes"
	at := c.off
	f, ok := c.head(want)
	if !ok {
		return nil
	}
	switch f {
	case codeBin8:
		return c.view(at, c.number(at, 1, want), want)
	case codeBin16:
		return c.view(at, c.number(at, 2, want), want)
	case codeBin32:
		return c.view(at, c.number(at, 4, want), want)
	}
	c.mismatch(at, want)
	return nil
}

// Array consumes an array header and returns the number of elements. It fails if that number
// exceeds the number of remaining bytes.
func (c *Cursor) Array() int {
	if b := c.buf[c.off:]; len(b) > 0 && b[0]&0xf0 == fixArray && len(b) > int(b[0]&0x0f) {
		c.off++
		return int(b[0] & 0x0f)
	}
	return c.nested(fixArray, codeArray16, 1, "an array")
}

// Fields consumes an array header and checks that the array has at least the given number of
// elements. It returns the number of extra elements, which later releases may add. Pass that number
// to End to skip them.
func (c *Cursor) Fields(want int) (more int) {
	at := c.off
	n := c.Array()
	if c.err == nil && n < want {
		c.fail(at, fmt.Sprintf("an array of at least %d elements", want),
			fmt.Sprintf("one of %d", n))
	}
	if c.err != nil {
		return 0
	}
	return n - want
}

// End skips the given number of remaining array elements and returns Err.
func (c *Cursor) End(more int) error {
	for range more {
		c.Skip()
	}
	return c.err
}

// Map consumes a map header and returns the number of pairs. It fails unless at least two bytes per
// pair remain.
func (c *Cursor) Map() int { return c.nested(fixMap, codeMap16, 2, "a map") }

// nested consumes an array or map header and returns the element count. The parameters fix and
// code16 are the msgpack format bytes for a 4-bit and a 16-bit count, and code16+1 is the byte for
// a 32-bit count. The size parameter is the minimum encoded size of an element.
func (c *Cursor) nested(fix, code16 byte, size uint64, want string) int {
	at := c.off
	f, ok := c.head(want)
	if !ok {
		return 0
	}
	var n uint64
	switch {
	case f&0xf0 == fix:
		n = uint64(f & 0x0f)
	case f == code16:
		n = c.number(at, 2, want)
	case f == code16+1:
		n = c.number(at, 4, want)
	default:
		c.mismatch(at, want)
	}
	return c.count(at, n, size, want)
}

// count checks that the remaining input can hold n elements of the given minimum size.
func (c *Cursor) count(at int, n, size uint64, want string) int {
	if c.err != nil {
		return 0
	}
	if left := uint64(len(c.buf) - c.off); n*size > left {
		c.fail(at, want, fmt.Sprintf("one of %d elements with %d bytes left", n, left))
		return 0
	}
	return int(n)
}

// Raw consumes one value of any kind and returns its encoded bytes, which alias the input.
func (c *Cursor) Raw() []byte {
	from := c.off
	c.Skip()
	if c.err != nil {
		return nil
	}
	return c.buf[from:c.off:c.off]
}

// Skip consumes one value of any kind, and all that is nested in it.
func (c *Cursor) Skip() {
	const want = "a value"
	for n := c.scalar(want); n > 0 && c.err == nil; n-- {
		if inner := c.scalar(want); inner > 0 {
			c.skipNested(n-1, inner)
			return
		}
	}
}

// skipNested finishes skipping a value that contains a nested array or map. The outer argument is
// the number of elements left in the enclosing value, and inner is the number in the nested one.
func (c *Cursor) skipNested(outer, inner int) {
	const want = "a value"
	var left [DepthMax + 1]int // elements left to skip at each depth
	depth := 2
	left[1], left[2] = outer, inner
	for {
		for left[depth] == 0 {
			if depth == 0 {
				return
			}
			depth--
		}
		left[depth]--
		at := c.off
		n := c.scalar(want)
		if c.err != nil {
			return
		}
		if n == 0 {
			continue
		}
		if depth == DepthMax {
			c.fail(at, fmt.Sprintf("at most %d levels of nesting", DepthMax), "more")
			return
		}
		depth++
		left[depth] = n
	}
}

// scalar consumes a scalar value, or only the header of an array or map. It returns the number of
// nested values that follow.
func (c *Cursor) scalar(want string) int {
	if c.err != nil || c.off >= len(c.buf) {
		c.mismatch(c.off, want)
		return 0
	}
	at, f := c.off, c.buf[c.off]
	switch size := int(sizes[f]); {
	case size > 0 && size <= len(c.buf)-at:
		c.off += size
		return 0
	case f >= codeBin8 && f <= codeBin32:
		c.Bytes()
		return 0
	case f&0xf0 == fixMap || f == codeMap16 || f == codeMap32:
		return 2 * c.Map()
	case isArray(f):
		return c.Array()
	case f&0xe0 == fixStr || f == codeStr8 || f == codeStr16 || f == codeStr32:
		c.String()
		return 0
	}
	c.off++
	switch f {
	case codeExt8:
		c.view(at, 1+c.number(at, 1, want), want)
	case codeExt16:
		c.view(at, 1+c.number(at, 2, want), want)
	case codeExt32:
		c.view(at, 1+c.number(at, 4, want), want)
	case codeNever:
		c.mismatch(at, want)
	default:
		c.view(at, uint64(sizes[f])-1, want) // the value is truncated, so this records an error
	}
	return 0
}
