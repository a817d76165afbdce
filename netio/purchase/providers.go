package purchase

import (
	"context"
	"crypto/subtle"
	"errors"
	"fmt"
	"net/http"
	"slices"

	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/purchase"
)

// SetProviders gives access to the game's own stores. Call it before serving requests.
func (s *Stores) SetProviders(current func() purchase.Providers) { s.providers = current }

// hasEndpoints reports whether any store or provider can receive notifications.
func (s *Stores) hasEndpoints() bool {
	x := s.settings.Load()
	hasEndpoint := func(p purchase.Provider) bool { return p.Endpoint != "" }
	return len(x.AppleNotificationIDs)+len(x.GoogleNotificationIDs) > 0 ||
		slices.ContainsFunc(s.providers(), hasEndpoint)
}

// serveProvider answers 200 once a provider's notifications are stored, 400 if the provider has
// refused the message, and 500 if the store should retry.
func (s *Stores) serveProvider(w http.ResponseWriter, r *http.Request) {
	p := s.providers().Named(r.PathValue("provider"))
	if p == nil || p.Endpoint == "" ||
		subtle.ConstantTimeCompare([]byte(r.PathValue("id")), []byte(p.Endpoint)) != 1 {
		http.NotFound(w, r)
		return
	}
	err := s.receiveCustom(p, r)
	s.count(purchase.Custom, func(x *Stats) { x.Notifications.add(err) })
	if fault.CodeOf(err) == fault.Unavailable {
		s.warn(purchase.Custom, "a store's notification failed, and the store will retry it", err)
		http.Error(w, "Retry later.", http.StatusInternalServerError)
	} else if err != nil {
		s.warn(purchase.Custom, "refused a store's notification", err)
		http.Error(w, fault.Of(err).Message, http.StatusBadRequest)
	}
}

// receiveCustom has the provider read a message, records the notifications, and starts their
// callbacks. Unlike a built-in store's, the message is not queued, because its headers may hold
// credentials.
func (s *Stores) receiveCustom(p *purchase.Provider, r *http.Request) error {
	if !s.backlog.Queues() {
		return errNoDatabase
	}
	body, err := readMessage(r)
	if err != nil {
		return err
	}
	// Do not use the request's context: the work should finish even if the store disconnects.
	ctx, cancel := context.WithTimeout(s.closed, taskTime)
	defer cancel()
	reading, stopReading := context.WithTimeout(ctx, timeout)
	defer stopReading()
	all, err := p.Read(reading,
		&purchase.Message{Body: body, Header: r.Header.Clone(), Query: r.URL.Query()})
	switch fault.CodeOf(err) {
	case fault.OK:
		return s.recordCustom(ctx, all)
	case fault.InvalidArgument, fault.FailedPrecondition, fault.PermissionDenied,
		fault.Unauthenticated:
		return err
	}
	return retryable(err)
}

func (s *Stores) recordCustom(ctx context.Context, all []purchase.Notification) error {
	subjects, failures := s.backlog.NotifyProvider(ctx, all)
	waiting, cancel := context.WithTimeout(ctx, replyTime)
	defer cancel()
	for _, subject := range subjects {
		s.startAndWait(waiting, subject, replyTime)
	}
	for i := range all {
		if err := s.warnUnmatched(ctx, &all[i].Purchase); err != nil {
			return retryable(err)
		}
	}
	return retryable(errors.Join(failures...))
}

// warnUnmatched logs a refund that takes nothing back, although its order was granted. Each one is
// logged, because staff may have to act on it.
func (s *Stores) warnUnmatched(ctx context.Context, refund *purchase.Purchase) error {
	rows, err := s.backlog.Unmatched(ctx, refund)
	if len(rows) == 0 {
		return err
	}
	var granted []string
	for _, p := range rows {
		granted = append(granted, fmt.Sprintf("%s (%v)", p.Product, p.Environment))
	}
	s.log.Warn("a refund matches no granted product of its order, and takes nothing back",
		"provider", refund.Provider, "transaction", refund.Transaction, "product", refund.Product,
		"environment", refund.Environment.String(), "granted", granted)
	return nil
}
