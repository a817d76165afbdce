package purchase

import (
	"context"
	"errors"
	"testing"
	"time"

	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/purchase"
)

// addProvider adds a provider that sells the subscription "s". A message's body is the type of its notification.
func (w *world) addProvider(name string, code int) {
	p := purchase.Provider{Name: name, Code: code, Endpoint: "id"}
	report := purchase.Purchase{Subscription: true, Transaction: "s", Product: name, Expires: days(30) * 1000}
	p.Verify = func(context.Context, *purchase.Receipt) ([]purchase.Purchase, error) {
		all := []purchase.Purchase{report}
		err := p.Accept(&all[0])
		return all, err
	}
	p.Read = func(_ context.Context, m *purchase.Message) ([]purchase.Notification, error) {
		if string(m.Body) == "forged" {
			return nil, fault.New(fault.Unauthenticated, "wrong signature")
		} else if string(m.Body) == "crash" {
			return nil, errors.New("a bug")
		}
		all := []purchase.Notification{{Type: string(m.Body), Purchase: report}}
		err := p.AcceptNotification(&all[0], m.Body, w.clock.Micros())
		return all, err
	}
	all, err := w.stores.providers().With(p)
	w.want(err, "<nil>")
	w.stores.SetProviders(func() purchase.Providers { return all })
}

func (w *world) subscribeWith(provider string) string {
	return w.validate(purchase.Receipt{Store: purchase.Custom, Provider: provider, User: ann, Subscription: true})
}

func TestProvidersNotifications(t *testing.T) {
	w := newWorld(t)
	w.addProvider("one", 100)
	w.addProvider("two", 200)
	const one, two = "one/notifications/id", "two/notifications/id"
	w.accept(one, purchase.Subscribed)
	w.accept(two, purchase.Subscribed)
	w.told("") // the callbacks wait for a player
	for _, name := range []string{"one", "two"} {
		w.want(w.subscribeWith(name), "user=1 seen=true refunded=false active=true")
		w.told("SUBSCRIBED " + name)
	}
	w.during = func() error { return errors.New("not now") }
	w.accept(one, purchase.Refunded)
	w.told("REFUNDED one")
	w.during = nil
	w.skip(time.Second)
	w.told("REFUNDED one")
	w.want(w.post(one, purchase.Refunded), "200 nothing")
	w.want(w.post(one, ""), "200 nothing")
	w.want(w.subscribeWith("one"), "refunded=true active=false")
	w.want(w.subscribeWith("two"), "refunded=false active=true")
	w.want(w.post(two, purchase.Refunded), "200 REFUNDED")

	w.want(w.post(one, "forged"), "400 nothing")
	w.want(w.post(one, "crash"), "500 nothing")
	for _, path := range []string{"one/notifications/", "one/notifications/other", "none/notifications/id"} {
		w.want(w.post(path, purchase.Expired), "404")
	}
}
