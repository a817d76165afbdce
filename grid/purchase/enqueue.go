package purchase

import (
	"cmp"
	"context"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/record"
)

// marks holds numbers by ID: the counts of tasks, the times of each payment's latest refund and
// reversal that a store has notified, and whether a subscription was ever reported as expired.
var marks = &record.Table{
	Name:    "iap_marks",
	Key:     []record.Column{{Name: "id", Type: record.TypeUUID}},
	Columns: []record.Column{{Name: "number", Type: record.TypeInt}},
}

// getNumber reads a row of marks or deliveries. It returns 0 if there is none.
func getNumber(v record.Reader, t *record.Table, id grid.ID) (int64, error) {
	row, err := v.Get(t, record.UUID(id))
	if row == nil {
		return 0, err
	}
	return row.Columns[0].Int(), err
}

func putNumber(tx record.Tx, t *record.Table, id grid.ID, n int64) error {
	return tx.Put(t, &record.Row{
		Key: []record.Value{record.UUID(id)}, Columns: []record.Value{record.Int(n)}})
}

// Notify records a notification, and queues its callback unless the game has no use for it. It
// returns the stored purchase, and can be repeated.
func (b *Backlog) Notify(ctx context.Context, n Notification) (stored *Purchase, err error) {
	if n.Type == Refunded || n.Type == RefundReversed {
		if err := b.Services.Records.Update(ctx, n.seedMarks); err != nil {
			return nil, err
		}
	}
	stored, err = Client{Calls: b.Services.Calls}.Save(ctx, n.Purchase)
	if err != nil || n.Type == "" || stored.ignores(&n.Purchase) {
		return stored, err
	}
	n.Purchase.Transaction = stored.Transaction
	n.Purchase.Variant = stored.Variant
	mayOmitCount := b.Services.Calls.AtLevel(uncountedLevel)
	return stored, b.update(ctx,
		func(tx record.Tx, now int64) error { return n.enqueue(tx, now, mayOmitCount) })
}

// readMarks returns the keys of a payment's marks, and their values as a purchase.
func (n *Notification) readMarks(tx record.Tx) (refund, reversal grid.ID, p Purchase, err error) {
	payment := n.Purchase.rowKey() + " " + n.Payment
	refund, reversal = grid.UserID(Refunded, payment), grid.UserID(RefundReversed, payment)
	if p.Refunded, err = getNumber(tx, marks, refund); err == nil {
		p.Reversed, err = getNumber(tx, marks, reversal)
	}
	return refund, reversal, p, err
}

// seedMarks lets the row stand in for what happened at feature level 3 or on Nakama, if the payment
// has no marks. It runs before the row changes, so that a retry reaches the same result.
func (n *Notification) seedMarks(tx record.Tx) error {
	row, err := n.Purchase.lookUp(tx) // the keys of the marks depend on the variant
	if err != nil {
		return err
	}
	refund, reversal, told, err := n.readMarks(tx)
	seeded, seededErr := tx.Get(marks, record.UUID(refund))
	if err := cmp.Or(err, seededErr); err != nil || seeded != nil {
		return err
	}
	handled := false
	err = n.eachKey(func(key grid.ID) error {
		until, err := getNumber(tx, deliveries, key)
		handled = handled || until == forever
		return err
	})
	if handled || err != nil { // a duplicate from level 3 says nothing about what the game knows
		return err
	}
	// Even zeros are stored. Otherwise a reversal could find this refund in the row before its
	// callback is queued, and give back goods that the game has never taken.
	if row != nil && row.comparePeriod(&n.Purchase) == 0 {
		if told.Reversed = row.Reversed; n.Type == RefundReversed {
			told.Refunded = row.Refunded
		}
	}
	return cmp.Or(
		putNumber(tx, marks, refund, told.Refunded), putNumber(tx, marks, reversal, told.Reversed))
}

// enqueue queues the callback for a recorded notification.
func (n Notification) enqueue(tx record.Tx, now int64, mayOmitCount bool) error {
	stored, err := get(tx, n.Purchase.Subscription, n.Purchase.rowKey())
	if err != nil || stored.User == (grid.ID{}) && !stored.Subscription {
		return err // a one-time purchase never gains an owner
	}
	err = n.eachKey(func(key grid.ID) error { return deliver(tx, now, key, Done) })
	if fault.CodeOf(err) == fault.AlreadyExists {
		return nil
	} else if err != nil {
		return err
	}
	if news, err := n.isNews(tx, stored); !news || err != nil {
		return err
	}
	// Keep no personal data but the payload, and not even that if it is about a deleted player.
	n.Purchase.User, n.Purchase.Notification = grid.ID{}, ""
	n.Purchase.SeenBefore = stored.Response != ""
	n.Purchase.Ungranted = stored.Ungranted
	isUnowned := stored.User == (grid.ID{})
	if isUnowned && !stored.unclaimed() {
		n.Payload = "{}"
	}
	subject, task := stored.Subject(), Task{Store: stored.Store, Since: now, Notification: &n}
	task.IsUncounted = isUnowned && mayOmitCount
	expired, err := getNumber(tx, marks, subject)
	if err := cmp.Or(err, push(tx, subject, task)); err != nil {
		return err
	}
	switch grants := n.Type == Subscribed || n.Type == Renewed || n.Type == RefundReversed; {
	case n.Type == Expired:
		return putNumber(tx, marks, subject, 1)
	case grants && stored.Subscription && !stored.Active(now) && expired+stored.Refunded != 0:
		// The payment was overtaken by the subscription's end, which must remain the last word.
		n.ID, n.Type = n.ID+" "+Expired, Expired
		n.Purchase.Period, n.Purchase.Expires = stored.Period, stored.Expires
		return push(tx, subject, task)
	}
	return nil
}

// isNews reports whether a notification changes what the game knows about its payment. Refunds and
// reversals must alternate, and a payment that was already refunded grants nothing.
func (n *Notification) isNews(tx record.Tx, stored *Purchase) (bool, error) {
	if !n.movesMoney() || n.Type == PartiallyRefunded {
		return true, nil
	}
	refund, reversal, told, err := n.readMarks(tx)
	if err != nil {
		return false, err
	}
	report := n.Purchase
	if n.Type == Subscribed || n.Type == Renewed {
		return told.Refunded == 0 && (stored.Refunded == 0 || stored.Period > report.Period), nil
	}
	if n.Type == Refunded {
		report.Refunded = cmp.Or(report.Refunded, report.AsOf, 1)
	}
	was := told.Refunded != 0
	told.mergeRefund(&report)
	is := told.Refunded != 0
	return is != was && is == (n.Type == Refunded), cmp.Or(
		putNumber(tx, marks, refund, told.Refunded), putNumber(tx, marks, reversal, told.Reversed))
}

// check reads the purchase of a queued notification, and reports whether the callback has become
// wrong. An expiry is also wrong if the player has the product through another subscription.
func (n *Notification) check(v record.Reader, now int64) (p *Purchase, outdated bool, err error) {
	p, err = get(v, n.Purchase.Subscription, n.Purchase.rowKey())
	if p == nil || n.movesMoney() {
		return p, p == nil, err
	}
	outdated = n.outdatedBy(p)
	if outdated || n.Type != Expired || p.User == (grid.ID{}) {
		return p, outdated, nil
	}
	outdated, err = hasOtherActive(v, p, now)
	return p, outdated, err
}

// hasOtherActive reports whether p's owner has another active subscription to the same product.
func hasOtherActive(v record.Reader, p *Purchase, now int64) (bool, error) {
	same := (&ListRequest{User: p.User, Product: p.Product, Limit: PageMax}).rows()
	same.Loose = true
	for {
		page, err := v.Scan(Subscriptions, same)
		if err != nil {
			return false, err
		}
		for _, row := range page.Rows {
			other, err := parse(Subscriptions, row)
			if err != nil || other.Expires <= now { // the remaining rows have expired too
				return false, err
			}
			if other.rowKey() != p.rowKey() && other.Active(now) {
				return true, nil
			}
		}
		if page.Next == nil {
			return false, nil
		}
		same.After = page.Next
	}
}
