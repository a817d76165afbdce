package importer

import (
	"fmt"

	"github.com/thronggrid/throng/grid/core/bulk"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/purchase"
	"github.com/thronggrid/throng/grid/record"
)

var (
	purchaseTable     = receiptTable("purchase", purchase.Purchases)
	subscriptionTable = receiptTable("subscription", purchase.Subscriptions)
)

// receiptTable imports Nakama's purchases or subscriptions. It includes the rows of deleted
// players, whose receipts could otherwise be redeemed again.
func receiptTable(name string, to *record.Table) Table {
	set := bulk.Rows(to)
	return Table{Name: name, Sets: []*bulk.Set{set}, Read: func(r *Reader) error {
		const noTime = "null::timestamptz"
		text := func(column string) string { return r.Column(name, column, "'{}'") + "::text" }
		own := ownTransactionID(name, "transaction_id") + ", " + noTime + ", ''::text"
		if to == purchase.Subscriptions {
			own = ownTransactionID(name, "original_transaction_id") + ", expire_time, " +
				text("raw_notification")
		}
		query := fmt.Sprintf(`select %s, %s, %s, product_id, store, environment,
			coalesce(user_id, '00000000-0000-0000-0000-000000000000'),
			purchase_time, create_time, update_time from %s`,
			own, text("raw_response"), r.Column(name, "refund_time", noTime), name)
		var p purchase.Purchase
		var store int
		err := r.Each(query, []any{&p.Transaction, (*Time)(&p.Expires), &p.Notification,
			&p.Response, (*Time)(&p.Refunded), &p.Product, &store, &p.Environment, &p.User,
			(*Time)(&p.Purchased), (*Time)(&p.Created), (*Time)(&p.Updated),
		}, func() error {
			p.SetStore(store)
			p.SetUniqueID(p.Transaction)
			putPurchase(r, set, p)
			return nil
		})
		if err != nil || to != purchase.Purchases {
			return err
		}
		return putLowerCaseSamsungIDs(r, set)
	}}
}

// ownTransactionID returns the SQL for a transaction id without the "#CODE" that an export by
// release 0.6.0 has added. With the code, the receipt could be redeemed again.
func ownTransactionID(table, column string) string {
	bare := fmt.Sprintf("regexp_replace(%[1]s.%[2]s, '#' || %[1]s.store::text || '$', '')",
		table, column)
	return fmt.Sprintf(`case when store < %[4]d then %[2]s else coalesce((select o.%[2]s
		from %[1]s o where o.%[2]s = %[3]s and o.store < %[1]s.store), %[2]s) end`,
		table, column, bare, purchase.Custom)
}

// putLowerCaseSamsungIDs adds an ownerless row for each hexadecimal Samsung ID that Nakama has only
// with capitals. Throng looks such IDs up in lower case, so their receipts would count as new.
func putLowerCaseSamsungIDs(r *Reader, set *bulk.Set) error {
	p := purchase.Purchase{Store: purchase.Samsung, Response: "{}"}
	query := fmt.Sprintf(`select lower(transaction_id), min(product_id), min(create_time)
		from purchase p where store = %d and transaction_id ~* '^([0-9a-f]{2})+$'
		and not exists (select 1 from purchase where transaction_id = lower(p.transaction_id))
		group by 1`, p.Store)
	return r.Each(query, []any{&p.Transaction, &p.Product, (*Time)(&p.Created)}, func() error {
		r.Note(fmt.Sprintf("transaction %.40q", p.Transaction), "a Samsung ID has capitals",
			"its lower-case form is also recorded, without an owner")
		putPurchase(r, set, p)
		return nil
	})
}

func putPurchase(r *Reader, set *bulk.Set, p purchase.Purchase) {
	name := fmt.Sprintf("transaction %.40q of user %v", p.Transaction, p.User)
	bare := p // imported responses may exceed purchase.ResponseBytesMax
	bare.Response, bare.Notification = "{}", "{}"
	if err := bare.Check(); err != nil {
		r.Misfit(name+": "+fault.Of(err).Message, "the purchase has an invalid field",
			"correct the row; if it is skipped, its receipt can be redeemed again")
		return
	}
	row := p.Row()
	if len(row.Doc) > record.DocumentBytesMax {
		r.Note(name, "the store's response to a purchase is too large for a row",
			"the purchase is imported without the response")
		row = bare.Row()
	}
	r.PutRow(set, row)
}
