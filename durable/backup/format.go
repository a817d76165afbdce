package backup

import (
	"bytes"
	"encoding/binary"
	"fmt"
	"hash/crc32"

	"github.com/thronggrid/throng/grid/pack"
)

// Size limits of the backup file format.
const (
	BlockBytesMax = 256 << 10 // maximum payload of one block
	PartsMax      = 2048      // maximum number of parts in a backup
	NodeBytesMax  = 1 << 20   // maximum size of a backup's node settings, and of its key files
)

const (
	magic   = "thrgback"
	version = 1

	headBytes      = len(magic) + 1 + 8 + 4 // magic, version, start time, checksum
	blockHeadBytes = 1 + 4 + 4              // kind, length, checksum
)

// Block types. Each part has a begin block, data blocks and an end block, and an index block ends
// the file.
const (
	blockBegin = 1
	blockData  = 2
	blockEnd   = 3
	blockIndex = 4
)

// CorruptionError reports a damaged backup file.
type CorruptionError struct {
	File   string
	Detail string
}

// wrongMagic is the CorruptionError.Detail for a file that does not start with a backup's magic
// number.
const wrongMagic = "wrong magic number"

func (e *CorruptionError) Error() string {
	if e.Detail == wrongMagic {
		return e.File + " is not a backup file: use a file written by 'throng backup'"
	}
	return "the backup " + e.File + " is corrupt: " + e.Detail + "; use another copy or an " +
		"earlier backup"
}

// Kind identifies the contents of one part of a backup file.
type Kind uint8

// The kinds of parts in a backup file, in the order in which they appear.
const (
	KindNode    Kind = 1
	KindShard   Kind = 2
	KindRecords Kind = 3
	KindKeys    Kind = 4
)

func (k Kind) String() string {
	switch k {
	case KindNode:
		return "node"
	case KindShard:
		return "shard"
	case KindRecords:
		return "records"
	case KindKeys:
		return "keys"
	}
	return fmt.Sprintf("kind %d", uint8(k))
}

// Part describes one section of a backup file, such as one shard's snapshot. Offset and the later
// fields are valid once the part has been fully read or written.
type Part struct {
	Kind  Kind
	Shard uint64 // shard number; 0 for other kinds
	Term  uint64 // Term and Index are the shard's log position
	Index uint64
	// Offset is where the part begins in the file.
	Offset uint64
	Bytes  uint64 // stored size of the data
	Rows   uint64 // number of table rows; set only for KindRecords
	Digest uint64 // hash of the decoded contents; 0 for KindNode and KindKeys
}

// Name describes this part of the backup in messages, for example as "shard 3".
func (p Part) Name() string {
	if p.Kind == KindShard {
		return fmt.Sprintf("shard %d", p.Shard)
	}
	return p.Kind.String()
}

// follows reports whether p may come directly after the given part in a backup file. Pass the zero
// Part to check whether p may come first.
func (p Part) follows(before Part) bool {
	switch {
	case p.Kind == KindShard && before.Kind == KindShard:
		return p.Shard == before.Shard+1
	case p.Kind != KindShard && (p.Shard|p.Term|p.Index) != 0:
		return false
	case p.Kind == KindKeys:
		return before.Kind == KindRecords
	}
	return p.Shard == 0 && p.Kind == before.Kind+1
}

// lastPart returns the last element of parts, or the zero Part if there is none.
func lastPart(parts []Part) Part {
	if len(parts) == 0 {
		return Part{}
	}
	return parts[len(parts)-1]
}

func castagnoli() *crc32.Table { return crc32.MakeTable(crc32.Castagnoli) }

// appendHead appends the file header and returns its checksum. The made argument is the backup's
// start time, in Unix µs.
func appendHead(b []byte, made int64) (head []byte, seed uint32) {
	start := len(b)
	b = append(append(b, magic...), version)
	b = binary.LittleEndian.AppendUint64(b, uint64(made))
	seed = crc32.Checksum(b[start:], castagnoli())
	return binary.LittleEndian.AppendUint32(b, seed), seed
}

// decodeHead decodes the backup file's header. If the header is invalid, the reason result says
// why.
func decodeHead(b []byte) (made int64, seed uint32, reason string) {
	at := len(magic)
	seed = crc32.Checksum(b[:headBytes-4], castagnoli())
	switch {
	case string(b[:at]) != magic:
		return 0, 0, wrongMagic
	case seed != binary.LittleEndian.Uint32(b[headBytes-4:]):
		return 0, 0, "header checksum mismatch"
	}
	return int64(binary.LittleEndian.Uint64(b[at+1:])), seed, ""
}

// blockSum returns the checksum of one block of a backup file. The seed is the file header's
// checksum, and number counts the blocks from 0.
func blockSum(seed uint32, number uint64, kind byte, payload []byte) uint32 {
	var fixed [13]byte
	binary.LittleEndian.PutUint64(fixed[:], number)
	fixed[8] = kind
	binary.LittleEndian.PutUint32(fixed[9:], uint32(len(payload)))
	return crc32.Update(crc32.Update(seed, castagnoli(), fixed[:]), castagnoli(), payload)
}

// Number of msgpack fields in each type of block.
const (
	beginFields = 4
	endFields   = 3
	indexFields = 4
)

func (p Part) appendBegin(b []byte) []byte {
	return appendUints(b, uint64(p.Kind), p.Shard, p.Term, p.Index)
}

func (p *Part) decodeBegin(in *pack.Cursor) {
	kind := in.Uint()
	if kind > uint64(KindKeys) {
		kind = 0 // 0 is not a valid kind, so Part.follows rejects the part
	}
	p.Kind, p.Shard, p.Term, p.Index = Kind(kind), in.Uint(), in.Uint(), in.Uint()
}

func (p Part) appendEnd(b []byte) []byte { return appendUints(b, p.Bytes, p.Rows, p.Digest) }

// appendIndex appends the index that ends a backup file. The index lists the file's parts and
// counts the blocks before it.
func appendIndex(b []byte, parts []Part, blocks uint64) []byte {
	var bytes uint64
	for _, p := range parts {
		bytes += p.Bytes
	}
	b = pack.AppendArray(b, indexFields)
	b = pack.AppendUint(b, uint64(len(parts)))
	b = pack.AppendUint(b, blocks)
	b = pack.AppendUint(b, bytes)
	b = pack.AppendArray(b, len(parts))
	for _, p := range parts {
		b = appendUints(b, uint64(p.Kind), p.Shard, p.Term, p.Index,
			p.Offset, p.Bytes, p.Rows, p.Digest)
	}
	return b
}

// appendUints appends an array of numbers.
func appendUints(b []byte, values ...uint64) []byte {
	b = pack.AppendArray(b, len(values))
	for _, v := range values {
		b = pack.AppendUint(b, v)
	}
	return b
}

// HasMagic reports whether b starts with the 8-byte magic number of a backup.
func HasMagic(b []byte) bool { return bytes.HasPrefix(b, []byte(magic)) }
