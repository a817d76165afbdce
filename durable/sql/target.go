package sql

import (
	"bytes"
	"fmt"

	"github.com/jackc/pgx/v5"

	"github.com/thronggrid/throng/grid/record"
)

// target is a reusable destination for rows.Scan. It receives the selected table columns, the two
// document columns and a final number (a key index or row count).
type target struct {
	shape     *shape
	columns   []record.Column
	cells     []cell
	text, raw view
	number    int64
	all       []any // pointers for rows.Scan
}

// cell holds one column value, in the field for its type.
type cell struct {
	number int64
	id     [16]byte
	bytes  view
}

// A view holds a column's bytes without copying them from the connection's buffer, so it is valid
// only until the next row. A nil view means NULL.
type view []byte

// ScanBytes implements pgtype.BytesScanner.
func (v *view) ScanBytes(b []byte) error {
	*v = b
	return nil
}

func newTarget(s *shape, columns []record.Column) *target {
	t := &target{shape: s, columns: columns, cells: make([]cell, len(columns)),
		all: make([]any, 0, len(columns)+3)}
	for i, c := range columns {
		switch c.Type {
		case record.TypeUint, record.TypeInt:
			t.all = append(t.all, &t.cells[i].number)
		case record.TypeUUID:
			t.all = append(t.all, &t.cells[i].id)
		default:
			t.all = append(t.all, &t.cells[i].bytes)
		}
	}
	t.all = append(t.all, &t.text, &t.raw, &t.number)
	return t
}

// read decodes the current result row. It also returns the query's last column, which is a key
// index or a row count. The row's key is set only if the query selected the key columns.
func (t *target) read(rows pgx.Rows) (*record.Row, int64, error) {
	if err := rows.Scan(t.all...); err != nil {
		return nil, 0, err
	}
	values := make([]record.Value, len(t.columns))
	for i, c := range t.columns {
		var err error
		if values[i], err = t.cells[i].value(c); err != nil {
			return nil, 0, err
		}
	}
	r := new(record.Row)
	if n := len(values) - (len(t.shape.columns) - len(t.shape.Key)); n > 0 {
		r.Key, values = values[:n:n], values[n:]
	}
	r.Columns, _ = t.shape.Complete(values)
	switch {
	case t.raw != nil:
		r.Doc = bytes.Clone(t.raw)
	case t.text != nil:
		var err error
		if r.Doc, err = fromJSON(t.text); err != nil {
			return nil, 0, err
		}
	}
	return r, t.number, nil
}

func (c *cell) value(of record.Column) (v record.Value, err error) {
	switch of.Type {
	case record.TypeInt:
		return record.Int(c.number), nil
	case record.TypeUint:
		if c.number < 0 {
			return v, fmt.Errorf("the column %s: it is negative", of.Name)
		}
		return record.Uint(uint64(c.number)), nil
	case record.TypeUUID:
		return record.UUID(c.id), nil
	case record.TypeString:
		return record.String(string(c.bytes)), nil
	}
	return record.Bytes(bytes.Clone(c.bytes)), nil
}
