package budget

import (
	"slices"
	"strings"
	"sync"

	"github.com/thronggrid/throng/grid/core/clock"
)

// Set holds a node's budgets by name.
type Set struct {
	clock clock.Clock

	mu      sync.Mutex
	budgets map[string]*Budget
	sources []func() Stats
}

// Stats holds the metrics of one budget.
type Stats struct {
	Name              string
	Limit             int // how many calls may run at the moment
	Running, Waiting  int
	Admitted, Refused uint64
	Micros            uint64 // total duration of finished calls, without their time in the queue
}

// NewSet returns an empty Set.
func NewSet(c clock.Clock) *Set { return &Set{clock: c, budgets: make(map[string]*Budget)} }

// Get returns the budget named o.Name, and creates it on first use. Budgets are never removed, so
// clients must not be able to choose names.
func (s *Set) Get(o Options) *Budget {
	s.mu.Lock()
	defer s.mu.Unlock()
	b := s.budgets[o.Name]
	if b == nil {
		b = newBudget(o, s.clock)
		s.budgets[o.Name], s.sources = b, append(s.sources, b.Stats)
	}
	return b
}

// Include adds a source of metrics to Set.Stats. It is for queues that limit their load without a
// Budget.
func (s *Set) Include(stats func() Stats) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.sources = append(s.sources, stats)
}

// Stats returns the metrics of all budgets, sorted by name.
func (s *Set) Stats() []Stats {
	s.mu.Lock()
	sources := s.sources
	s.mu.Unlock()
	all := make([]Stats, len(sources))
	for i, stats := range sources {
		all[i] = stats()
	}
	slices.SortFunc(all, func(a, b Stats) int { return strings.Compare(a.Name, b.Name) })
	return all
}
