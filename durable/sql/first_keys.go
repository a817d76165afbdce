package sql

import (
	"fmt"
	"strings"

	"github.com/thronggrid/throng/grid/record"
)

var _ record.FirstKeysReader = (*tx)(nil)

// FirstKeys implements record.FirstKeysReader.
func (x *tx) FirstKeys(
	t *record.Table, after []byte, rowsMax int,
) (keys [][]record.Value, _ error) {
	s, err := x.shape(t)
	if err != nil {
		return nil, err
	}
	columns := names(t.Key)
	text := fmt.Sprintf("SELECT DISTINCT ON (%[1]s) %[2]s FROM "+
		"(SELECT %[2]s FROM %[3]s WHERE %[1]s > $1 ORDER BY %[2]s LIMIT %[4]d) AS p "+
		"ORDER BY %[2]s LIMIT %[5]d", columns[0], strings.Join(columns, ", "), quote(t.Name),
		rowsMax, record.FirstKeysMax)
	err = x.ask(nil, &query{text: text, args: []any{argument(record.Bytes(after))},
		into: &target{shape: s, columns: t.Key, keyOnly: true}, more: &s.more.scan,
		each: func(row *record.Row, _ int64) { keys = append(keys, row.Key) }})
	return keys, err
}
