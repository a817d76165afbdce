package sql

import (
	"bytes"
	"encoding/binary"
	"errors"
	"fmt"

	"github.com/thronggrid/throng/grid/record"
)

// target decodes a query's result rows: the selected table columns, the two document columns and a
// final number (a key index or row count). It reads the wire format directly, which is several
// times faster than rows.Scan. pgx requests the binary format for all of our column types.
type target struct {
	shape   *shape
	columns []record.Column
	joins   []joined // further tables, whose cells follow
	keyOnly bool     // the result has the key columns and nothing else
}

// joined decodes one join of a scan, and holds its part of the current result row.
type joined struct {
	*target
	early
}

// trailingCells counts the document columns and the final number.
const trailingCells = 3

func newTarget(s *shape, columns []record.Column) *target {
	return &target{shape: s, columns: columns}
}

// read decodes the current result row. It also returns the query's last column, which is a key
// index or a row count. The row's key is set only if the query selected the key columns.
func (t *target) read(cells [][]byte) (*record.Row, int64, error) {
	if t.keyOnly {
		key, err := t.values(cells)
		return &record.Row{Key: key}, 0, err
	}
	for i := len(t.joins) - 1; i >= 0; i-- {
		j := &t.joins[i]
		own := cells[max(0, len(cells)-len(j.columns)-trailingCells):]
		cells, j.early = cells[:len(cells)-len(own)], early{}
		if len(own) > 0 && own[len(own)-1] != nil { // all are NULL if the row does not exist
			row, n, err := j.read(own)
			if err != nil {
				return nil, 0, fmt.Errorf("its row of the table %s: %w", j.shape.Name, err)
			}
			j.row, j.left = row, n < 0
		}
	}
	if len(cells) != len(t.columns)+trailingCells || len(cells[len(cells)-1]) != 8 {
		return nil, 0, errors.New("the result has unexpected columns")
	}
	text, raw, number := cells[len(cells)-3], cells[len(cells)-2], cells[len(cells)-1]
	values, err := t.values(cells)
	if err != nil {
		return nil, 0, err
	}
	r := new(record.Row)
	if n := len(values) - (len(t.shape.columns) - len(t.shape.Key)); n > 0 {
		r.Key, values = values[:n:n], values[n:]
	}
	r.Columns, _ = t.shape.Complete(values)
	switch {
	case raw != nil:
		r.Doc = bytes.Clone(raw)
	case text != nil:
		if r.Doc, err = fromJSON(text); err != nil {
			return nil, 0, err
		}
	}
	return r, int64(binary.BigEndian.Uint64(number)), nil
}

// values decodes the cells of the selected table columns.
func (t *target) values(cells [][]byte) (values []record.Value, err error) {
	values = make([]record.Value, len(t.columns))
	for i, c := range t.columns {
		if values[i], err = decodeCell(c, cells[i]); err != nil {
			return nil, err
		}
	}
	return values, nil
}

// decodeCell copies a column's value from PostgreSQL's binary format.
func decodeCell(of record.Column, b []byte) (v record.Value, err error) {
	switch {
	case of.Type == record.TypeString:
		return record.String(string(b)), nil
	case of.Type == record.TypeBytes:
		return record.Bytes(bytes.Clone(b)), nil
	case of.Type == record.TypeUUID && len(b) == 16:
		return record.UUID([16]byte(b)), nil
	case of.Type == record.TypeUUID || len(b) != 8:
		return v, fmt.Errorf("the column %s: it is not %v", of.Name, of.Type)
	}
	n := int64(binary.BigEndian.Uint64(b))
	switch {
	case of.Type == record.TypeInt:
		return record.Int(n), nil
	case n < 0:
		return v, fmt.Errorf("the column %s: it is negative", of.Name)
	}
	return record.Uint(uint64(n)), nil
}
