package record

import (
	"encoding/binary"

	"github.com/thronggrid/throng/grid/record"
)

// Key prefixes in Pebble. See doc.go.
const (
	catalogPrefix = 'C'
	buildPrefix   = 'I'
	rowPrefix     = 'R'
	numberPrefix  = 'T'
	indexPrefix   = 'X'
)

const (
	rowHeadBytes   = 1 + 4     // prefix byte and table ID
	indexHeadBytes = 1 + 4 + 1 // prefix byte, table ID and index number
)

// shape is a table's immutable storage layout. Each migration step creates a new one.
type shape struct {
	*record.Table
	id      uint32
	columns [][]record.Column // columns of each index, excluding the primary key

	// whole is the table's latest definition. It differs from the embedded Table only if this
	// layout is for reading an older schema version.
	whole   *record.Table
	version int // table version for writes; 0 if read-only
	written int // number of non-key columns written
	kept    int // number of indexes that writes update, including any still being built
	built   int // number of complete, readable indexes

	coarse bool // the indexes may hold block entries; see blocks.go
}

// newShape returns the storage layout of a table version whose indexes are all built.
func newShape(t *record.Table, id uint32, version int) *shape {
	s := &shape{Table: t, id: id, whole: t, version: version, coarse: t.Bulk && endsInNumber(t)}
	at := t.At(version)
	s.written, s.kept, s.built = len(at.Columns), len(at.Indexes), len(at.Indexes)
	for i := range t.Indexes {
		all := t.Position(i)
		s.columns = append(s.columns, all[:len(all)-len(t.Key)])
	}
	return s
}

// building returns a copy of the table's layout for use during an index build. In the copy, the
// indexes that this schema version adds are not readable.
func (s shape) building() *shape {
	s.built -= s.whole.Versions[s.version-2].Indexes
	return &s
}

// look returns a read-only copy of the table's layout. The copy omits the columns of schema
// versions that have not been applied yet.
func (s shape) look() *shape {
	s.Table, s.version = s.At(s.version), 0
	return &s
}

// appendHead appends the key prefix of the table's rows or of one index.
func (s *shape) appendHead(b []byte, index int) []byte {
	if index == record.ByKey {
		return binary.BigEndian.AppendUint32(append(b, rowPrefix), s.id)
	}
	b = binary.BigEndian.AppendUint32(append(b, indexPrefix), s.id)
	return append(b, byte(index))
}

func (s *shape) appendRowKey(b []byte, key []record.Value) []byte {
	return record.AppendTuple(s.appendHead(b, record.ByKey), key...)
}

// appendIndexKey appends the key of a row's entry in an index.
func (s *shape) appendIndexKey(b []byte, index int, r *record.Row) []byte {
	return s.AppendPosition(s.appendHead(b, index), index, r)
}

// bounds returns a range's inclusive lower and exclusive upper key.
func (s *shape) bounds(b record.Bounds) (low, high []byte) {
	low = append(s.appendHead(nil, b.Index), b.Low...)
	high = s.appendHead(nil, b.Index)
	if b.High == nil {
		return low, record.Successor(high)
	}
	return low, append(high, b.High...)
}
