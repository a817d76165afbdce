package record

import (
	"fmt"

	"github.com/thronggrid/throng/durable/disk"
	"github.com/thronggrid/throng/grid/record"
)

// rowVersion is the format version in the first byte of a stored row.
const rowVersion = 1

// valueHeadBytes is the size of a stored row's header: version, checksum and column count.
const valueHeadBytes = disk.SealBytes + 1

// appendValue appends a row's stored encoding to b. The columns argument is the number of non-key
// columns to include. The checksum also covers the key.
func appendValue(b, key []byte, r *record.Row, columns int) []byte {
	start := len(b)
	b = append(b, rowVersion, 0, 0, 0, 0, byte(columns))
	b = record.AppendTuple(b, r.Columns[:columns]...)
	b = append(b, r.Doc...)
	disk.Seal(key, b[start:])
	return b
}

// decodeRow decodes a stored row into new memory. A non-empty reason describes corruption.
func (s *shape) decodeRow(key, value []byte) (r *record.Row, reason string) {
	switch {
	case len(value) < valueHeadBytes || len(key) < rowHeadBytes:
		return nil, "it is too short"
	case value[0] > rowVersion:
		return nil, fmt.Sprintf("it has format %d, this version reads %d", value[0], rowVersion)
	case !disk.Sealed(key, value):
		return nil, "its checksum does not match"
	}
	has := int(value[valueHeadBytes-1])
	if value[0] != rowVersion || has > len(s.whole.Columns) {
		return nil, fmt.Sprintf("it has format %d and %d columns", value[0], has)
	}
	n := len(key) - rowHeadBytes
	own := append(append(make([]byte, 0, n+len(value)), key[rowHeadBytes:]...), value...)
	values := make([]record.Value, 0, len(s.Key)+len(s.whole.Columns))
	values, rest, err := record.DecodeTuple(own[:n:n], s.Key, values)
	if err == nil && len(rest) != 0 {
		err = fmt.Errorf("%d trailing bytes after the key", len(rest))
	}
	if err != nil {
		return nil, err.Error()
	}
	values, rest, err = record.DecodeTuple(own[n+valueHeadBytes:], s.whole.Columns[:has], values)
	if err != nil {
		return nil, err.Error()
	}
	k := len(s.Key)
	columns, ok := s.whole.Complete(values[k:])
	if !ok {
		return nil, fmt.Sprintf("it has %d columns, which no version of the table had", has)
	}
	return &record.Row{Key: values[:k:k], Columns: columns[:len(s.Columns)], Doc: rest}, ""
}

// sealed returns the value to store under key: the format version, a checksum and the payload.
func sealed(key, payload []byte) []byte {
	value := append([]byte{storeVersion, 0, 0, 0, 0}, payload...)
	disk.Seal(key, value)
	return value
}
