package event

import (
	"context"

	"github.com/thronggrid/throng/grid/record"
)

// Carrier is a record transaction with an event batch. A type that wraps a transaction should
// implement Carrier by calling event.Of on the wrapped transaction.
type Carrier interface{ Events() *Batch }

// Of returns a transaction's event batch, or nil if its events are discarded.
func Of(tx record.Tx) *Batch {
	if c, is := tx.(Carrier); is {
		return c.Events()
	}
	return nil
}

// Over wraps store so that each transaction has an event batch, which is flushed on commit. The
// wrapped transactions do not implement record.Adder. The chat archive needs that interface, so it
// uses the unwrapped store.
func (s *Stream) Over(store record.Store) record.Store {
	if s == nil {
		return store
	}
	return &eventStore{store, s}
}

type eventStore struct {
	record.Store
	stream *Stream
}

// Update implements record.Store.
func (t *eventStore) Update(ctx context.Context, f func(record.Tx) error) error {
	var last *Batch // events of the transaction's latest attempt; a retry discards earlier events
	err := t.Store.Update(ctx, func(tx record.Tx) error {
		last = t.stream.NewBatch()
		if database, is := tx.(record.Prefetcher); is {
			return f(&prefetchCarrier{carrier{tx, last}, database})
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

type prefetchCarrier struct {
	carrier
	record.Prefetcher
}
