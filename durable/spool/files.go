package spool

import (
	"encoding/binary"
	"fmt"
	"hash/crc32"
	"slices"
	"strconv"

	"github.com/cockroachdb/pebble/v2/vfs"
)

const (
	headBytes = 16
	markName  = "taken"
	markBytes = 12
)

var castagnoli = crc32.MakeTable(crc32.Castagnoli)

// A segment is one spool file, described by its range of byte offsets in the sequence of all
// records ever written to the spool.
type segment struct{ from, to int64 }

func nameOf(from int64) string { return fmt.Sprintf("%016x", from) }

func (s *Spool) path(name string) string { return s.o.FS.PathJoin(s.o.Dir, name) }

// load lists the segment files and reads the saved delivery position. It returns the open file that
// stores that position.
func (s *Spool) load() (vfs.File, error) {
	names, err := s.o.FS.List(s.o.Dir)
	if err != nil {
		return nil, err
	}
	slices.Sort(names)
	d := &s.disk
	for _, name := range names {
		from, err := strconv.ParseUint(name, 16, 62)
		if err != nil || nameOf(int64(from)) != name {
			continue
		}
		info, err := s.o.FS.Stat(s.path(name))
		if err != nil {
			return nil, err
		}
		// ignore bytes that a failed write left in the previous file
		if n := len(d.segments); n > 0 {
			d.segments[n-1].to = min(d.segments[n-1].to, int64(from))
		}
		d.end = int64(from) + info.Size()
		d.segments = append(d.segments, segment{int64(from), d.end})
	}
	f, err := s.o.FS.OpenReadWrite(s.path(markName), vfs.WriteCategoryUnspecified)
	if err != nil {
		return nil, err
	}
	var b [markBytes]byte
	if n, _ := f.ReadAt(b[:], 0); n == markBytes &&
		crc32.Checksum(b[:8], castagnoli) == binary.BigEndian.Uint32(b[8:]) {
		d.mark = int64(binary.BigEndian.Uint64(b[:]) & (1<<62 - 1))
	}
	// After a power loss, the saved delivery position may be past the end of the data. New records
	// must not be written before that position, or they would count as already delivered.
	d.end = max(d.end, d.mark)
	if len(d.segments) > 0 {
		d.mark = max(d.mark, d.segments[0].from)
	}
	return f, nil
}

func appendMark(b []byte, at int64) []byte {
	b = binary.BigEndian.AppendUint64(b, uint64(at))
	return binary.BigEndian.AppendUint32(b, crc32.Checksum(b[len(b)-8:], castagnoli))
}

// appendRecord appends one record of a spool file: the length of the lines, a checksum, the
// timestamp and the lines.
func appendRecord(b, lines []byte, micros int64) []byte {
	at := len(b)
	b = binary.BigEndian.AppendUint32(b, uint32(len(lines)))
	b = append(binary.BigEndian.AppendUint64(append(b, 0, 0, 0, 0), uint64(micros)), lines...)
	binary.BigEndian.PutUint32(b[at+4:], crc32.Checksum(b[at+8:], castagnoli))
	return b
}

// recordSize returns the size that the record at the start of b claims to have, or 0.
func recordSize(b []byte) int {
	if len(b) < headBytes {
		return 0
	}
	return headBytes + int(min(binary.BigEndian.Uint32(b), 1<<30))
}

// cutRecord decodes the record at the start of b. size is 0 if it is incomplete or damaged.
func cutRecord(b []byte) (lines []byte, micros int64, size int) {
	if size = recordSize(b); size <= headBytes || size > len(b) {
		return nil, 0, 0
	}
	if crc32.Checksum(b[8:size], castagnoli) != binary.BigEndian.Uint32(b[4:]) {
		return nil, 0, 0
	}
	return b[headBytes:size], int64(binary.BigEndian.Uint64(b[8:])), size
}
