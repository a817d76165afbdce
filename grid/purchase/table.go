package purchase

import (
	"cmp"
	"context"
	"fmt"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/internal/tables"
	"github.com/thronggrid/throng/grid/pack"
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
	t := &record.Table{
		Name: name,
		Key:  []record.Column{{Name: "transaction_id", Type: record.TypeString}},
		Columns: []record.Column{
			{Name: "user_id", Type: record.TypeUUID}, {Name: "product_id", Type: record.TypeString},
			{Name: "store", Type: record.TypeUint}, {Name: "environment", Type: record.TypeUint}},
		Indexes: append(indexes,
			record.Index{Name: byUser, Columns: []string{"user_id", "purchased"}},
			record.Index{Name: byTime, Columns: []string{"purchased"}}),
	}
	for _, name := range []string{
		"purchased", "created", "updated", "refunded", "reversed", "expires", "period", "as_of",
	} {
		t.Columns = append(t.Columns, record.Column{Name: name, Type: record.TypeInt})
	}
	return t
}

// times returns the time fields in the order of their columns.
func (p *Purchase) times() []*int64 {
	return []*int64{&p.Purchased, &p.Created, &p.Updated, &p.Refunded, &p.Reversed, &p.Expires,
		&p.Period, &p.AsOf}
}

func tableOf(subscriptions bool) *record.Table {
	if subscriptions {
		return Subscriptions
	}
	return Purchases
}

// Row returns p as a row of Purchases or Subscriptions.
func (p *Purchase) Row() *record.Row {
	row := &record.Row{Key: []record.Value{record.String(p.Transaction)},
		Columns: []record.Value{record.UUID(p.User), record.String(p.Product),
			record.Uint(uint64(p.Store)), record.Uint(uint64(p.Environment))},
		Doc: pack.AppendMap(nil, 2)}
	for _, t := range p.times() {
		row.Columns = append(row.Columns, record.Int(*t))
	}
	for _, text := range []string{"response", p.Response, "notification", p.Notification} {
		row.Doc = pack.AppendString(row.Doc, text)
	}
	return row
}

// parse decodes a row of table t. It returns nil for a nil row.
func parse(t *record.Table, row *record.Row) (*Purchase, error) {
	if row == nil {
		return nil, nil
	}
	c := row.Columns
	p := &Purchase{Subscription: t == Subscriptions, Transaction: row.Key[0].Text(),
		User: c[0].UUID(), Product: c[1].Text(),
		Store: Store(c[2].Uint()), Environment: Environment(c[3].Uint())}
	for i, t := range p.times() {
		*t = c[4+i].Int()
	}
	in := pack.NewCursor(row.Doc)
	for range in.Map() {
		switch string(in.String()) {
		case "response":
			p.Response = string(in.String())
		case "notification":
			p.Notification = string(in.String())
		default:
			in.Skip()
		}
	}
	if err := in.Done(); err != nil {
		return nil, fmt.Errorf("decode a row of %s (user %v): %w", t.Name, p.User, err)
	}
	return p, nil
}

// get reads a purchase or a subscription. It returns nil if there is none.
func get(v record.Reader, subscription bool, transaction string) (*Purchase, error) {
	row, err := v.Get(tableOf(subscription), record.String(transaction))
	if err != nil {
		return nil, err
	}
	return parse(tableOf(subscription), row)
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
