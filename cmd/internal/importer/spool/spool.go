// Package spool keeps lists of key-value pairs in a compressed temporary file, and sorts them in
// bounded memory. Its types are not safe for concurrent use.
package spool

import (
	"errors"
	"fmt"
	"os"

	"github.com/klauspost/compress/s2"
	"github.com/klauspost/compress/snappy"

	"github.com/thronggrid/throng/grid/pack"
)

const (
	blockBytes   = 128 << 10 // a block ends after the pair that reaches this uncompressed size
	decodedBytes = 64 << 20  // a block that claims to be larger than this is corrupt
)

// File is a temporary file that holds the blocks of any number of lists.
type File struct {
	file *os.File
	size int64
	buf  []byte
}

// Create creates a File with CreateTemp.
func Create(dir string) (*File, error) {
	f, err := CreateTemp(dir)
	return &File{file: f}, err
}

// Close discards the file.
func (f *File) Close() { Remove(f.file) }

// CreateTemp creates a file in dir, or in the system's temporary directory if dir is empty. Where
// the operating system allows it, the file is unlinked at once, so that a crash leaves no data
// behind.
func CreateTemp(dir string) (*os.File, error) {
	f, err := os.CreateTemp(dir, "throng-import-")
	if err != nil {
		return nil, fmt.Errorf("create a temporary file: %w", err)
	}
	_ = os.Remove(f.Name()) // fails on Windows, where Remove deletes the file
	return f, nil
}

// Remove closes and deletes a file from CreateTemp.
func Remove(f *os.File) {
	_ = f.Close()
	_ = os.Remove(f.Name())
}

// List is a sequence of pairs in a File.
type List struct {
	file    *File
	blocks  []extent
	pending []byte
	err     error
}

type extent struct{ offset, size int64 }

// NewList returns an empty list.
func (f *File) NewList() *List { return &List{file: f} }

// Add appends a pair. Flush reports any error.
func (l *List) Add(key, value []byte) {
	l.pending = pack.AppendBytes(pack.AppendBytes(l.pending, key), value)
	if len(l.pending) >= blockBytes {
		l.writeBlock()
	}
}

func (l *List) writeBlock() {
	if f := l.file; len(l.pending) > 0 && l.err == nil {
		f.buf = snappy.Encode(f.buf[:cap(f.buf)], l.pending)
		_, l.err = f.file.WriteAt(f.buf, f.size)
		l.blocks = append(l.blocks, extent{f.size, int64(len(f.buf))})
		f.size += int64(len(f.buf))
	}
	l.pending = l.pending[:0]
}

// Flush makes all added pairs readable, and returns the first write error.
func (l *List) Flush() error {
	l.writeBlock()
	if l.pending = nil; l.err != nil {
		return fmt.Errorf("write the temporary file: %w", l.err)
	}
	return nil
}

// Blocks returns the number of blocks in the list.
func (l *List) Blocks() int { return len(l.blocks) }

// Block returns one compressed block.
func (l *List) Block(i int) ([]byte, error) {
	b := make([]byte, l.blocks[i].size)
	_, err := l.file.file.ReadAt(b, l.blocks[i].offset)
	return b, err
}

// Reader returns a reader of the list's pairs.
func (l *List) Reader() *Reader { return NewReader(l.Blocks(), l.Block) }

// Reader iterates over pairs. Key and Value stay valid after further calls of Next.
type Reader struct {
	Key, Value []byte
	Err        error // set if Next returned false because of an error

	blocks, next int
	block        func(i int) ([]byte, error)
	in           pack.Cursor
}

// NewReader returns a reader of a list whose blocks, as returned by List.Block, are kept elsewhere.
func NewReader(blocks int, block func(i int) ([]byte, error)) *Reader {
	return &Reader{blocks: blocks, block: block}
}

// Next advances to the next pair, and reports whether there is one.
func (r *Reader) Next() bool {
	if r.Err == nil && len(r.in.Rest()) == 0 {
		if r.next == r.blocks {
			return false
		}
		r.Err = r.load()
	}
	if r.Err == nil {
		r.Key, r.Value = r.in.Bytes(), r.in.Bytes()
		r.Err = r.in.Err()
	}
	return r.Err == nil
}

func (r *Reader) load() error {
	b, err := r.block(r.next)
	if err != nil {
		return err
	}
	// Earlier releases stored blocks as S2, which is a superset of Snappy.
	if size, err := s2.DecodedLen(b); err != nil || size > decodedBytes {
		return errors.New("a block is missing or corrupt")
	}
	b, err = s2.Decode(nil, b)
	r.in, r.next = pack.NewCursor(b), r.next+1
	return err
}
