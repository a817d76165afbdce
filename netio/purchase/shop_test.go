package purchase

import (
	"context"
	"errors"
	"fmt"
	"math"
	"slices"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/call"
	"github.com/thronggrid/throng/grid/purchase"
	"github.com/thronggrid/throng/grid/record"
)

// shop is a provider that reports whatever a test tells it to.
type shop struct {
	*world
	purchase.Provider
	reports []purchase.Purchase
}

func (w *world) openShop(code int) *shop {
	s := &shop{world: w, Name: fmt.Sprint("shop", code), Code: code, Endpoint: "id"}
	s.Provider.Verify = func(context.Context, *purchase.Receipt) (all []purchase.Purchase, err error) {
		all = slices.Clone(s.reports)
		for i := range all {
			err = errors.Join(err, s.Accept(&all[i]))
		}
		return all, err
	}
	s.Provider.Read = func(_ context.Context, m *purchase.Message) (all []purchase.Notification, err error) {
		for _, p := range s.reports {
			n := purchase.Notification{Type: string(m.Body), Purchase: p}
			err = errors.Join(err, s.AcceptNotification(&n, m.Body, w.clock.Micros()))
			all = append(all, n)
		}
		return all, err
	}
	all, err := w.stores.providers().With(s.Provider)
	w.want(err, "<nil>")
	w.stores.SetProviders(func() purchase.Providers { return all })
	return s
}

// items returns a report for each product of an order.
func items(order string, environment purchase.Environment, products ...string) (all []purchase.Purchase) {
	for _, product := range products {
		all = append(all, purchase.Purchase{Transaction: order, Environment: environment, Product: product})
	}
	return all
}

// sell validates a receipt with persist, as a call over HTTP does. It returns the new products.
func (s *shop) sell(user grid.ID, reports []purchase.Purchase) (fresh []string, _ error) {
	all, err := s.validateReports(user, reports, true)
	for i, p := range all {
		if len(all) == len(reports) && p.Product != reports[i].Product {
			s.Errorf("the reply has %.8q in place of %.8q", p.Product, reports[i].Product)
		}
		if !p.SeenBefore {
			fresh = append(fresh, p.Product)
		}
	}
	return fresh, err
}

// grant is like sell, but records each product by itself, as purchase_grant does.
func (s *shop) grant(user grid.ID, reports []purchase.Purchase) (fresh []string, _ error) {
	all, err := s.validateReports(user, reports, false)
	if err != nil {
		return nil, err
	}
	for _, p := range all {
		_, err := call.Do(s.Context(), s.client.Calls, grid.Caller{Server: true}, purchase.Record,
			&purchase.RecordRequest{Purchases: []purchase.Purchase{p}, OnlyNew: true})
		if err == nil {
			fresh = append(fresh, p.Product)
		} else if !errors.Is(err, purchase.ErrSeen) {
			return fresh, err
		}
	}
	return fresh, nil
}

func (s *shop) validateReports(user grid.ID, reports []purchase.Purchase, persist bool) ([]purchase.Purchase, error) {
	s.reports = reports
	r := purchase.Receipt{Store: purchase.Custom, Provider: s.Name, User: user, Subscription: reports[0].Subscription}
	return s.client.Validate(s.Context(), &r, persist)
}

// notify sends one message with a notification for each report, and returns the status.
func (s *shop) notify(kind string, reports []purchase.Purchase) int {
	s.reports = reports
	defer s.idle()
	return s.send(s.Name+"/notifications/id", kind).Code
}

// The following methods read and write rows as release 0.6.0 does, with one key for each order.

func (s *shop) oldKey(order string) string { return fmt.Sprint(order, "\x1f", s.Code) }

// oldRow returns the order's purchase, or nil.
func (s *shop) oldRow(order string) (p *purchase.Purchase) {
	s.want(s.backlog.Services.Records.View(s.Context(), func(v record.Reader) error {
		row, err := v.Get(purchase.Purchases, record.String(s.oldKey(order)))
		if row != nil {
			p = new(purchase.Purchase)
			*p, err = purchase.Exported(row)
		}
		return err
	}), "<nil>")
	return p
}

func (s *shop) putOldRow(p purchase.Purchase) {
	row := (&purchase.Purchase{User: p.User, Product: p.Product, Store: purchase.Custom, Environment: p.Environment,
		Created: 1, Updated: 1, AsOf: 1, Refunded: p.Refunded, Response: p.Response, Notification: p.Notification,
		Provider: s.Name, Code: s.Code}).Row()
	row.Key[0] = record.String(s.oldKey(p.Transaction))
	s.put(purchase.Purchases, row)
}

// putOldRefund marks the order's row as refunded, and its callback as done.
func (s *shop) putOldRefund(p purchase.Purchase) {
	p.Refunded = 1
	s.putOldRow(p)
	isDeliveries := func(t *record.Table) bool { return t.Name == "iap_deliveries" }
	deliveries := purchase.Feature.Tables[slices.IndexFunc(purchase.Feature.Tables, isDeliveries)]
	key := grid.UserID("custom", s.oldKey(p.Transaction)+" REFUNDED 0")
	s.put(deliveries,
		&record.Row{Key: []record.Value{record.UUID(key)}, Columns: []record.Value{record.Int(math.MaxInt64)}})
}

func (w *world) put(t *record.Table, row *record.Row) {
	w.want(w.backlog.Services.Records.Update(w.Context(), func(tx record.Tx) error { return tx.Put(t, row) }), "<nil>")
}
