package backup

import (
	"encoding/binary"
	"errors"
	"fmt"
	"io"
)

// Writer writes a backup's parts sequentially. It is not safe for concurrent use, and errors are
// sticky.
type Writer struct {
	w     io.Writer
	seed  uint32
	block []byte // current block, including space for its header

	number uint64 // number of the next block
	offset uint64 // offset of the next block
	parts  []Part
	open   bool // true between Begin and End
	err    error
}

// NewWriter writes the header of a backup. The made argument is the backup's start time, in Unix
// µs.
func NewWriter(w io.Writer, made int64) (*Writer, error) {
	head, seed := appendHead(nil, made)
	b := &Writer{w: w, seed: seed,
		block: make([]byte, blockHeadBytes, blockHeadBytes+BlockBytesMax)}
	b.put(head)
	return b, b.err
}

func (w *Writer) put(b []byte) {
	if w.err != nil {
		return
	}
	if _, err := w.w.Write(b); err != nil {
		w.err = fmt.Errorf("write the backup: %w", err)
	}
	w.offset += uint64(len(b))
}

// flush writes the current block with the given kind.
func (w *Writer) flush(kind byte) {
	payload := w.block[blockHeadBytes:]
	w.block[0] = kind
	binary.LittleEndian.PutUint32(w.block[1:], uint32(len(payload)))
	binary.LittleEndian.PutUint32(w.block[5:], blockSum(w.seed, w.number, kind, payload))
	w.put(w.block)
	w.number++
	w.block = w.block[:blockHeadBytes]
}

// Begin starts the next part of the backup file. It uses only p's Kind, Shard, Term and Index.
func (w *Writer) Begin(p Part) error {
	before := lastPart(w.parts)
	if w.err == nil && (w.open || !p.follows(before) || len(w.parts) == PartsMax) {
		w.err = fmt.Errorf("write the backup: %s cannot follow %s", p.Name(), before.Name())
	}
	if w.err != nil {
		return w.err
	}
	p = Part{Kind: p.Kind, Shard: p.Shard, Term: p.Term, Index: p.Index, Offset: w.offset}
	w.parts, w.open = append(w.parts, p), true
	w.block = p.appendBegin(w.block)
	w.flush(blockBegin)
	return w.err
}

// Write appends data to the current part of the backup file.
func (w *Writer) Write(p []byte) (n int, err error) {
	if !w.open {
		return 0, errors.New("write the backup: no part is open")
	}
	for len(p) > 0 && w.err == nil {
		m := min(cap(w.block)-len(w.block), len(p))
		w.block = append(w.block, p[:m]...)
		p, n = p[m:], n+m
		if len(w.block) == cap(w.block) {
			w.data()
		}
	}
	return n, w.err
}

// data writes the buffered data, if any, as a block.
func (w *Writer) data() {
	if n := len(w.block) - blockHeadBytes; n > 0 {
		w.parts[len(w.parts)-1].Bytes += uint64(n)
		w.flush(blockData)
	}
}

// End finishes the current part of the backup file, and stores the given row count and digest with
// it.
func (w *Writer) End(rows, digest uint64) error {
	if !w.open {
		return errors.New("write the backup: no part is open")
	}
	w.data()
	p := &w.parts[len(w.parts)-1]
	p.Rows, p.Digest = rows, digest
	w.open = false
	w.block = p.appendEnd(w.block)
	w.flush(blockEnd)
	return w.err
}

// Close completes the backup file by writing the index of its parts. A file without the index is
// invalid.
func (w *Writer) Close() ([]Part, error) {
	if w.open {
		return nil, errors.New("write the backup: a part has not ended")
	}
	w.block = appendIndex(w.block, w.parts, w.number)
	w.flush(blockIndex)
	return w.parts, w.err
}

// Bytes returns the number of bytes written so far.
func (w *Writer) Bytes() uint64 { return w.offset }
