package wal

import (
	"encoding/binary"
	"time"

	"github.com/hashicorp/raft"

	"github.com/thronggrid/throng/durable/disk"
)

// entryVersion is the format version in the first byte of a stored entry.
const entryVersion = 1

// entryHeadBytes is the fixed part of an entry: version, checksum, type.
const entryHeadBytes = disk.SealBytes + 1

// appendEntry appends the encoding of the Raft entry e to b. The checksum also covers the entry's
// key.
func appendEntry(b, key []byte, e *raft.Log) []byte {
	start := len(b)
	b = append(b, entryVersion, 0, 0, 0, 0, byte(e.Type))
	b = binary.AppendUvarint(b, e.Term)
	b = binary.AppendUvarint(b, nanos(e.AppendedAt))
	b = binary.AppendUvarint(b, uint64(len(e.Data)))
	b = append(b, e.Data...)
	b = append(b, e.Extensions...)
	disk.Seal(key, b[start:])
	return b
}

// nanos encodes a timestamp as Unix nanoseconds, or 0 for the zero time.
func nanos(t time.Time) uint64 {
	if t.IsZero() {
		return 0
	}
	return uint64(t.UnixNano())
}

// decodeEntry decodes a stored Raft entry into e, copying its data. If the entry is corrupt, it
// returns the reason and leaves e unchanged.
func decodeEntry(key, value []byte, e *raft.Log) (reason string) {
	if reason := verifyEntry(key, value); reason != "" {
		return reason
	}
	_, index, _ := parseEntryKey(key)
	rest := value[entryHeadBytes:]
	term, rest, ok1 := uvarint(rest)
	at, rest, ok2 := uvarint(rest)
	size, rest, ok3 := uvarint(rest)
	if !ok1 || !ok2 || !ok3 || size > uint64(len(rest)) {
		return "its length fields are invalid"
	}
	*e = raft.Log{Index: index, Term: term, Type: raft.LogType(value[5])}
	if at != 0 {
		e.AppendedAt = time.Unix(0, int64(at))
	}
	// Data and Extensions share one allocation. Data's capacity is limited, so that appending to it
	// cannot overwrite Extensions.
	body := append([]byte(nil), rest...)
	if size > 0 {
		e.Data = body[:size:size]
	}
	if size < uint64(len(body)) {
		e.Extensions = body[size:]
	}
	return ""
}

// verifyEntry returns why a stored entry is corrupt, or "" if it is valid.
func verifyEntry(key, value []byte) (reason string) {
	if len(key) != entryKeyBytes {
		return "its key is malformed"
	}
	return verifyValue(key, value, entryHeadBytes)
}

// verifyValue checks a stored value's minimum length, checksum and format version. It returns why
// the value is corrupt, or "" if it is valid.
func verifyValue(key, value []byte, headBytes int) (reason string) {
	switch {
	case len(value) < headBytes:
		return "it is truncated"
	case !disk.Sealed(key, value):
		return "its checksum does not match"
	case value[0] != entryVersion:
		return "its format is not known to this version of throng"
	}
	return ""
}

func uvarint(b []byte) (v uint64, rest []byte, ok bool) {
	v, n := binary.Uvarint(b)
	if n <= 0 {
		return 0, nil, false
	}
	return v, b[n:], true
}
