package social

import (
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/fault"
)

// A provider counts as rejecting all logins when this many different clients have failed within
// this time, with no success since. One client's bad credentials therefore cannot raise the alert.
const (
	rejectedClients = 5
	rejectedWithin  = time.Hour
)

// Stats holds one provider's counters.
type Stats struct {
	Provider                  string
	Verified, Refused, Failed uint64 // credentials that were valid, invalid, or not checkable
	Replayed                  uint64 // valid credentials that had been used before
	Skipped                   uint64 // optional steps that failed
	Rejecting                 bool   // all recent logins have failed
}

type report struct {
	verified, refused, failed, replayed, skipped atomic.Uint64
	refusalLog, failureLog, outageLog, skipLog   throttle

	mu       sync.Mutex
	failures []failure // the clients that failed most recently since the last success, oldest first
}

type failure struct {
	client grid.ID
	at     time.Time
}

// note records a client's result, and reports whether the provider was rejecting all logins.
func (r *report) note(client grid.ID, now time.Time, err error) (was bool) {
	was = r.rejecting(now)
	r.mu.Lock()
	defer r.mu.Unlock()
	r.failures = slices.DeleteFunc(r.failures,
		func(f failure) bool { return err == nil || f.client == client })
	if err != nil {
		r.failures = append(r.failures, failure{client, now})
		r.failures = r.failures[max(0, len(r.failures)-rejectedClients):]
	}
	return was
}

func (r *report) rejecting(now time.Time) bool {
	r.mu.Lock()
	defer r.mu.Unlock()
	return len(r.failures) == rejectedClients && now.Sub(r.failures[0].at) < rejectedWithin
}

// entry returns the value for a key of m, and stores a zero value first if there is none.
func entry[T any](m *sync.Map, key string) *T {
	value, _ := m.LoadOrStore(key, new(T))
	return value.(*T)
}

// record counts and logs the result of a verification. The client is a budget.Owner.
func (v *Verifier) record(provider string, client grid.ID, err error) {
	r, now, log := entry[report](&v.reports, provider), v.options.Now(), v.options.Log
	wasRejecting := r.note(client, now, err)
	switch {
	case err == nil:
		r.verified.Add(1)
		if wasRejecting {
			log.Info("a login provider accepts logins again", "provider", provider)
		}
		return
	case fault.CodeOf(err) == fault.Unauthenticated:
		r.refused.Add(1)
		if r.refusalLog.allow(now) {
			log.Info("a social login was refused", "provider", provider, "error", err)
		}
	default:
		r.failed.Add(1)
		if r.failureLog.allow(now) {
			log.Warn("a social login could not be verified", "provider", provider, "error", err)
		}
	}
	if r.rejecting(now) && r.outageLog.allow(now) {
		log.Error("all logins with a provider are failing", "provider", provider, "error", err)
	}
}

// Replayed implements signin.Providers.
func (v *Verifier) Replayed(provider string) { entry[report](&v.reports, provider).replayed.Add(1) }

// Skipped implements signin.Providers.
func (v *Verifier) Skipped(provider, step string, err error) {
	r := entry[report](&v.reports, provider)
	r.skipped.Add(1)
	if r.skipLog.allow(v.options.Now()) {
		v.options.Log.Info("a social login continued without an optional step",
			"provider", provider, "step", step, "error", err)
	}
}

// Stats returns the counters of the built-in providers and of each OpenID Connect issuer that has
// been used, sorted by name.
func (v *Verifier) Stats() (all []Stats) {
	for provider, value := range v.reports.Range {
		r := value.(*report)
		all = append(all, Stats{provider.(string), r.verified.Load(), r.refused.Load(),
			r.failed.Load(), r.replayed.Load(), r.skipped.Load(), r.rejecting(v.options.Now())})
	}
	slices.SortFunc(all, func(a, b Stats) int { return strings.Compare(a.Provider, b.Provider) })
	return all
}
