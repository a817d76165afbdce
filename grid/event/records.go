package event

import (
	"context"

	"github.com/thronggrid/throng/grid/record"
)

// Carrier is a record transaction that has a batch. What wraps a transaction is one, too, and
// returns Of the one inside.
type Carrier interface{ Events() *Batch }

// Of returns the batch of a transaction; nil: its events go nowhere.
func Of(tx record.Tx) *Batch {
	if c, is := tx.(Carrier); is {
		return c.Events()
	}
	return nil
}

// Over returns a store whose transactions have a batch, which is handed on once they are committed.
// They are no record.Adder: the archive takes the store as it is.
func (s *Stream) Over(store record.Store) record.Store {
	if s == nil {
		return store
	}
	return &telling{store, s}
}

type telling struct {
	record.Store
	stream *Stream
}

// Update implements record.Store.
func (t *telling) Update(ctx context.Context, f func(record.Tx) error) error {
	var last *Batch // each try has its own
	err := t.Store.Update(ctx, func(tx record.Tx) error {
		last = t.stream.NewBatch()
		if database, is := tx.(far); is {
			return f(&farCarrier{carrier{tx, last}, database})
		}
		return f(&carrier{tx, last})
	})
	if err == nil {
		last.Flush()
	}
	return err
}

type carrier struct {
	record.Tx
	batch *Batch
}

// Events implements Carrier.
func (c *carrier) Events() *Batch { return c.batch }

// far is what package record/commit looks for in the transactions of a database.
type far interface {
	Ahead(tables []*record.Table, keys [][]record.Value) error
}

type farCarrier struct {
	carrier
	far
}
