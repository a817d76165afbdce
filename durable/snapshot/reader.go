package snapshot

import (
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"syscall"

	"github.com/cockroachdb/pebble/v2/vfs"
	"github.com/hashicorp/raft"
)

// Open returns a snapshot's metadata and payload. It verifies the header and trailer, and Read
// verifies each block; both report damage as a *CorruptionError. The reader is not safe for
// concurrent use, and keeps working if the snapshot is removed.
func (s *Store) Open(name string) (*raft.SnapshotMeta, io.ReadCloser, error) {
	n, ok := parseID(name)
	if !ok {
		return nil, nil, fmt.Errorf("open the snapshot %q: invalid snapshot ID", name)
	}
	// A file that is being replaced must not be taken for a missing one.
	s.publishing <- struct{}{}
	defer func() { <-s.publishing }()
	s.mu.Lock()
	newest := s.mu.newest
	meta := s.mu.meta
	s.mu.Unlock()
	if err := s.latch.Err(); err != nil {
		return nil, nil, err
	}
	if n != newest {
		return nil, nil, fmt.Errorf("open the snapshot %s: %w", name, fs.ErrNotExist)
	}
	r, err := s.openFile(n)
	if isShortage := errors.Is(err, syscall.EMFILE); isShortage {
		return nil, nil, err
	}
	if err != nil {
		return nil, nil, s.noteDamage(meta, err)
	}
	r.fail = func(err error) error { return s.noteDamage(meta, err) }
	return &r.meta, r, nil
}

// reader reads and verifies the payload of one snapshot file.
type reader struct {
	file vfs.File
	path string
	fail func(error) error // reports an error from Read to the Store
	meta raft.SnapshotMeta
	seed uint32
	end  trailer

	at     int64  // offset of the next block
	number uint64 // number of the next block
	bytes  uint64 // payload bytes read so far
	buf    []byte // the current block
	rest   []byte // unread part of the block
	err    error  // returned by Read once the buffered bytes are consumed
}

// openFile opens the file of a snapshot and verifies its header and its trailer.
func (s *Store) openFile(n id) (*reader, error) {
	path := s.options.FS.PathJoin(s.dir, n.String()+suffix)
	r, group, err := openPath(s.options.FS, path)
	if err != nil {
		return nil, err
	}
	if named := (id{r.meta.Term, r.meta.Index}); group != s.options.Group || named != n {
		err = r.corrupt("its header is for snapshot %s of group %d", named, group)
		return nil, errors.Join(err, r.file.Close())
	}
	return r, nil
}

func (r *reader) corrupt(format string, args ...any) error {
	return &CorruptionError{r.path, fmt.Sprintf(format, args...)}
}

// readEnds reads and verifies the header and the trailer.
func (r *reader) readEnds() (group uint32, err error) {
	info, err := r.file.Stat()
	if err != nil {
		return 0, fmt.Errorf("read %s: %w", r.path, err)
	}
	if info.Size() < int64(headBytes+metaBytes+trailerBytes) {
		return 0, r.corrupt("truncated to %d bytes", info.Size())
	}
	head := make([]byte, headBytes, headBytes+metaBytes)
	if err := r.readAt(head, 0); err != nil {
		return 0, err
	}
	n, reason := metaLength(head)
	if reason == "" && info.Size() < int64(headBytes+n+trailerBytes) {
		reason = fmt.Sprintf("truncated to %d bytes", info.Size())
	}
	if reason != "" {
		return 0, r.corrupt("%s", reason)
	}
	head = append(head, make([]byte, n)...)
	if err := r.readAt(head[headBytes:], int64(headBytes)); err != nil {
		return 0, err
	}
	if r.meta, group, r.seed, reason = decodeHead(head); reason != "" {
		return 0, r.corrupt("%s", reason)
	}
	r.at = int64(len(head))
	return group, r.readTrailer(info.Size())
}

// readTrailer verifies the checksum of the snapshot's trailer. It then checks that the trailer's
// block count and payload size add up to the file size.
func (r *reader) readTrailer(size int64) error {
	b := make([]byte, trailerBytes)
	if err := r.readAt(b, size-int64(trailerBytes)); err != nil {
		return err
	}
	var reason string
	if r.end, reason = decodeTrailer(b, r.seed); reason != "" {
		return r.corrupt("%s", reason)
	}
	payload := size - r.at - int64(trailerBytes) - int64(r.end.blocks)*blockBytes
	if payload < 0 || uint64(payload) != r.end.bytes {
		return r.corrupt("it has %d bytes of payload, but the trailer specifies %d",
			payload, r.end.bytes)
	}
	r.meta.Size = payload
	return nil
}

func (r *reader) readAt(b []byte, off int64) error {
	if _, err := r.file.ReadAt(b, off); err != nil {
		if errors.Is(err, io.EOF) {
			return r.corrupt("it ends before byte %d", off+int64(len(b)))
		}
		return fmt.Errorf("read %s: %w", r.path, err)
	}
	return nil
}

// Read implements io.Reader. It returns io.EOF only after the last block has been verified.
func (r *reader) Read(p []byte) (int, error) {
	for len(r.rest) == 0 {
		if r.err == nil {
			r.err = r.next()
		}
		if r.err != nil {
			return 0, r.err
		}
	}
	n := copy(p, r.rest)
	r.rest = r.rest[n:]
	return n, nil
}

// next reads and verifies the next block.
func (r *reader) next() error {
	if r.number == r.end.blocks {
		if r.bytes != r.end.bytes {
			return r.fail(r.corrupt("its blocks have %d bytes, but the trailer specifies %d",
				r.bytes, r.end.bytes))
		}
		return io.EOF
	}
	if r.buf == nil {
		r.buf = make([]byte, BlockBytesMax)
	}
	var head [blockBytes]byte
	if err := r.readAt(head[:], r.at); err != nil {
		return r.fail(err)
	}
	length := binary.LittleEndian.Uint32(head[:])
	if length == 0 || length > BlockBytesMax {
		return r.fail(r.corrupt("invalid length of block %d", r.number))
	}
	payload := r.buf[:length]
	if err := r.readAt(payload, r.at+blockBytes); err != nil {
		return r.fail(err)
	}
	if binary.LittleEndian.Uint32(head[4:]) != blockSum(r.seed, r.number, length, payload) {
		return r.fail(r.corrupt("the checksum of block %d does not match", r.number))
	}
	r.at += int64(blockBytes) + int64(length)
	r.number++
	r.bytes += uint64(length)
	r.rest = payload
	return nil
}

// Close releases the file.
func (r *reader) Close() error {
	if r.err == nil {
		r.err = errors.New("the snapshot's reader is closed")
	}
	r.rest = nil
	return r.file.Close()
}

// File is a snapshot file opened without a Store. It is not safe for concurrent use.
type File struct {
	Group  uint32
	Meta   raft.SnapshotMeta // Meta.ID is the file's name in a store, without the suffix
	Blocks uint64            // number of payload blocks
	// ReadCloser reads the payload: each block is verified before its bytes are handed out.
	io.ReadCloser
}

// OpenFile opens a snapshot at any path and verifies its header and trailer. OpenFile and Read
// report damage as a *CorruptionError. They write nothing and affect no Store.
func OpenFile(fs vfs.FS, path string) (*File, error) {
	r, group, err := openPath(fs, path)
	if err != nil {
		return nil, err
	}
	return &File{Group: group, Meta: r.meta, Blocks: r.end.blocks, ReadCloser: r}, nil
}

// openPath opens a file and verifies its header and its trailer.
func openPath(fs vfs.FS, path string) (r *reader, group uint32, err error) {
	file, err := fs.Open(path, vfs.SequentialReadsOption)
	if err != nil {
		return nil, 0, fmt.Errorf("open the snapshot %s: %w", path, err)
	}
	r = &reader{file: file, path: path, fail: func(err error) error { return err }}
	if group, err = r.readEnds(); err != nil {
		return nil, 0, errors.Join(err, file.Close())
	}
	r.meta.ID = id{r.meta.Term, r.meta.Index}.String()
	return r, group, nil
}
