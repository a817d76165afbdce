package relay

import (
	"context"
	"slices"

	"github.com/thronggrid/throng/grid/event"
	"github.com/thronggrid/throng/grid/internal/tables"
	"github.com/thronggrid/throng/grid/record"
)

// PageMax is how many kept events are read, sent and removed at a time.
const PageMax = 500

// Queue stores the kept events of each receiver. Its methods take a set with one receiver.
type Queue interface {
	// List returns up to PageMax of the events that follow a key, in order.
	List(ctx context.Context, to event.Receivers, after event.Key) ([]event.Kept, error)
	// Remove removes up to PageMax events. It can be repeated.
	Remove(ctx context.Context, to event.Receivers, events []event.Kept) error
}

// Table is the Queue of the events that record transactions have stored with event.Keep.
type Table struct{ Records record.Store }

// List implements Queue.
func (t Table) List(
	ctx context.Context, to event.Receivers, after event.Key,
) (all []event.Kept, _ error) {
	key := after.RowKey(to)
	page, err := tables.Scan(ctx, t.Records, event.Table,
		record.Range{Prefix: key[:1], From: key[1:], Limit: PageMax + 1}) // From is inclusive
	if err != nil {
		return nil, err
	}
	for _, row := range page.Rows {
		e, err := event.KeptOf(row)
		if err != nil {
			return nil, err
		}
		if e.Key != after && len(all) < PageMax {
			all = append(all, e)
		}
	}
	return all, nil
}

// Remove implements Queue.
func (t Table) Remove(ctx context.Context, to event.Receivers, events []event.Kept) error {
	return t.Records.Update(ctx, func(tx record.Tx) error {
		for _, e := range events {
			if err := tx.Delete(event.Table, e.RowKey(to)...); err != nil {
				return err
			}
		}
		return nil
	})
}

// Discard removes a receiver's events from before a time, in Unix microseconds, and returns their
// number. It is for a receiver that is no longer configured.
func Discard(ctx context.Context, q Queue, to event.Receivers, before int64) (count int, _ error) {
	for {
		page, err := q.List(ctx, to, event.Key{})
		page = slices.DeleteFunc(page, func(e event.Kept) bool { return e.Time >= before })
		if err != nil || len(page) == 0 {
			return count, err
		}
		if err := q.Remove(ctx, to, page); err != nil {
			return count, err
		}
		count += len(page)
	}
}
