package segmentfile

import (
	"bytes"
	"encoding/binary"
	"errors"
	"fmt"
	"io"

	"github.com/thronggrid/throng/grid/core/segment"
)

// A snapshot travels to another node after the segments that it refers to. Each has this header, in
// which integers are little-endian:
//
//	+------+---------+------+------+------+
//	| 0xc1 | content | name | size | made |   then size bytes, if content is Included
//	| 1    | 1       | 16   | 8    | 8    |
//	+------+---------+------+------+------+
//
// What follows the segments, a zstd stream or a pack stream, does not start with 0xc1.
const (
	headerTag   = 0xc1
	headerBytes = 34
)

// Content tells whether a segment's bytes are sent.
type Content byte

// The values of Content.
const (
	Present  Content = 0 // the receiver has the file
	Included Content = 1
	// Lost means that neither side has the file intact.
	Lost Content = 2
)

func appendHeader(b []byte, info segment.Info, content Content) []byte {
	b = append(b, headerTag, byte(content))
	b = append(b, info.Name[:]...)
	b = binary.LittleEndian.AppendUint64(b, uint64(info.Size))
	return binary.LittleEndian.AppendUint64(b, uint64(info.Made))
}

func decodeHeader(b []byte) (info segment.Info, content Content, err error) {
	info.Name = segment.Name(b[2:])
	info.Size = int64(binary.LittleEndian.Uint64(b[18:]))
	info.Made = int64(binary.LittleEndian.Uint64(b[26:]))
	content = Content(b[1])
	if content > Lost || info.Size <= 0 {
		return info, content, errors.New("invalid header of a segment")
	}
	return info, content, nil
}

// Sender reads the segments that precede a snapshot. It verifies them, and has one open at a time.
type Sender struct {
	Size int64 // the bytes that Read returns in total

	files   []segment.File
	plan    map[segment.Name]Content
	header  bytes.Reader
	content *verifier
}

// NewSender returns a sender of files of a Store. contentOf decides how each name is sent.
func NewSender(files []segment.File, contentOf func(segment.Name) Content) *Sender {
	s := &Sender{files: files, plan: make(map[segment.Name]Content, len(files))}
	for _, f := range files {
		info := f.Info()
		if _, isPlanned := s.plan[info.Name]; !isPlanned {
			s.plan[info.Name] = contentOf(info.Name)
		}
		s.Size += headerBytes
		if s.plan[info.Name] == Included {
			s.Size += info.Size
		}
	}
	return s
}

// Read implements io.Reader.
func (s *Sender) Read(b []byte) (int, error) {
	for s.header.Len() == 0 && !s.hasContentLeft() {
		if err := s.next(); err != nil {
			return 0, err
		}
	}
	if s.header.Len() > 0 {
		return s.header.Read(b)
	}
	n, err := s.content.Read(b)
	if err != nil {
		return 0, s.content.file.Fail(err)
	}
	return n, nil
}

func (s *Sender) hasContentLeft() bool { return s.content != nil && s.content.left != 0 }

func (s *Sender) next() error {
	s.Close()
	if len(s.files) == 0 {
		return io.EOF
	}
	f := s.files[0].(*file)
	s.files = s.files[1:]
	s.header.Reset(appendHeader(nil, f.info, s.plan[f.info.Name]))
	if s.plan[f.info.Name] != Included {
		return nil
	}
	content, err := f.openVerifier()
	if err != nil {
		return f.Fail(err)
	}
	s.content = content
	return nil
}

// Close closes the file that is being sent.
func (s *Sender) Close() {
	if s.content != nil {
		_ = s.content.Close() // it was only read
		s.content = nil
	}
}

// Receiver stores the segments at the start of a stream, and passes the rest on.
type Receiver struct {
	Files []segment.File // the segments so far, which are not synced yet

	store  *Store
	rest   io.Writer
	passes bool // the segments have ended
	header []byte
	info   segment.Info
	sink   *sink // set while a segment's content arrives
}

// NewReceiver returns a receiver that writes the snapshot to rest. End it with Close.
func (s *Store) NewReceiver(rest io.Writer) *Receiver { return &Receiver{store: s, rest: rest} }

// Write implements io.Writer.
func (r *Receiver) Write(b []byte) (written int, err error) {
	for written < len(b) && err == nil {
		var n int
		n, err = r.writeSome(b[written:])
		written += n
	}
	return written, err
}

func (r *Receiver) writeSome(b []byte) (int, error) {
	if r.sink != nil {
		return r.writeContent(b)
	}
	beginsSnapshot := len(r.header) == 0 && b[0] != headerTag
	if r.passes || beginsSnapshot {
		r.passes = true
		return r.rest.Write(b)
	}
	n := min(len(b), headerBytes-len(r.header))
	r.header = append(r.header, b[:n]...)
	if len(r.header) < headerBytes {
		return n, nil
	}
	return n, r.begin()
}

// begin handles a complete header.
func (r *Receiver) begin() error {
	info, content, err := decodeHeader(r.header)
	if err != nil {
		return err
	}
	r.header = r.header[:0]
	r.info = info
	switch content {
	case Included:
		r.sink, err = r.store.create()
		return err
	case Lost:
		r.Files = append(r.Files, r.store.Open(info)) // the first read reports the damage
		return nil
	}
	r.store.mu.RLock()
	defer r.store.mu.RUnlock()
	f := r.store.find(info.Name)
	if f == nil {
		return fmt.Errorf("this replica no longer has the segment %v", info.Name)
	}
	r.Files = append(r.Files, f)
	return nil
}

func (r *Receiver) writeContent(b []byte) (int, error) {
	n, err := r.sink.Write(b[:min(int64(len(b)), r.info.Size-r.sink.size)])
	if err != nil || r.sink.size < r.info.Size {
		return n, err
	}
	if nameOf(r.sink.hash) != r.info.Name {
		return n, fmt.Errorf("receive the segment %v: %w", r.info.Name, segment.ErrChecksum)
	}
	f, err := r.sink.finish(r.info.Made)
	if err != nil {
		return n, err
	}
	r.sink = nil
	r.Files = append(r.Files, f)
	return n, nil
}

// Close discards a partly received segment, and returns an error if there was one.
func (r *Receiver) Close() error {
	if r.sink == nil && len(r.header) == 0 {
		return nil
	}
	if r.sink != nil {
		r.sink.Cancel()
		r.sink = nil
	}
	return errors.New("the snapshot ends within a segment")
}
