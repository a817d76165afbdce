package purchase

import (
	"slices"
	"time"

	"github.com/thronggrid/throng/grid/core/metrics"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/purchase"
)

// Stats holds one store's counters since the node started.
type Stats struct {
	Store                   purchase.Store
	Receipts, Notifications Outcomes
	AcknowledgeFailures     uint64
	Retries, Abandoned      uint64 // failed attempts at stored work, and acknowledgements given up
	Waiting                 int64  // the whole cluster's tasks
}

// Outcomes counts requests that were accepted, were refused as invalid, or must be retried.
type Outcomes struct{ Accepted, Refused, Failed uint64 }

func (o *Outcomes) add(err error) {
	switch {
	case err == nil:
		o.Accepted++
	case fault.CodeOf(err) == fault.Unavailable && err != errPending:
		o.Failed++
	default:
		o.Refused++
	}
}

// Stats returns the counters of all stores.
func (s *Stores) Stats() []Stats {
	s.mu.Lock()
	defer s.mu.Unlock()
	all := slices.Clone(s.stats[:])
	for i := range all {
		all[i].Store = purchase.Store(i)
	}
	return all
}

// Metrics adds the counters of all stores to r.
func (s *Stores) Metrics(r *metrics.Registry) {
	var all []Stats
	if s != nil {
		all = s.Stats()
	}
	for r, x := range metrics.Each(r, all) {
		r = r.With("store", x.Store.String())
		r.Counter("throng_iap_receipts_accepted_total",
			"Valid receipts, including receipts that were seen before.", x.Receipts.Accepted)
		r.Counter("throng_iap_receipts_refused_total", "Receipts that were refused as invalid.",
			x.Receipts.Refused)
		r.Counter("throng_iap_receipts_failed_total", "Receipts left unverified because the store "+
			"was unavailable or rejected the server.", x.Receipts.Failed)
		r.Counter("throng_iap_notifications_accepted_total",
			"Valid notifications from a store, including duplicates.", x.Notifications.Accepted)
		r.Counter("throng_iap_notifications_refused_total",
			"Store notifications that were refused as invalid.", x.Notifications.Refused)
		r.Counter("throng_iap_notifications_failed_total",
			"Notifications that the store was asked to send again.", x.Notifications.Failed)
		r.Gauge("throng_iap_notifications_waiting", "The cluster's stored notifications that wait "+
			"for their store, their callback or an operator.", x.Waiting)
		r.Counter("throng_iap_notifications_retried_total",
			"Failed attempts to confirm a stored notification or to run its callback.", x.Retries)
		r.Counter("throng_iap_abandoned_total",
			"Acknowledgements that were given up after all their retries.", x.Abandoned)
		r.Counter("throng_iap_acknowledgements_failed_total",
			"Failed attempts to acknowledge a purchase to its store.", x.AcknowledgeFailures)
	}
}

func (s *Stores) count(store purchase.Store, change func(*Stats)) {
	s.mu.Lock()
	defer s.mu.Unlock()
	change(&s.stats[store])
}

// warn logs a failure, at most once a second for each store.
func (s *Stores) warn(store purchase.Store, message string, err error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if time.Since(s.warned[store]) >= time.Second {
		s.warned[store] = time.Now()
		s.log.Warn(message, "store", store.String(), "error", err)
	}
}
