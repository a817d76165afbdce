package purchase

import (
	"cmp"
	"context"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/internal/tables"
	"github.com/thronggrid/throng/grid/record"
)

const byUser, byTime, byProduct = "by_user", "by_time", "by_product"

// Purchases stores one-time purchases, and Subscriptions stores subscriptions.
var (
	Purchases     = newTable("iap_purchases")
	Subscriptions = newTable("iap_subscriptions",
		record.Index{Name: byProduct, Columns: []string{"user_id", "product_id", "expires"}})
)

func newTable(name string, indexes ...record.Index) *record.Table {
	return Purchase{}.table(record.Table{Name: name, Indexes: append(indexes,
		record.Index{Name: byUser, Columns: []string{"user_id", "purchased"}},
		record.Index{Name: byTime, Columns: []string{"purchased"}})})
}

func tableOf(subscriptions bool) *record.Table {
	if subscriptions {
		return Subscriptions
	}
	return Purchases
}

// parse decodes a row of table t. It returns nil for a nil row.
func parse(t *record.Table, row *record.Row) (*Purchase, error) {
	if row == nil {
		return nil, nil
	}
	p, err := Exported(row)
	if err != nil {
		return nil, err
	}
	p.Subscription = t == Subscriptions
	return &p, nil
}

// get reads a purchase or a subscription. It returns nil if there is none.
func get(v record.Reader, subscription bool, key string) (*Purchase, error) {
	row, err := v.Get(tableOf(subscription), record.String(key))
	if err != nil {
		return nil, err
	}
	return parse(tableOf(subscription), row)
}

// Any reports whether a user has a purchase or a subscription, even a refunded or expired one.
func Any(ctx context.Context, store record.Store, user grid.ID) (bool, error) {
	owned := record.Range{Index: byUser, Prefix: []record.Value{record.UUID(user)}, Limit: 1}
	for _, t := range []*record.Table{Purchases, Subscriptions} {
		page, err := tables.Scan(ctx, store, t, owned)
		if err != nil || len(page.Rows) > 0 {
			return len(page.Rows) > 0, err
		}
	}
	return false, nil
}

// deleteUser removes the owner and the store's messages from a user's rows, and deletes their
// callbacks. The rows remain, so that no receipt counts as new again.
func deleteUser(ctx context.Context, store record.Store, user grid.ID) error {
	if user == (grid.ID{}) {
		return nil
	}
	owned := record.Range{Index: byUser, Prefix: []record.Value{record.UUID(user)}, Limit: PageMax,
		Loose: true}
	for _, t := range []*record.Table{Purchases, Subscriptions} {
		err := tables.Drain(ctx, store, t, owned, func(tx record.Tx, page record.Page) error {
			for _, row := range page.Rows {
				p, err := parse(t, row)
				if err != nil {
					return err
				}
				p.User, p.Response, p.Notification = grid.ID{}, "{}", ""
				task, err := firstTask(tx, queueOf(p.Subject()))
				for task != nil && err == nil {
					task, err = pop(tx, task)
				}
				if err := cmp.Or(err, tx.Put(t, p.Row())); err != nil {
					return err
				}
			}
			return nil
		})
		if err != nil {
			return err
		}
	}
	return nil
}
