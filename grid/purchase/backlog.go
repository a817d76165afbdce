package purchase

import (
	"cmp"
	"context"
	"time"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/internal/tables"
	"github.com/thronggrid/throng/grid/record"
)

// unacknowledged holds one row for each Acknowledgement in the Backlog.
var unacknowledged = Acknowledgement{}.table(record.Table{Name: "iap_unacknowledged"})

// Acknowledgement identifies a recorded purchase that must be confirmed to Google.
//
//codec:generate row
type Acknowledgement struct {
	Token    string `key:"token"`
	App      string `column:"app"`      // the package name; empty if it is not known
	Resource string `column:"resource"` // "products" or "subscriptions"
	Product  string `column:"product_id"`
}

// Backlog stores unfinished work, so that it outlives the node that does it: the acknowledgements
// that Google has not accepted yet, and the tasks for notifications. All nodes share it.
type Backlog struct{ Services *grid.Services }

// Add stores an acknowledgement.
func (b *Backlog) Add(ctx context.Context, a Acknowledgement) error {
	return b.Services.Records.Update(ctx, func(tx record.Tx) error {
		return tx.Put(unacknowledged, a.row())
	})
}

// Remove deletes an acknowledgement, if it is stored.
func (b *Backlog) Remove(ctx context.Context, a Acknowledgement) error {
	return b.Services.Records.Update(ctx, func(tx record.Tx) error {
		return tx.Delete(unacknowledged, record.String(a.Token))
	})
}

// Each calls f for each stored acknowledgement, outside any transaction.
func (b *Backlog) Each(ctx context.Context, f func(Acknowledgement)) error {
	return b.each(ctx, unacknowledged, record.Range{}, func(row *record.Row) error {
		f(acknowledgementOf(row))
		return nil
	})
}

// each calls f for each row in a range, outside any transaction.
func (b *Backlog) each(
	ctx context.Context, t *record.Table, rows record.Range, f func(*record.Row) error,
) error {
	for rows.Limit = PageMax; b.Queues(); {
		page, err := tables.Scan(ctx, b.Services.Records, t, rows)
		for _, row := range page.Rows {
			err = cmp.Or(err, f(row))
		}
		if rows.After = page.Next; err != nil || rows.After == nil {
			return err
		}
	}
	return nil
}

// Throttle enforces a store's quota for the whole cluster. It allows a burst of calls with the same
// name, and then one for each interval. Other calls fail with UNAVAILABLE.
func (b *Backlog) Throttle(ctx context.Context, name string, burst int, each time.Duration) error {
	if !b.Queues() {
		return record.ErrNone
	}
	return b.update(ctx, func(tx record.Tx, now int64) error {
		id := grid.UserID("quota", name)
		until, err := getNumber(tx, deliveries, id)
		if until = max(until, now) + each.Microseconds(); err != nil {
			return err
		}
		if until-now > int64(burst)*each.Microseconds() {
			return Unavailable("the quota for %s is used up for now", name)
		}
		return putNumber(tx, deliveries, id, until)
	})
}
