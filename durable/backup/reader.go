package backup

import (
	"bufio"
	"bytes"
	"cmp"
	"encoding/binary"
	"errors"
	"fmt"
	"io"

	"github.com/thronggrid/throng/grid/pack"
)

// Reader reads a backup file one part at a time. Call Next to advance to a part, and then Read
// until io.EOF. After that, Part returns the part's size, row count and digest. Errors are sticky,
// and damage is reported as a *CorruptionError. A Reader is not safe for concurrent use.
type Reader struct {
	r    *bufio.Reader
	name string // file name, for errors
	made int64
	seed uint32

	number uint64 // number of the next block
	offset uint64 // offset of the next block
	kind   byte   // kind of the current block
	buf    []byte // buffer for the current block's payload
	rest   []byte // unread part of the payload
	parts  []Part
	open   bool // the current part has not been read to its end
	err    error
}

// transport keeps a broken connection from looking like the end of a truncated file.
type transport struct{ io.Reader }

func (t transport) Read(b []byte) (int, error) {
	n, err := t.Reader.Read(b)
	if err != io.EOF && (errors.Is(err, io.EOF) || errors.Is(err, io.ErrUnexpectedEOF)) {
		err = fmt.Errorf("the connection broke (%v); try again, and see the node's log", err)
	}
	return n, err
}

// NewReader reads the header of a backup. The name is used only in error messages.
func NewReader(r io.Reader, name string) (*Reader, error) {
	b := &Reader{r: bufio.NewReaderSize(transport{r}, BlockBytesMax), name: name}
	var head [headBytes]byte
	if err := b.fill(head[:]); err != nil {
		// The file is shorter than the header. Report it as truncated only if its first bytes match
		// the magic number. Otherwise it is not a backup.
		start := bytes.TrimRight(head[:len(magic)], "\x00")
		if !bytes.HasPrefix([]byte(magic), start) {
			return nil, &CorruptionError{name, wrongMagic}
		}
		return nil, err
	}
	var reason string
	if b.made, b.seed, reason = decodeHead(head[:]); reason != "" {
		return nil, &CorruptionError{name, reason}
	}
	if v := head[len(magic)]; v > version {
		return nil, fmt.Errorf("the backup %s was written by a newer version of throng "+
			"(format %d, this one reads %d): use that version", name, v, version)
	}
	return b, nil
}

// Made returns when the backup was started, in Unix µs.
func (r *Reader) Made() int64 { return r.made }

// Bytes returns the number of bytes read so far.
func (r *Reader) Bytes() uint64 { return r.offset }

// Part describes the part of the backup that is being read. Call Next first.
func (r *Reader) Part() Part { return r.parts[len(r.parts)-1] }

// Parts describes all parts of the backup that have been read so far.
func (r *Reader) Parts() []Part { return r.parts }

// fail records err if it is the first error, and returns the first error.
func (r *Reader) fail(err error) error {
	r.err = cmp.Or(r.err, err)
	return r.err
}

func (r *Reader) corrupt(format string, args ...any) error {
	return r.fail(&CorruptionError{r.name, fmt.Sprintf(format, args...)})
}

// fill reads exactly len(b) bytes.
func (r *Reader) fill(b []byte) error {
	n, err := io.ReadFull(r.r, b)
	switch {
	case errors.Is(err, io.EOF), errors.Is(err, io.ErrUnexpectedEOF):
		return r.corrupt("truncated at byte %d", r.offset+uint64(n))
	case err != nil:
		return r.fail(fmt.Errorf("read the backup %s: %w", r.name, err))
	}
	r.offset += uint64(len(b))
	return nil
}

// next reads the next block of the file and verifies its checksum.
func (r *Reader) next() error {
	if r.err != nil {
		return r.err
	}
	begin := r.offset
	var head [blockHeadBytes]byte
	if err := r.fill(head[:]); err != nil {
		return err
	}
	n := binary.LittleEndian.Uint32(head[1:])
	if n == 0 || n > BlockBytesMax {
		return r.corrupt("invalid length of the block at byte %d", begin)
	}
	if r.buf == nil {
		r.buf = make([]byte, BlockBytesMax)
	}
	payload := r.buf[:n]
	if err := r.fill(payload); err != nil {
		return err
	}
	if binary.LittleEndian.Uint32(head[5:]) != blockSum(r.seed, r.number, head[0], payload) {
		return r.corrupt("the checksum of the block at byte %d does not match", begin)
	}
	r.kind, r.rest = head[0], payload
	r.number++
	return nil
}

// value decodes the current block's payload, which is a msgpack array. The decode callback must
// read the array's first want fields, and any further fields are skipped.
func (r *Reader) value(want int, decode func(*pack.Cursor)) error {
	in := pack.NewCursor(r.rest)
	r.rest = nil
	more := in.Fields(want)
	decode(&in)
	if err := endValue(&in, more); err != nil {
		return r.corrupt("the block before byte %d: %v", r.offset, err)
	}
	return nil
}

// Next advances to the next part, after reading and verifying the rest of the current part. It
// returns io.EOF at the end of a complete backup.
func (r *Reader) Next() error {
	if r.open {
		if _, err := io.Copy(io.Discard, r); err != nil {
			return err
		}
	}
	if err := r.next(); err != nil {
		return err
	}
	switch r.kind {
	case blockBegin:
		return r.begin()
	case blockIndex:
		return r.end()
	}
	return r.corrupt("expected the start of a part in the block before byte %d", r.offset)
}

func (r *Reader) begin() error {
	p := Part{Offset: r.offset - blockHeadBytes - uint64(len(r.rest))}
	if err := r.value(beginFields, p.decodeBegin); err != nil {
		return err
	}
	if !p.follows(lastPart(r.parts)) || len(r.parts) == PartsMax {
		return r.corrupt("%s at byte %d is out of order", p.Name(), p.Offset)
	}
	r.parts, r.open = append(r.parts, p), true
	return nil
}

// end checks that the backup's closing index lists exactly the parts that were read. It also checks
// that the file ends after the index.
func (r *Reader) end() error {
	if !bytes.Equal(r.rest, appendIndex(nil, r.parts, r.number-1)) {
		return r.corrupt("the index does not match the contents")
	}
	if lastPart(r.parts).Kind < KindRecords {
		return r.corrupt("the records part is missing")
	}
	if _, err := r.r.ReadByte(); !errors.Is(err, io.EOF) {
		if err != nil {
			return r.fail(fmt.Errorf("read the backup %s: %w", r.name, err))
		}
		return r.corrupt("trailing data at byte %d", r.offset)
	}
	r.rest = nil
	return r.fail(io.EOF)
}

// Read implements io.Reader over the data of the current part.
func (r *Reader) Read(p []byte) (int, error) {
	for len(r.rest) == 0 {
		if !r.open {
			return 0, io.EOF
		}
		if err := r.next(); err != nil {
			return 0, err
		}
		switch r.kind {
		case blockData:
			r.parts[len(r.parts)-1].Bytes += uint64(len(r.rest))
		case blockEnd:
			if err := r.endPart(); err != nil {
				return 0, err
			}
		default:
			return 0, r.corrupt("expected a data or end block before byte %d", r.offset)
		}
	}
	n := copy(p, r.rest)
	r.rest = r.rest[n:]
	return n, nil
}

func (r *Reader) endPart() error {
	at := &r.parts[len(r.parts)-1]
	var said uint64
	err := r.value(endFields, func(in *pack.Cursor) {
		said, at.Rows, at.Digest = in.Uint(), in.Uint(), in.Uint()
	})
	if err == nil && said != at.Bytes {
		err = r.corrupt("%s has %d bytes, but its end block specifies %d",
			at.Name(), at.Bytes, said)
	}
	r.open = false
	return err
}
