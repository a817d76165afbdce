package tables

import (
	"context"

	"github.com/thronggrid/throng/grid/record"
)

// Revise calls change for each row of a range, in one transaction per page. It finds the rows
// outside the transactions, so that a range of many owners does not hold up other writes. The
// callback gets the current row, which may have left the range meanwhile.
func Revise(
	ctx context.Context, s record.Store, t *record.Table, r record.Range,
	change func(record.Tx, *record.Row) error,
) error {
	for r.Limit = 100; ; {
		page, err := Scan(ctx, s, t, r)
		if err != nil || len(page.Rows) == 0 {
			return err
		}
		keys := make([][]record.Value, len(page.Rows))
		for i, row := range page.Rows {
			keys[i] = row.Key
		}
		err = s.Update(ctx, func(tx record.Tx) error {
			rows, err := tx.GetMany(t, keys...)
			for i := 0; i < len(rows) && err == nil; i++ {
				if rows[i] != nil {
					err = change(tx, rows[i])
				}
			}
			return err
		})
		if r.After = page.Next; err != nil || r.After == nil {
			return err
		}
	}
}

// ByExpiry is the index of a table whose first column, "expires", is a time in Unix microseconds.
var ByExpiry = record.Index{Name: "by_expiry", Columns: []string{"expires"}}

// Expired returns the range of ByExpiry that has expired at the given time.
func Expired(now int64) record.Range {
	return record.Range{Index: ByExpiry.Name, To: []record.Value{record.Int(now)}}
}

// Expire deletes the expired rows of a table that has the index ByExpiry.
func Expire(ctx context.Context, s record.Store, t *record.Table, now int64) error {
	return Revise(ctx, s, t, Expired(now), func(tx record.Tx, row *record.Row) error {
		if row.Columns[0].Int() > now {
			return nil
		}
		return tx.Delete(t, row.Key...)
	})
}
