package gamedb

import (
	"cmp"
	"database/sql/driver"
	"io"
	"reflect"

	"github.com/jackc/pgx/v5/stdlib"

	"github.com/thronggrid/throng/grid/script/gamesql"
)

// checkedRows reads ahead, because the guard can check a query only after its last row. A result of
// up to gamesql.BytesMax thus fails before the module sees a row, and a larger one at its end.
type checkedRows struct {
	driver.Rows
	columns []column // copied, because the guard's query overwrites the driver's descriptions
	ahead   []driver.Value
	count   int               // of the rows in ahead
	finish  func(error) error // nil once it has been called
}

type column struct {
	name                     string
	scan                     reflect.Type
	length, precision, scale int64
	hasLength, hasScale      bool
}

func checkRows(rows *stdlib.Rows, finish func(error) error) (driver.Rows, error) {
	r := &checkedRows{Rows: rows, finish: finish}
	for i := range rows.Columns() {
		c := column{name: rows.ColumnTypeDatabaseTypeName(i), scan: rows.ColumnTypeScanType(i)}
		c.length, c.hasLength = rows.ColumnTypeLength(i)
		c.precision, c.scale, c.hasScale = rows.ColumnTypePrecisionScale(i)
		r.columns = append(r.columns, c)
	}
	row := make([]driver.Value, len(r.columns))
	for size := 0; size < gamesql.BytesMax; r.count++ {
		if err := r.read(row); err == io.EOF {
			break
		} else if err != nil {
			return nil, err
		}
		for _, v := range row {
			text, _ := v.(string)
			data, _ := v.([]byte)
			r.ahead, size = append(r.ahead, v), size+gamesql.ValueBytes+len(text)+len(data)
		}
	}
	return r, nil
}

func (r *checkedRows) read(row []driver.Value) error {
	if r.finish == nil {
		return io.EOF
	} else if err := r.Rows.Next(row); err != nil {
		return cmp.Or(r.Close(), err)
	}
	return nil
}

func (r *checkedRows) Next(row []driver.Value) error {
	if r.count == 0 {
		return r.read(row)
	}
	r.ahead, r.count = r.ahead[copy(row, r.ahead):], r.count-1
	return nil
}

func (r *checkedRows) Close() (err error) {
	if r.finish != nil {
		err, r.finish = r.finish(r.Rows.Close()), nil
	}
	return err
}

func (r *checkedRows) ColumnTypeDatabaseTypeName(i int) string { return r.columns[i].name }
func (r *checkedRows) ColumnTypeScanType(i int) reflect.Type   { return r.columns[i].scan }
func (r *checkedRows) ColumnTypeLength(i int) (int64, bool) {
	return r.columns[i].length, r.columns[i].hasLength
}
func (r *checkedRows) ColumnTypePrecisionScale(i int) (_, _ int64, _ bool) {
	return r.columns[i].precision, r.columns[i].scale, r.columns[i].hasScale
}
