package pack

import (
	"encoding/binary"
	"fmt"
	"io"

	"github.com/thronggrid/throng/grid/core/segment"
)

// ChunkBytesMax is the maximum size of a chunk, excluding its header. An Encoder ends a chunk once
// it reaches ChunkBytesGood, so a value of up to ValueBytesMax always fits.
const (
	ChunkBytesMax  = 1 << 20
	ChunkBytesGood = 32 << 10
	ValueBytesMax  = ChunkBytesMax - ChunkBytesGood
)

// headBytes is the size of a chunk's length prefix.
const headBytes = 4

// Encoder writes a stream of values in chunks:
//
//	+-------------+------------------+
//	| length u32  | msgpack values   |   … repeated
//	+-------------+------------------+
//
// Values never span chunks. Append each value to the result of Begin and pass that to End. After an
// error, later values are discarded and Flush returns the error.
type Encoder struct {
	// Refer, if set, lets the stream refer to segments instead of repeating their content. It must
	// be called with each such segment.
	Refer func(segment.File)

	w   io.Writer
	buf []byte // the current chunk, including its header
	err error

	flushAt  int           // the size at which a chunk ends
	sections SectionWriter // nil unless sections can be skipped
	extender Extender      // nil unless sections can be extended
}

// NewEncoder returns an encoder that writes to w.
func NewEncoder(w io.Writer) *Encoder {
	return &Encoder{w: w, buf: make([]byte, headBytes, 128), flushAt: ChunkBytesGood}
}

// Begin returns a buffer. Append the next value to it and pass the result to End.
func (e *Encoder) Begin() []byte { return e.buf }

// End completes a value that was appended to the result of Begin.
func (e *Encoder) End(b []byte) {
	if len(b) < e.flushAt && e.err == nil {
		e.buf = b
		return
	}
	e.endChunk(b)
}

// endChunk is the slow path of End, for a full chunk or after an error.
func (e *Encoder) endChunk(b []byte) {
	if n := len(b) - len(e.buf); n > ValueBytesMax && e.err == nil {
		e.err = fmt.Errorf("a value of %d bytes: at most %d", n, ValueBytesMax)
	}
	if e.err == nil {
		e.buf = b
		e.Flush()
	}
}

// Values writes values that are already encoded.
func (e *Encoder) Values(b []byte) {
	in := NewCursor(b)
	for len(in.Rest()) > 0 {
		e.End(append(e.Begin(), in.Raw()...))
	}
	e.Fail(in.Err())
}

// Fail stops the encoding, unless err is nil.
func (e *Encoder) Fail(err error) {
	if e.err == nil {
		e.err = err
	}
}

// Err returns the first error, so that a long encoding can stop early.
func (e *Encoder) Err() error { return e.err }

// Flush writes any buffered values and returns the first error.
func (e *Encoder) Flush() error {
	if e.err == nil && len(e.buf) > headBytes {
		binary.BigEndian.PutUint32(e.buf, uint32(len(e.buf)-headBytes))
		_, e.err = e.w.Write(e.buf)
		e.buf = e.buf[:headBytes]
	}
	return e.err
}
