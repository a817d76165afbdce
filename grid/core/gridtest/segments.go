package gridtest

import (
	"bytes"
	"crypto/sha256"
	"errors"
	"sync/atomic"

	"github.com/thronggrid/throng/grid/core/segment"
)

// Segments is a segment.Store in memory that counts its reads. Only reads may be concurrent.
type Segments struct {
	// Room, if positive, is how many bytes of each segment can be written before the disk is full.
	Room  int
	Reads atomic.Int64
	Files map[segment.Name][]byte // a test may damage or erase them
}

// Create implements segment.Store.
func (s *Segments) Create() (segment.Sink, error) { return &segmentSink{store: s}, nil }

// Open implements segment.Store.
func (s *Segments) Open(info segment.Info) segment.File { return segmentFile{s, info} }

type segmentSink struct {
	store *Segments
	data  []byte
}

func (k *segmentSink) Write(b []byte) (int, error) {
	if room := k.store.Room; room > 0 && len(k.data)+len(b) > room {
		return 0, errors.New("the disk is full")
	}
	k.data = append(k.data, b...)
	return len(b), nil
}

func (k *segmentSink) ReadAt(b []byte, offset int64) (int, error) {
	return bytes.NewReader(k.data).ReadAt(b, offset)
}

func (k *segmentSink) Finish() (segment.File, error) {
	sum := sha256.Sum256(k.data)
	info := segment.Info{Name: segment.Name(sum[:]), Size: int64(len(k.data))}
	if k.store.Files == nil {
		k.store.Files = map[segment.Name][]byte{}
	}
	k.store.Files[info.Name] = k.data
	return k.store.Open(info), nil
}

func (k *segmentSink) Cancel() {}

type segmentFile struct {
	store *Segments
	info  segment.Info
}

func (f segmentFile) Info() segment.Info { return f.info }

func (f segmentFile) Fail(cause error) error { return cause }

func (f segmentFile) ReadAt(b []byte, offset int64) (int, error) {
	f.store.Reads.Add(1)
	return bytes.NewReader(f.store.Files[f.info.Name]).ReadAt(b, offset)
}
