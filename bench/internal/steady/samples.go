package steady

import (
	"slices"
	"sync"
	"time"

	"github.com/thronggrid/throng/grid"
)

// Sample is one write, one login, or the delivery of one match input to one player.
type Sample struct {
	Due time.Time
	// Took counts from Due. It is requestTimeout until the sample succeeds, so that a failure
	// cannot improve a percentile.
	Took time.Duration
	Slot grid.Slot // only for writes
	Lost bool      // it has failed, or has not ended yet
	open bool      // it has not ended yet
}

// Samples holds the samples of one kind, in the order in which they began. It is safe for
// concurrent use.
type Samples struct {
	mu  sync.Mutex
	all []Sample
}

// IsPending reports whether the sample has not ended. It counts as lost until then.
func (x Sample) IsPending() bool { return x.open }

// begin adds a sample, and returns its index.
func (s *Samples) begin(due time.Time, slot grid.Slot) int {
	s.mu.Lock()
	defer s.mu.Unlock()
	x := Sample{Due: due, Took: requestTimeout, Slot: slot, Lost: true, open: true}
	s.all = append(s.all, x)
	return len(s.all) - 1
}

// succeed ends a sample with its reply.
func (s *Samples) succeed(i int, now time.Time) {
	s.end(i, func(x *Sample) {
		x.Took = now.Sub(x.Due)
		x.Lost = false
	})
}

// supersede ends a lost sample whose place a later one has taken.
func (s *Samples) supersede(i int, now time.Time) {
	s.end(i, func(x *Sample) { x.Took = now.Sub(x.Due) })
}

func (s *Samples) fail(i int) { s.end(i, func(*Sample) {}) }

func (s *Samples) end(i int, change func(*Sample)) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.all[i].open = false
	change(&s.all[i])
}

func (s *Samples) count() int {
	s.mu.Lock()
	defer s.mu.Unlock()
	return len(s.all)
}

// between returns the samples from one index up to another, and reports whether all have ended.
func (s *Samples) between(from, to int) (all []Sample, ended bool) {
	s.mu.Lock()
	defer s.mu.Unlock()
	all = slices.Clone(s.all[from:to])
	return all, !slices.ContainsFunc(all, func(x Sample) bool { return x.open })
}

// Due returns the samples that were due in a period, however much later they ended. Their latencies
// are final after Load.Conclude.
func (s *Samples) Due(from, to time.Time) (all []Sample) {
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, x := range s.all {
		if !x.Due.Before(from) && x.Due.Before(to) {
			all = append(all, x)
		}
	}
	return all
}
