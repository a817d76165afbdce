// Package schema encodes the table definitions that record stores persist, and compares them with
// this release's definitions.
package schema

import (
	"bytes"
	"cmp"
	"errors"
	"fmt"

	"github.com/thronggrid/throng/grid/pack"
	"github.com/thronggrid/throng/grid/record"
)

// Encode serializes a table's definition as the msgpack array [key columns, other columns, indexes,
// versions]. A column is [name, type], and an index is [name, [column name, …]]. A version
// describes one schema upgrade as [number of added columns, their default values, number of added
// indexes]. For compatibility, an empty versions field is omitted.
func Encode(t *record.Table) []byte {
	fields := 3
	if len(t.Versions) > 0 {
		fields = 4
	}
	b := pack.AppendArray(nil, fields)
	for _, columns := range [][]record.Column{t.Key, t.Columns} {
		b = pack.AppendArray(b, len(columns))
		for _, c := range columns {
			b = pack.AppendString(pack.AppendArray(b, 2), c.Name)
			b = pack.AppendUint(b, uint64(c.Type))
		}
	}
	b = pack.AppendArray(b, len(t.Indexes))
	for _, x := range t.Indexes {
		b = pack.AppendString(pack.AppendArray(b, 2), x.Name)
		b = pack.AppendArray(b, len(x.Columns))
		for _, name := range x.Columns {
			b = pack.AppendString(b, name)
		}
	}
	if fields == 3 {
		return b
	}
	b = pack.AppendArray(b, len(t.Versions))
	for _, v := range t.Versions {
		b = pack.AppendUint(pack.AppendArray(b, 3), uint64(len(v.Defaults)))
		b = pack.AppendBytes(b, record.AppendTuple(nil, v.Defaults...))
		b = pack.AppendUint(b, uint64(v.Indexes))
	}
	return b
}

// Decode builds and validates a table from its name and stored schema. The stored schema versions
// have already been applied, so Decode marks them all as available from feature level 1.
func Decode(name string, schema []byte) (*record.Table, error) {
	in := pack.NewCursor(bytes.Clone(schema)) // the default values point into these bytes
	t := &record.Table{Name: name}
	more := in.Fields(3)
	t.Key = decodeColumns(&in)
	t.Columns = decodeColumns(&in)
	for range min(in.Array(), record.IndexesMax+1) {
		more := in.Fields(2)
		x := record.Index{Name: string(in.String())}
		for range min(in.Array(), record.ColumnsMax+1) {
			x.Columns = append(x.Columns, string(in.String()))
		}
		if in.End(more) != nil {
			break
		}
		t.Indexes = append(t.Indexes, x)
	}
	var err error
	if more > 0 && in.Err() == nil {
		err = decodeVersions(&in, t)
		more--
	}
	if err = cmp.Or(err, in.End(more), in.Done()); err != nil {
		return nil, fmt.Errorf("decode the schema of table %q: %w", name, err)
	}
	if err := t.Check(); err != nil {
		return nil, err
	}
	return t, nil
}

// decodeVersions decodes t.Versions. The columns must already be decoded.
func decodeVersions(in *pack.Cursor, t *record.Table) error {
	n := in.Array()
	if n > record.ColumnsMax+record.IndexesMax { // each version adds a column or an index
		return fmt.Errorf("%d versions", n)
	}
	counts, tuples := make([]int, n), make([][]byte, n)
	from := len(t.Columns)
	for i := range n {
		more := in.Fields(3)
		counts[i], tuples[i] = int(min(in.Uint(), record.ColumnsMax+1)), in.Bytes()
		v := record.Version{Level: 1, Indexes: int(min(in.Uint(), record.IndexesMax+1))}
		if err := in.End(more); err != nil {
			return err
		}
		t.Versions = append(t.Versions, v)
		from -= counts[i]
	}
	if from < 0 {
		return errors.New("versions add more columns than there are")
	}
	for i := range n {
		defaults, rest, err := record.DecodeTuple(tuples[i], t.Columns[from:][:counts[i]], nil)
		if err == nil && len(rest) > 0 {
			err = fmt.Errorf("%d trailing bytes", len(rest))
		}
		if err != nil {
			return fmt.Errorf("the defaults of version %d: %w", i+2, err)
		}
		t.Versions[i].Defaults = defaults
		from += counts[i]
	}
	return nil
}

func decodeColumns(in *pack.Cursor) (columns []record.Column) {
	for range min(in.Array(), record.ColumnsMax+1) {
		more := in.Fields(2)
		name, kind := string(in.String()), in.Uint()
		if in.End(more) != nil {
			return columns
		}
		columns = append(columns, record.Column{Name: name, Type: record.Type(min(kind, 255))})
	}
	return columns
}
