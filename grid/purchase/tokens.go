package purchase

import (
	"context"
	"strings"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/internal/tables"
	"github.com/thronggrid/throng/grid/record"
)

// tokens maps Google's purchase tokens to transaction IDs. It has the tokens that continue an
// earlier subscription, and the tokens that a player tried to validate before paying.
var tokens = &record.Table{
	Name:    "iap_tokens",
	Key:     []record.Column{{Name: "token", Type: record.TypeString}},
	Columns: []record.Column{{Name: "transaction_id", Type: record.TypeString}},
}

// ItemID returns the transaction ID of one product in a Google purchase that has several.
func ItemID(transaction, product string) string { return transaction + "#" + product }

// SplitItemID reverses ItemID. It returns other IDs unchanged, without a product.
func SplitItemID(id string) (transaction, product string) {
	transaction, product, _ = strings.Cut(id, "#")
	return transaction, product
}

// Link stores the transaction ID of a token. It does nothing without record tables.
func (b *Backlog) Link(ctx context.Context, token, transaction string) error {
	if !b.Queues() {
		return nil
	}
	return b.Services.Records.Update(ctx, func(tx record.Tx) error {
		return tx.Put(tokens, &record.Row{Key: []record.Value{record.String(token)},
			Columns: []record.Value{record.String(transaction)}})
	})
}

// Linked returns the transaction ID that Link stored for a token, or "".
func (b *Backlog) Linked(ctx context.Context, token string) (string, error) {
	if !b.Queues() {
		return "", nil
	}
	key := []record.Value{record.String(token)}
	rows, err := tables.GetMany(ctx, b.Services.Records, tokens, key)
	if err != nil || rows[0] == nil {
		return "", err
	}
	return rows[0].Columns[0].Text(), nil
}

// Items returns the purchase with a transaction ID, and then those with an ItemID based on it.
// It leaves out the purchases of providers.
func (b *Backlog) Items(
	ctx context.Context, subscriptions bool, transaction string,
) (all []Purchase, _ error) {
	t := tableOf(subscriptions)
	err := b.each(ctx, t, record.Range{From: []record.Value{record.String(transaction)},
		To: []record.Value{record.String(transaction + "$")}}, func(row *record.Row) error {
		p, err := parse(t, row)
		if err != nil || p.Store == Custom {
			return err
		}
		if id, _ := SplitItemID(p.Transaction); id == transaction {
			all = append(all, *p)
		}
		return nil
	})
	return all, err
}

// underOtherID returns p with the other ID that Google may have reported for it; see find.
func (p *Purchase) underOtherID() (other Purchase, ok bool) {
	if p.Store != Google {
		return other, false
	}
	other = *p
	token, product := SplitItemID(p.Transaction)
	other.Transaction = token
	if product == "" && !p.Subscription {
		other.Transaction = ItemID(token, p.Product)
	}
	return other, len(other.Transaction) <= IDBytesMax
}

// find is like lookUp, but also knows that Google describes an item of a bundle both alone and with
// the others. The two reports must not both be new. A new add-on gets its subscription's owner.
func (p *Purchase) find(v record.Reader) (*Purchase, error) {
	old, err := p.lookUp(v)
	other, ok := p.underOtherID()
	if old != nil || err != nil || !ok {
		return old, err
	}
	old, err = other.lookUp(v)
	switch {
	case old == nil, !p.Subscription && old.Product == p.Product:
		return old, err
	case p.Subscription && old.User != (grid.ID{}):
		p.User = old.User
	}
	return nil, nil
}
