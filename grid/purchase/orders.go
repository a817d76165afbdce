package purchase

import (
	"context"
	"slices"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/record"
)

// NotifyProvider is like Notify for the notifications in one message from a provider's store, which
// may omit the environment and the product. A failure does not hold up the other notifications. It
// returns the subjects whose callbacks may be queued, and the failures.
func (b *Backlog) NotifyProvider(
	ctx context.Context, all []Notification,
) (subjects []grid.ID, failures []error) {
	for i := range all {
		if err := b.inferEnvironment(ctx, &all[i].Purchase); err != nil {
			return nil, []error{err}
		}
	}
	all, err := b.recordParallel(ctx, all)
	if err != nil {
		failures = append(failures, err)
	}
	notify := func(n Notification) {
		stored, err := b.Notify(ctx, n)
		if err != nil {
			failures = append(failures, err)
			return
		}
		subjects = append(subjects, stored.Subject())
	}
	for _, n := range all {
		if n.Purchase.Product != "" {
			notify(n)
			continue
		}
		each, err := b.refundOrder(ctx, n)
		if err != nil {
			failures = append(failures, err)
		}
		for _, n := range each {
			notify(n)
		}
	}
	return subjects, failures
}

// orderRows returns the stored purchases with the store and transaction ID of p.
func (b *Backlog) orderRows(ctx context.Context, p *Purchase) (all []Purchase, _ error) {
	t := tableOf(p.Subscription)
	var rows record.Range
	rows.From, rows.To = keysOf(p.Transaction)
	err := b.each(ctx, t, rows, func(row *record.Row) error {
		stored, err := parse(t, row)
		if err != nil {
			return err
		}
		if stored.Transaction == p.Transaction && stored.StoreNumber() == p.StoreNumber() {
			all = append(all, *stored)
		}
		return nil
	})
	return all, err
}

// inferEnvironment makes a report without an environment refer to the test order with its ID, if
// there is no real one.
func (b *Backlog) inferEnvironment(ctx context.Context, report *Purchase) error {
	if report.Environment != Unknown {
		return nil
	}
	rows, err := b.orderRows(ctx, report)
	if err != nil {
		return err
	}
	isReal := func(p Purchase) bool { return !p.isTest() }
	if len(rows) > 0 && !slices.ContainsFunc(rows, isReal) {
		report.Environment = Sandbox
	}
	return nil
}

// recordParallel gives each subscription of an order its own row. One by one, they would look like
// changes of plan. It returns the notifications that can proceed, which after an error are those
// about other orders.
func (b *Backlog) recordParallel(ctx context.Context, all []Notification) ([]Notification, error) {
	reports := make([]Purchase, len(all))
	for i := range all {
		reports[i] = all[i].Purchase
		reports[i].User = grid.ID{} // Notify sets the owner, if there is such a player
	}
	markParallel(reports, b.Services.Clock.Micros())
	reports = slices.DeleteFunc(reports, func(p Purchase) bool { return !p.parallel })
	if len(reports) == 0 {
		return all, nil
	}
	_, err := Client{Calls: b.Services.Calls}.record(ctx, reports...)
	if err == nil {
		return all, nil
	}
	failed := map[order]bool{}
	for i := range reports {
		failed[reports[i].order()] = true
	}
	mustWait := func(n Notification) bool { return failed[n.Purchase.order()] }
	return slices.DeleteFunc(slices.Clone(all), mustWait), err
}

// refundOrder records a refund that names no product, and returns a notification for each of the
// order's products.
func (b *Backlog) refundOrder(ctx context.Context, n Notification) ([]Notification, error) {
	products, err := b.productsOf(ctx, &n.Purchase)
	if err != nil {
		return nil, err
	}
	whole := n.Purchase
	if len(products) > 0 {
		whole.User = grid.ID{} // if this needs a row of its own, the player must not see it
	}
	client := Client{Calls: b.Services.Calls}
	if _, err := client.Save(ctx, whole); err != nil {
		return nil, err
	}
	// Read the order again. A product that was validated meanwhile is now either listed or refused.
	products, err = b.productsOf(ctx, &n.Purchase)
	if err != nil {
		return nil, err
	}
	if len(products) == 0 {
		return []Notification{n}, nil
	}
	each := make([]Notification, len(products))
	for i, product := range products {
		each[i] = n
		each[i].Purchase.Product = product
	}
	return each, nil
}

// productsOf returns the recorded products of the order that a report is about.
func (b *Backlog) productsOf(ctx context.Context, report *Purchase) (all []string, _ error) {
	rows, err := b.orderRows(ctx, report)
	for _, p := range rows {
		if p.Product != "" && p.SameOrder(report) {
			all = append(all, p.Product)
		}
	}
	return all, err
}
