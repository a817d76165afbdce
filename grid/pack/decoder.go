package pack

import (
	"encoding/binary"
	"errors"
	"fmt"
	"io"

	"github.com/thronggrid/throng/grid/core/segment"
	"github.com/thronggrid/throng/grid/core/swap"
)

// Decoder reads the chunked stream that an Encoder wrote.
type Decoder struct {
	// Segments, if set, receives the finished parts of a decoded state, and has the segments that
	// the stream refers to.
	Segments segment.Store
	// Swap, if set, receives the data of a decoded state that exceeds its memory limits.
	Swap swap.Disk

	r    io.Reader
	head [headBytes]byte
	buf  []byte
	in   Cursor // reads the current chunk
}

// NewDecoder returns a decoder that reads from r, which should be buffered.
func NewDecoder(r io.Reader) *Decoder { return &Decoder{r: r} }

// Next returns a cursor at the next value. Read the whole value before calling Next again, which
// invalidates the slices read from it. Decoding and I/O errors are sticky across calls. At the end
// of the stream the cursor's error is io.ErrUnexpectedEOF.
func (d *Decoder) Next() *Cursor {
	if d.in.off == len(d.in.buf) {
		d.nextChunk()
	}
	return &d.in
}

func (d *Decoder) nextChunk() {
	if d.in.err != nil {
		return
	}
	b, err := d.chunk()
	if errors.Is(err, io.EOF) {
		err = io.ErrUnexpectedEOF
	}
	if err != nil {
		b = nil // a failed cursor must have no input left
	}
	d.in = Cursor{buf: b, err: err}
}

// Done returns an error unless the whole stream was read successfully.
func (d *Decoder) Done() error {
	if d.in.Done() != nil {
		return d.in.err
	}
	switch b, err := d.chunk(); {
	case err == nil:
		d.in.err = fmt.Errorf("a chunk of %d bytes behind the last value", len(b))
	case !errors.Is(err, io.EOF):
		d.in.err = err
	}
	return d.in.err
}

// chunk reads one chunk, or returns io.EOF at the end of the stream.
func (d *Decoder) chunk() ([]byte, error) {
	if _, err := io.ReadFull(d.r, d.head[:]); err != nil {
		return nil, err
	}
	n := binary.BigEndian.Uint32(d.head[:])
	if n == 0 || n > ChunkBytesMax {
		return nil, fmt.Errorf("a chunk of %d bytes: it has 1 to %d", n, ChunkBytesMax)
	}
	if uint32(cap(d.buf)) < n {
		d.buf = make([]byte, n)
	}
	b := d.buf[:n]
	if _, err := io.ReadFull(d.r, b); err != nil {
		if errors.Is(err, io.EOF) {
			err = io.ErrUnexpectedEOF
		}
		return nil, err
	}
	return b, nil
}
