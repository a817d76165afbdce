package slot

import (
	"strings"
	"testing"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/metrics"
)

// The state metrics sum sizes over all shards, and report the age of the oldest pending item in any shard.
func TestSizesMetrics(t *testing.T) {
	const now = 50_000_000
	size := func(n int64) grid.Size { return grid.Size{Count: n, Bytes: 100 * n} }
	one := New().Sizes()
	n, counts := int64(0), map[string]int64{}
	for i, c := range one.Categories {
		if c.Name != "" { // skip game features that keep no state in slots
			n++
			one.Categories[i].Size, counts[c.Name] = size(n), n
		}
	}
	counts["requests"], counts["duties"] = n+1, n+2
	one.Requests, one.Outbox, one.Unarchived = size(n+1), size(n+2), size(11)
	one.OldestOutbox, one.OldestUnarchived = now-7e6, now-3e6
	other := one
	other.OldestOutbox, other.OldestUnarchived = now-5e6, 0
	var all Sizes
	for _, z := range []Sizes{one, {}, other} {
		all.Add(&z)
	}
	var r, late metrics.Registry
	all.Metrics(&r, now)
	released := strings.Fields(`boards records sessions tokens streams presences channels messages accounts names
		parties party_members listed_matches listed_parties jobs schedules module_versions
		authoritative_matches match_checkpoints tournaments turn_matches turn_seats tickets matchmaker_players
		staff_and_keys audit_entries requests duties`)
	for _, m := range r.All() {
		if len(m.Labels) > 0 && len(m.Series) != len(counts) {
			t.Fatalf("%s has %d kinds, want %d", m.Name, len(m.Series), len(counts))
		}
	}
	for _, kind := range released {
		if counts[kind] == 0 {
			t.Errorf("the released kind %s is missing", kind)
		}
	}
	for kind, n := range counts {
		count, bytes := r.Get("throng_state_things", kind).Value, r.Get("throng_state_memory_bytes", kind).Value
		if want := float64(2 * n); count != want || bytes != 100*want {
			t.Errorf("%v %s take %v bytes, want %v of 100 bytes", count, kind, bytes, want)
		}
	}
	for name, want := range map[string]float64{"throng_unarchived_messages": 22, "throng_unarchived_size_bytes": 2200,
		"throng_duty_age_seconds": 7, "throng_unarchived_age_seconds": 3} {
		if got := r.Get(name).Value; got != want {
			t.Errorf("%s is %v, want %v", name, got, want)
		}
	}
	(&Sizes{OldestOutbox: now + 9}).Metrics(&late, now)
	if late.Get("throng_duty_age_seconds").Value != 0 || late.Get("throng_unarchived_age_seconds").Value != 0 {
		t.Error("a time in the future, or no time, has an age")
	}
}
