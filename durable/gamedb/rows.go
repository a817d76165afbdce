package gamedb

import (
	"math"
	"time"

	"github.com/jackc/pgx/v5/pgconn"
	"github.com/jackc/pgx/v5/pgtype"

	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/script/gamesql"
)

// formats selects the binary format for the columns that scripts do not receive as text. These are
// the types that pgx's database/sql driver decodes, because Nakama uses that driver.
func formats(columns []pgconn.FieldDescription) []int16 {
	all := make([]int16, len(columns))
	for i, c := range columns {
		switch c.DataTypeOID {
		case pgtype.BoolOID, pgtype.Int2OID, pgtype.Int4OID, pgtype.Int8OID, pgtype.OIDOID,
			pgtype.CIDOID, pgtype.XIDOID, pgtype.Float4OID, pgtype.Float8OID, pgtype.DateOID,
			pgtype.TimestampOID, pgtype.TimestamptzOID, pgtype.ByteaOID, pgtype.JSONOID,
			pgtype.JSONBOID, pgtype.XMLOID:
			all[i] = pgtype.BinaryFormatCode
		}
	}
	return all
}

// readRows adds the columns and rows to a result, and stops as soon as it exceeds a limit.
func readRows(rows *pgconn.ResultReader, types *pgtype.Map, r *gamesql.Result) error {
	columns, size := rows.FieldDescriptions(), 0
	for _, c := range columns {
		r.Columns = append(r.Columns, c.Name)
	}
	for n := 0; rows.NextRow(); n++ {
		if n == gamesql.RowsMax {
			return errRows
		}
		for i, raw := range rows.Values() {
			if size += gamesql.ValueBytes + len(raw); size > gamesql.BytesMax {
				return errBytes
			}
			cell, err := decodeCell(types, columns[i], raw)
			if err != nil {
				return fault.New(fault.Internal, "decode column %s: %v", columns[i].Name, err)
			}
			r.Cells = append(r.Cells, cell)
		}
	}
	return nil
}

func decodeCell(
	types *pgtype.Map, column pgconn.FieldDescription, raw []byte,
) (c gamesql.Cell, _ error) {
	t, known := types.TypeForOID(column.DataTypeOID)
	switch {
	case raw == nil:
		return c, nil
	case column.Format == pgtype.TextFormatCode || !known:
		return gamesql.Cell{Type: gamesql.Text, Data: string(raw)}, nil
	}
	v, err := t.Codec.DecodeDatabaseSQLValue(types, t.OID, column.Format, raw)
	switch v := v.(type) {
	case bool:
		if c.Type = gamesql.Bool; v {
			c.Number = 1
		}
	case int64:
		c.Type, c.Number = gamesql.Integer, v
	case float64:
		c.Type, c.Number = gamesql.Float, int64(math.Float64bits(v))
	case time.Time:
		c.Type, c.Number = gamesql.Time, v.UnixMicro()
	case string: // an infinite time
		c.Type, c.Data = gamesql.Text, v
	case []byte:
		c.Type, c.Data = gamesql.Bytes, string(v)
	}
	return c, err
}
