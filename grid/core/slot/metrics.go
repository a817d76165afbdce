package slot

import (
	"slices"

	"github.com/thronggrid/throng/grid/core/metrics"
)

// Metrics adds the sizes to r. The now argument is in Unix microseconds.
func (z *Sizes) Metrics(r *metrics.Registry, now int64) {
	var kinds []Category
	if z == nil {
		z = new(Sizes)
	} else {
		kinds = slices.DeleteFunc(slices.Clone(z.Categories),
			func(c Category) bool { return c.Name == "" })
		kinds = append(kinds, Category{Name: "requests", Size: z.Requests},
			Category{Name: "duties", Size: z.Outbox})
	}
	for r, c := range metrics.Each(r, kinds) {
		r = r.With("kind", c.Name)
		r.Gauge("throng_state_things",
			"How much the state holds of each kind: boards, records, sessions, tokens (used, not "+
				"expired), streams, presences, channels, messages (in memory), accounts, names "+
				"(of accounts, and reserved), requests (clients whose requests are remembered), "+
				"duties (messages in outboxes, from one slot to another).", c.Count)
		r.Gauge("throng_state_memory_bytes", "Estimated memory used by each kind of state.",
			c.Bytes)
	}
	age := func(at int64) float64 {
		if at == 0 {
			return 0
		}
		return metrics.Seconds(max(0, now-at))
	}
	r.Gauge("throng_duty_age_seconds", "Age of the oldest unacknowledged slot-to-slot outbox "+
		"message; 0 if there is none.", age(z.OldestOutbox))
	r.Gauge("throng_unarchived_messages", "Chat messages and edits not yet archived.",
		z.Unarchived.Count)
	r.Gauge("throng_unarchived_size_bytes", "Estimated memory used by unarchived messages.",
		z.Unarchived.Bytes)
	r.Gauge("throng_unarchived_age_seconds",
		"Age of the oldest unarchived message; 0 if none is known.", age(z.OldestUnarchived))
}
