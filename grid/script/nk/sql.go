package nk

import (
	"bytes"
	"encoding/json"
	"errors"
	"math"
	"time"

	"github.com/thronggrid/throng/grid/script/gamesql"
)

// parametersMax is the number of parameters that PostgreSQL's protocol can carry.
const parametersMax = math.MaxUint16

// ByteArray is binary data that JavaScript receives as an array of numbers.
type ByteArray []byte

// nk.sql_exec(query: string, args?: any[]): SqlExecResult - Runs a statement on the game's own
// database.
// Differs: reach only [the game's own tables](../howto/sql.md#run-sql); each call is one
// transaction; results are limited to 250,000 rows and 32 MiB
func sqlExec(c Call) {
	c.returnFields(Field{"rows_affected", c.runSQL("sql exec error", false).Affected})
}

// nk.sql_query(query: string, args?: any[]): SqlQueryResult - Runs a query on the game's own
// database and returns the rows.
// Differs: reach only [the game's own tables](../howto/sql.md#run-sql); each call is one
// transaction; results are limited to 250,000 rows and 32 MiB
func sqlQuery(c Call) {
	r := c.runSQL("sql query error", true)
	var rows []any
	for cells := r.Cells; len(cells) > 0; cells = cells[len(r.Columns):] {
		row := make(Dictionary, len(r.Columns))
		for i, name := range r.Columns {
			c.spendBytes(gamesql.ValueBytes + len(cells[i].Data))
			row[i] = Field{name, columnValue(cells[i])}
		}
		// Convert each row right away, so that the script's limits are checked between rows.
		v, _ := c.Convert(row)
		rows = append(rows, v.Native)
	}
	c.Return(rows)
}

// columnValue converts one cell of an SQL result to the value that Nakama would give a script.
func columnValue(cell gamesql.Cell) any {
	switch v := cell.Value().(type) {
	case time.Time:
		return ByLanguage{Lua: v.Unix(), JavaScript: v}
	case []byte:
		return ByLanguage{Lua: cell.Data, JavaScript: ByteArray(v)}
	default:
		return v
	}
}

// runSQL executes the statement in the first argument, with the parameters in the second.
func (c Call) runSQL(failure string, wantsRows bool) (r gamesql.Result) {
	s := gamesql.Statement{Text: c.input(1, "query string"), WantsRows: wantsRows}
	s.Parameters = c.sqlParameters(gamesql.BytesMax - len(s.Text))
	if c.JavaScript {
		failure, s.Language = "failed to exec db query", gamesql.JavaScript
	}
	ctx := c.CallContext()
	var err error
	c.Wait(func() { r, err = gamesql.Run(ctx, c.SQL, s) })
	if errors.Is(err, gamesql.ErrOffline) && !c.Loaded {
		c.warn("a module runs SQL while it loads, which is skipped because " +
			gamesql.ErrOffline.Message)
		return r
	}
	c.check(failure, err)
	return r
}

// sqlParameters reads the SQL parameters in the script's second argument. It raises an error if
// their total size in bytes exceeds room.
func (c Call) sqlParameters(room int) (all []any) {
	const tooLarge = "expects a query and params of up to 32 MiB in total"
	c.expect(room >= 0, 1, tooLarge)
	for key, v := range c.optionalTable(2).entries {
		// Use the keys, because iteration skips the nil elements of a Lua list.
		n := int(key.Number)
		if c.JavaScript {
			n++
		}
		c.expect(key.Kind == KindNumber && n >= 1 && n <= parametersMax, 2,
			"expects a list of up to 65535 params")
		value, size := c.sqlParameter(v)
		c.spendBytes(gamesql.ValueBytes + size)
		room -= gamesql.ValueBytes + size
		c.expect(room >= 0, 2, tooLarge)
		all = append(all, make([]any, max(0, n-len(all)))...)
		all[n-1] = value
	}
	return all
}

// sqlParameter copies a script value for gamesql.Statement.Parameters.
func (c Call) sqlParameter(v Value) (value any, size int) {
	switch v.Kind {
	case KindNil:
		return nil, 0
	case KindBool:
		return v.Truthy, 0
	case KindNumber:
		return v.Number, 0
	case KindString:
		text := v.Text()
		return text, len(text)
	}
	if data, ok := v.Bytes(); ok {
		return bytes.Clone(data), len(data)
	}
	text, err := c.EncodeJSON(v, gamesql.BytesMax, true)
	c.check("invalid SQL parameter", err)
	return json.RawMessage(text), len(text)
}
