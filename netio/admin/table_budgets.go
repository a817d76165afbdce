package admin

import "github.com/thronggrid/throng/grid/core/budget"

func budgetsTable(s *Sample) []Metric {
	each := perItem("budget", s.Budgets, func(b *budget.Stats) string { return b.Name })
	return []Metric{
		each("throng_budget_limit", Gauge,
			"Calls to a dependency that may run at once. It drops while the dependency is "+
				"saturated.",
			func(b *budget.Stats) float64 { return float64(b.Limit) }),
		each("throng_budget_running", Gauge, "Calls to a dependency that are in progress.",
			func(b *budget.Stats) float64 { return float64(b.Running) }),
		each("throng_budget_waiting", Gauge, "Calls that are queued for a dependency.",
			func(b *budget.Stats) float64 { return float64(b.Waiting) }),
		each("throng_budget_admitted_total", Counter, "Calls to a dependency that were started.",
			func(b *budget.Stats) float64 { return float64(b.Admitted) }),
		each("throng_budget_refused_total", Counter,
			"Calls refused because a dependency was overloaded or hung.",
			func(b *budget.Stats) float64 { return float64(b.Refused) }),
		each("throng_budget_seconds_total", Counter,
			"Total duration of calls to a dependency. Its rate divided by the limit is the "+
				"budget's utilisation.",
			func(b *budget.Stats) float64 { return seconds(b.Micros) }),
	}
}
