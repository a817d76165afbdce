package purchase

import (
	"context"
	"crypto/subtle"
	"io"
	"net/http"
	"slices"
	"time"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/purchase"
)

// notifyTimeout covers recording a notification and running its callback.
const notifyTimeout = 45 * time.Second

// Callbacks returns the game's callback for a kind of notification, or nil if it has none.
type Callbacks func(store purchase.Store, subscription bool) purchase.Callback

// Notifications returns the handler for Nakama's notification paths. It answers 400 to an invalid
// notification, and 500 if the store should retry.
func (s *Stores) Notifications(calls grid.Calls, callbacks Callbacks) http.Handler {
	mux := http.NewServeMux()
	for _, store := range []purchase.Store{purchase.Apple, purchase.Google} {
		serve := func(w http.ResponseWriter, r *http.Request) {
			x := s.session(store, purchase.Credentials{})
			if !x.hasEndpoint(r.PathValue("id")) {
				http.NotFound(w, r)
				return
			}
			err := x.receive(r, purchase.Client{Calls: calls}, callbacks)
			s.count(store, func(x *Stats) { x.Notifications.add(err) })
			if fault.CodeOf(err) == fault.Unavailable {
				s.warn(store, "a store's notification failed, and the store will retry it", err)
				http.Error(w, "Retry later.", http.StatusInternalServerError)
			} else if err != nil {
				s.warn(store, "refused a store's notification", err)
				http.Error(w, fault.Of(err).Message, http.StatusBadRequest)
			}
		}
		mux.HandleFunc("POST /v2/console/"+store.String()+"/notifications/{id...}", serve)
		mux.HandleFunc("POST /v2/console/"+store.String()+"/subscriptions/{id...}", serve)
	}
	return mux
}

func (s session) hasEndpoint(id string) bool {
	ids := s.AppleNotificationIDs
	if s.store == purchase.Google {
		ids = s.GoogleNotificationIDs
	}
	return s.configured() && slices.ContainsFunc(ids, func(want string) bool {
		return subtle.ConstantTimeCompare([]byte(id), []byte(want)) == 1
	})
}

func (s session) receive(r *http.Request, client purchase.Client, callbacks Callbacks) error {
	body, err := io.ReadAll(io.LimitReader(r.Body, purchase.ResponseBytesMax+1))
	if err != nil || len(body) > purchase.ResponseBytesMax {
		return fault.New(fault.InvalidArgument, "The body is incomplete or too large.")
	}
	n, err := s.verifyNotification(body)
	if err != nil || n == nil {
		return err
	}
	p := &n.Purchase
	p.Response, p.Notification = "", string(body)
	if err := checkPurchase(p); err != nil {
		return err
	}
	// Do not use the request's context: a callback should finish even if the store disconnects.
	ctx, cancel := context.WithTimeout(s.closed, notifyTimeout)
	defer cancel()
	allowed, err := s.allowsNotification(ctx, client, p)
	if allowed {
		err = client.Notify(ctx, *n, callbacks(s.store, p.Subscription))
	}
	if err != nil {
		return purchase.Unavailable("%v", err)
	}
	return nil
}

func (s session) verifyNotification(body []byte) (*purchase.Notification, error) {
	if s.store == purchase.Apple {
		return s.appleNotification(body)
	}
	ctx, cancel := context.WithTimeout(s.closed, timeout)
	defer cancel()
	return s.googleNotification(ctx, body)
}

// allowsNotification reports whether the purchase's environment is allowed for the player that the
// store names, or else for the recorded owner.
func (s session) allowsNotification(
	ctx context.Context, client purchase.Client, p *purchase.Purchase,
) (bool, error) {
	if s.allows(p, p.User) {
		return true, nil
	}
	page, err := client.List(ctx,
		&purchase.ListRequest{Subscriptions: p.Subscription, Transaction: p.Transaction})
	return len(page.Purchases) > 0 && s.allows(p, page.Purchases[0].User), err
}
