package sql

import (
	"github.com/thronggrid/throng/grid/record"
)

// argument converts a value to a pgx query argument.
func argument(v record.Value) any {
	switch v.Type() {
	case record.TypeUint, record.TypeInt:
		return number(v)
	case record.TypeUUID:
		return v.UUID()
	}
	return text(v)
}

func arguments(values []record.Value) []any {
	out := make([]any, len(values))
	for i, v := range values {
		out[i] = argument(v)
	}
	return out
}

func number(v record.Value) int64 {
	if v.Type() == record.TypeUint {
		return int64(v.Uint())
	}
	return v.Int()
}

func text(v record.Value) []byte {
	if v.Type() == record.TypeString {
		return []byte(v.Text())
	}
	if b := v.Bytes(); b != nil {
		return b
	}
	return []byte{} // pgx would send a nil slice as NULL
}

// lists transposes tuples into one array argument per column.
func lists(columns []record.Column, tuples [][]record.Value) []any {
	return listed(columns, len(tuples), func(row, column int) record.Value {
		return tuples[row][column]
	})
}

// listed builds one array argument per column, getting each value from the callback.
func listed(columns []record.Column, rows int, at func(row, column int) record.Value) []any {
	out := make([]any, len(columns), len(columns)+2)
	for i, c := range columns {
		switch c.Type {
		case record.TypeUint, record.TypeInt:
			out[i] = list(rows, i, at, number)
		case record.TypeUUID:
			out[i] = list(rows, i, at, record.Value.UUID)
		default:
			out[i] = list(rows, i, at, text)
		}
	}
	return out
}

func list[T any](
	rows, column int, at func(row, column int) record.Value, as func(record.Value) T,
) []T {
	out := make([]T, rows)
	for i := range out {
		out[i] = as(at(i, column))
	}
	return out
}

// lists transposes rows into one array argument per column, without the document.
func (s *shape) lists(rows []*record.Row) []any {
	return listed(s.columns, len(rows), func(row, column int) record.Value {
		if n := column - len(s.Key); n >= 0 {
			return rows[row].Columns[n]
		}
		return rows[row].Key[column]
	})
}
