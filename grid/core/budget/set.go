package budget

import (
	"slices"
	"strings"
	"sync"

	"github.com/thronggrid/throng/grid/core/clock"
	"github.com/thronggrid/throng/grid/core/metrics"
)

// Set holds a node's budgets by name.
type Set struct {
	clock clock.Clock
	cores int

	budgets sync.Map // name → *Budget; written under mu

	mu      sync.Mutex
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

// Add adds the counts of other to s.
func (s *Stats) Add(other Stats) {
	s.Limit += other.Limit
	s.Running += other.Running
	s.Waiting += other.Waiting
	s.Admitted += other.Admitted
	s.Refused += other.Refused
	s.Micros += other.Micros
}

// NewSet returns an empty Set for a node with the given number of cores.
func NewSet(c clock.Clock, cores int) *Set {
	return &Set{clock: c, cores: cores}
}

// Get returns the budget named o.Name, and creates it on first use. Budgets are never removed, so
// clients must not be able to choose names.
func (s *Set) Get(o Options) *Budget {
	if b, found := s.budgets.Load(o.Name); found {
		return b.(*Budget)
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	b, found := s.budgets.LoadOrStore(o.Name, newBudget(o, s.clock, s.cores))
	if !found {
		s.sources = append(s.sources, b.(*Budget).Stats)
	}
	return b.(*Budget)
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

// Metrics adds the metrics of all budgets to r.
func (s *Set) Metrics(r *metrics.Registry) {
	if s == nil {
		s = new(Set)
	}
	for r, b := range metrics.Each(r, s.Stats()) {
		r = r.With("budget", b.Name)
		r.Gauge("throng_budget_limit", "Calls to a dependency that may run at once. It drops "+
			"while the dependency is saturated.", b.Limit)
		r.Gauge("throng_budget_running", "Calls to a dependency that are in progress.", b.Running)
		r.Gauge("throng_budget_waiting", "Calls that are queued for a dependency.", b.Waiting)
		r.Counter("throng_budget_admitted_total", "Calls to a dependency that were started.",
			b.Admitted)
		r.Counter("throng_budget_refused_total",
			"Calls refused because a dependency was overloaded or hung.", b.Refused)
		r.Counter("throng_budget_seconds_total", "Total duration of calls to a dependency. Its "+
			"rate divided by the limit is the budget's utilisation.", metrics.Seconds(b.Micros))
	}
}
