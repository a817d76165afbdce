package purchase

import (
	"slices"
	"time"

	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/purchase"
)

// Stats holds one store's counters since the node started.
type Stats struct {
	Store                   purchase.Store
	Receipts, Notifications Outcomes
	AcknowledgeFailures     uint64
	Retries, Abandoned      uint64 // failed attempts at stored work, and work that was given up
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
