package wal

import (
	"encoding/binary"
	"hash/crc32"
)

// marks holds the high-water marks, which record how far each log and stable store has been
// written. They are stored outside Pebble, to detect data that Pebble has lost. See doc.go.
type marks struct {
	clean    bool // the log was closed cleanly, so the recorded positions are exact
	settings []keyMark
	groups   []groupMarks
}

type groupMarks struct {
	group       uint32
	first, last uint64
	stable      []keyMark
}

// keyMark records the sequence number of the latest known write of a Raft vote or node setting. If
// the value in Pebble has a lower sequence number, a write was lost.
type keyMark struct {
	key string
	seq uint64
}

const (
	marksMagic     = "thrglogs"
	marksHeadBytes = len(marksMagic) + 1 + 4 + 1 // magic, version, checksum, clean-shutdown flag
)

// formatVersion is the format version of all files that this package writes. Open rejects a data
// directory with a higher version.
const formatVersion = 1

func marksSum(b []byte) uint32 {
	table := crc32.MakeTable(crc32.Castagnoli)
	n := len(marksMagic) + 1
	return crc32.Update(crc32.Update(0, table, b[:n]), table, b[n+4:])
}

func (f marks) encode() []byte {
	b := append([]byte(marksMagic), formatVersion, 0, 0, 0, 0, 0)
	if f.clean {
		b[len(b)-1] = 1
	}
	b = appendKeyMarks(b, f.settings)
	b = binary.AppendUvarint(b, uint64(len(f.groups)))
	for _, g := range f.groups {
		for _, v := range []uint64{uint64(g.group), g.first, g.last} {
			b = binary.AppendUvarint(b, v)
		}
		b = appendKeyMarks(b, g.stable)
	}
	binary.LittleEndian.PutUint32(b[len(marksMagic)+1:], marksSum(b))
	return b
}

func appendKeyMarks(b []byte, keys []keyMark) []byte {
	b = binary.AppendUvarint(b, uint64(len(keys)))
	for _, k := range keys {
		b = binary.AppendUvarint(b, uint64(len(k.key)))
		b = append(b, k.key...)
		b = binary.AppendUvarint(b, k.seq)
	}
	return b
}

// decodeMarks decodes the high-water marks file. If the file is corrupt, the reason result says
// why.
func decodeMarks(b []byte) (f marks, reason string) {
	switch {
	case len(b) < marksHeadBytes || string(b[:len(marksMagic)]) != marksMagic:
		return f, "wrong magic number"
	case b[len(marksMagic)] != formatVersion:
		return f, "its version is not known"
	case binary.LittleEndian.Uint32(b[len(marksMagic)+1:]) != marksSum(b):
		return f, "its checksum does not match"
	}
	r := marksReader{rest: b[marksHeadBytes:], ok: true}
	f.clean = b[marksHeadBytes-1] == 1
	f.settings = r.keys()
	for range r.count() {
		g := groupMarks{group: uint32(r.uint()), first: r.uint(), last: r.uint()}
		g.stable = r.keys()
		f.groups = append(f.groups, g)
	}
	if !r.ok || len(r.rest) > 0 {
		return marks{}, "its fields are malformed"
	}
	return f, ""
}

// marksReader decodes the fields of the high-water marks file, and remembers whether any was
// malformed.
type marksReader struct {
	rest []byte
	ok   bool
}

func (r *marksReader) uint() uint64 {
	v, rest, ok := uvarint(r.rest)
	r.ok, r.rest = r.ok && ok, rest
	return v
}

// count reads an element count and checks it against the remaining bytes.
func (r *marksReader) count() int {
	n := r.uint()
	if n > uint64(len(r.rest)) {
		r.ok, r.rest = false, nil
		return 0
	}
	return int(n)
}

func (r *marksReader) keys() []keyMark {
	var keys []keyMark
	for range r.count() {
		n := r.count()
		key := string(r.rest[:n])
		r.rest = r.rest[n:]
		keys = append(keys, keyMark{key, r.uint()})
	}
	return keys
}
