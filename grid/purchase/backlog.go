package purchase

import (
	"context"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/internal/tables"
	"github.com/thronggrid/throng/grid/record"
)

// unacknowledged holds one row for each Acknowledgement in the Backlog.
var unacknowledged = &record.Table{
	Name: "iap_unacknowledged",
	Key:  []record.Column{{Name: "token", Type: record.TypeString}},
	Columns: []record.Column{{Name: "app", Type: record.TypeString},
		{Name: "resource", Type: record.TypeString}, {Name: "product_id", Type: record.TypeString}},
}

// Acknowledgement identifies a recorded purchase that must be confirmed to Google.
type Acknowledgement struct {
	Token    string
	App      string // the package name; empty if it is not known
	Resource string // "products" or "subscriptions"
	Product  string
}

// Backlog stores the acknowledgements that Google has not accepted yet, so that they outlive the
// node that sends them. All nodes of a cluster share it.
type Backlog struct{ Services *grid.Services }

// Add stores an acknowledgement.
func (b *Backlog) Add(ctx context.Context, a Acknowledgement) error {
	return b.Services.Records.Update(ctx, func(tx record.Tx) error {
		return tx.Put(unacknowledged, &record.Row{Key: []record.Value{record.String(a.Token)},
			Columns: []record.Value{
				record.String(a.App), record.String(a.Resource), record.String(a.Product)}})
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
	if !b.Services.AtLevel(level) {
		return nil
	}
	for rows := (record.Range{Limit: PageMax}); ; {
		page, err := tables.Scan(ctx, b.Services.Records, unacknowledged, rows)
		for _, row := range page.Rows {
			c := row.Columns
			f(Acknowledgement{row.Key[0].Text(), c[0].Text(), c[1].Text(), c[2].Text()})
		}
		if rows.After = page.Next; err != nil || rows.After == nil {
			return err
		}
	}
}
