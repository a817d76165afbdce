package bulk

import (
	"bytes"
	"context"
	"fmt"
	"slices"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/pack"
	"github.com/thronggrid/throng/grid/record"
)

// Rows returns a set whose items are the rows of a record table. An item's key is the row's key,
// encoded by record.AppendTuple, and its value is encoded by AppendRow.
func Rows(t *record.Table) *Set {
	r := rows{t}
	return &Set{Name: t.Name, Table: t, Read: r.read, Write: r.write, Describe: r.describe}
}

// rowMark starts every encoded row, so that a row with only key columns has a non-empty value.
const rowMark = 'r'

// AppendRow appends a row's columns and document, as the value of an item of a Rows set.
func AppendRow(b []byte, r *record.Row) []byte {
	b = record.AppendTuple(append(b, rowMark), r.Columns...)
	if len(r.Doc) == 0 {
		return b
	}
	return appendSorted(b, r.Doc)
}

// appendSorted appends a msgpack value with the keys of all its maps sorted. A SQL database does
// not preserve their order.
func appendSorted(b, value []byte) []byte {
	in := pack.NewCursor(value)
	switch in.Kind() {
	case pack.KindArray:
		n := in.Array()
		b = pack.AppendArray(b, n)
		for range n {
			b = appendSorted(b, in.Raw())
		}
		return b
	case pack.KindMap:
		type field struct{ name, value []byte }
		fields := make([]field, 0, 12)
		for range in.Map() {
			fields = append(fields, field{in.Raw(), in.Raw()})
		}
		slices.SortFunc(fields, func(a, b field) int { return bytes.Compare(a.name, b.name) })
		b = pack.AppendMap(b, len(fields))
		for _, f := range fields {
			b = appendSorted(append(b, f.name...), f.value)
		}
		return b
	}
	return append(b, value...)
}

// DecodeRow converts an item of a Rows set to a row, which aliases the item. For an item without a
// value, only the row's key is set.
func DecodeRow(t *record.Table, item Item) (*record.Row, error) {
	key, rest, err := record.DecodeTuple(item.Key, t.Key, make([]record.Value, 0, len(t.Key)))
	row := &record.Row{Key: key}
	if err == nil && len(rest) > 0 {
		err = fmt.Errorf("%d extra bytes after the key", len(rest))
	}
	if err == nil && len(item.Value) > 0 {
		row.Columns, row.Doc, err = record.DecodeTuple(item.Value[1:], t.Columns, nil)
	}
	if err != nil {
		return nil, fault.New(fault.InvalidArgument, "decode a row of %s: %v", t.Name, err)
	}
	return row, nil
}

// rows implements the functions of a Rows set.
type rows struct{ table *record.Table }

func (r rows) describe(key []byte) string {
	values, _, _ := record.DecodeTuple(key, r.table.Key, nil)
	return fmt.Sprint(values)
}

func (r rows) read(ctx context.Context, s *grid.Services, keys [][]byte) ([][]byte, error) {
	wanted := make([][]record.Value, len(keys))
	for i, key := range keys {
		row, err := DecodeRow(r.table, Item{Key: key})
		if err != nil {
			return nil, err
		}
		wanted[i] = row.Key
	}
	var found []*record.Row
	err := s.Records.View(ctx, func(from record.Reader) (err error) {
		found, err = from.GetMany(r.table, wanted...)
		return err
	})
	values := make([][]byte, len(keys))
	for i, row := range found {
		if row != nil {
			values[i] = AppendRow(make([]byte, 0, row.Bytes()), row)
		}
	}
	return values, err
}

func (r rows) write(ctx context.Context, s *grid.Services, items []Item) error {
	var added, replaced, deleted []*record.Row
	for _, item := range items {
		switch row, err := DecodeRow(r.table, item); {
		case err != nil:
			return err
		case item.Value == nil:
			deleted = append(deleted, row)
		case item.New:
			added = append(added, row)
		default:
			replaced = append(replaced, row)
		}
	}
	return s.Records.Update(ctx, func(tx record.Tx) error {
		for _, row := range deleted {
			if err := tx.Delete(r.table, row.Key...); err != nil {
				return err
			}
		}
		if err := Add(tx, r.table, added); err != nil {
			return err
		}
		return put(tx, r.table, replaced)
	})
}

// Add stores rows that are either new or already stored with the same values. It uses record.Adder
// if the transaction implements it.
func Add(tx record.Tx, t *record.Table, rows []*record.Row) error {
	if adder, ok := tx.(record.Adder); ok && len(rows) > 0 {
		return adder.Add(t, rows...)
	}
	return put(tx, t, rows)
}

func put(tx record.Tx, t *record.Table, rows []*record.Row) error {
	for _, row := range rows {
		if err := tx.Put(t, row); err != nil {
			return err
		}
	}
	return nil
}
