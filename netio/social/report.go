package social

import (
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/metrics"
	"github.com/thronggrid/throng/grid/fault"
)

// A provider counts as rejecting all logins when this many different clients have failed within
// this time, with no success since. One client's bad credentials therefore cannot raise the alert.
const (
	rejectedClients = 5
	rejectedWithin  = time.Hour
)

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

// Metrics adds to r the counters of the built-in providers, and of each OpenID Connect issuer that
// has been used.
func (v *Verifier) Metrics(r *metrics.Registry) {
	new(report).metrics(r.DeclareOnly(), "", time.Time{})
	if v != nil {
		for provider, p := range v.reports.Range {
			p.(*report).metrics(r, provider.(string), v.options.Now())
		}
	}
}

func (r *report) metrics(to *metrics.Registry, provider string, now time.Time) {
	to = to.With("provider", provider)
	to.Counter("throng_social_verified_total",
		"Valid credentials of a login provider, including replayed ones.", r.verified.Load())
	to.Counter("throng_social_refused_total",
		"Credentials that were forged, expired or issued to another app.", r.refused.Load())
	to.Counter("throng_social_replayed_total", "Valid credentials that were refused because they "+
		"had already been used.", r.replayed.Load())
	to.Counter("throng_social_failed_total", "Credentials that could not be verified, because the "+
		"provider was unavailable or rejected the server's key.", r.failed.Load())
	to.Gauge("throng_social_rejecting", "1 if five different clients failed to log in with the "+
		"provider in the last hour, and none has succeeded since.", r.rejecting(now))
	to.Counter("throng_social_skipped_total", "Optional steps of logins that failed, such as a "+
		"friend import or a key refresh.", r.skipped.Load())
}
