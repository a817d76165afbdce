package gridtest

import (
	"context"
	"sync/atomic"

	"github.com/thronggrid/throng/grid/record"
)

// CountingStore is a record store that counts the rows that are scanned or looked up.
type CountingStore struct {
	record.Store
	Rows atomic.Int64
}

// View implements record.Store.
func (s *CountingStore) View(ctx context.Context, f func(record.Reader) error) error {
	return s.Store.View(ctx, func(r record.Reader) error { return f(countingTx{nil, r, &s.Rows}) })
}

// Update implements record.Store.
func (s *CountingStore) Update(ctx context.Context, f func(record.Tx) error) error {
	return s.Store.Update(ctx, func(tx record.Tx) error { return f(countingTx{tx, tx, &s.Rows}) })
}

type countingTx struct {
	record.Tx // nil in a read-only transaction
	reader    record.Reader
	rows      *atomic.Int64
}

func (c countingTx) Get(t *record.Table, key ...record.Value) (*record.Row, error) {
	c.rows.Add(1)
	return c.reader.Get(t, key...)
}

func (c countingTx) GetMany(t *record.Table, keys ...[]record.Value) ([]*record.Row, error) {
	c.rows.Add(int64(len(keys)))
	return c.reader.GetMany(t, keys...)
}

func (c countingTx) Scan(t *record.Table, r record.Range) (record.Page, error) {
	page, err := c.reader.Scan(t, r)
	c.rows.Add(int64(len(page.Rows)))
	return page, err
}
