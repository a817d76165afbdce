package social

import (
	"slices"
	"strings"
	"sync"
	"sync/atomic"

	"github.com/thronggrid/throng/grid/fault"
)

// Stats holds one provider's counters.
type Stats struct {
	Provider                  string
	Verified, Refused, Failed uint64 // credentials that were valid, invalid, or not checkable
	Replayed                  uint64 // valid credentials that had been used before
	Skipped                   uint64 // optional steps that failed
}

type report struct {
	verified, refused, failed, replayed, skipped atomic.Uint64
	failureLog, skipLog                          throttle
}

// entry returns the value for a key of m, and stores a zero value first if there is none.
func entry[T any](m *sync.Map, key string) *T {
	value, _ := m.LoadOrStore(key, new(T))
	return value.(*T)
}

// record counts the result of a verification, and logs failures that the player did not cause.
func (v *Verifier) record(provider string, err error) {
	switch r := entry[report](&v.reports, provider); {
	case err == nil:
		r.verified.Add(1)
	case fault.CodeOf(err) == fault.Unauthenticated:
		r.refused.Add(1)
	default:
		r.failed.Add(1)
		if r.failureLog.allow(v.options.Now()) {
			v.options.Log.Warn("a social login could not be verified",
				"provider", provider, "error", err)
		}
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
			r.failed.Load(), r.replayed.Load(), r.skipped.Load()})
	}
	slices.SortFunc(all, func(a, b Stats) int { return strings.Compare(a.Provider, b.Provider) })
	return all
}
