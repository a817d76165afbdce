// Package tables implements the record table access patterns that several features share: reading
// one page or one set of rows, and deleting a large range in batches. It keeps no state beyond
// one request.
package tables

import (
	"context"
	"slices"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/record"
)

// Keys returns one row key for each id. Each key consists of the prefix values followed by the id.
func Keys(ids []grid.ID, prefix ...record.Value) [][]record.Value {
	keys := make([][]record.Value, len(ids))
	values := make([]record.Value, 0, len(ids)*(len(prefix)+1))
	for i, id := range ids {
		key := append(append(values, prefix...), record.UUID(id))
		keys[i], values = slices.Clip(key), key[len(key):]
	}
	return keys
}

// GetMany reads the rows with the given keys in a new read-only transaction. A missing row is nil.
func GetMany(
	ctx context.Context, s record.Store, t *record.Table, keys ...[]record.Value,
) (rows []*record.Row, err error) {
	err = s.View(ctx, func(v record.Reader) (err error) {
		record.Preload(v, record.Read{Table: t, Keys: keys})
		rows, err = v.GetMany(t, keys...)
		return err
	})
	return rows, err
}

// Scan reads one page of a range of rows in a new read-only transaction.
func Scan(
	ctx context.Context, s record.Store, t *record.Table, r record.Range,
) (page record.Page, err error) {
	err = s.View(ctx, func(v record.Reader) (err error) {
		record.Preload(v, record.Read{Table: t, Range: r})
		page, err = v.Scan(t, r)
		return err
	})
	return page, err
}

// Delete deletes the given rows from table t.
func Delete(tx record.Tx, t *record.Table, rows []*record.Row) error {
	for _, row := range rows {
		if err := tx.Delete(t, row.Key...); err != nil {
			return err
		}
	}
	return nil
}

// Prefetch lets a database read a plan's rows in one round trip, in a transaction that is not
// batched.
func Prefetch(tx record.Tx, p *record.Plan) error {
	if database, is := tx.(record.Prefetcher); is {
		return database.Prefetch(p)
	}
	return nil
}

// Drain empties a range of rows, using one transaction per page. The remove callback must delete
// every row of its page, because each transaction scans from the start of the range. The callback
// runs at least once, even if the range is empty.
func Drain(
	ctx context.Context, s record.Store, t *record.Table, r record.Range,
	remove func(record.Tx, record.Page) error,
) (err error) {
	for more := true; more && err == nil; {
		err = s.Update(ctx, func(tx record.Tx) error {
			page, err := tx.Scan(t, r)
			if err != nil {
				return err
			}
			more = page.Next != nil
			return remove(tx, page)
		})
	}
	return err
}
