package failover

import (
	"testing"
	"time"

	"github.com/thronggrid/throng/bench/report"
	"github.com/thronggrid/throng/bench/runner"
)

// The time that each shard went without writes is compared with the failover targets. A shard that never recovers fails
// the benchmark.
func TestVerdict(t *testing.T) {
	const ms = time.Millisecond
	for _, c := range []struct {
		name  string
		spoil func(killed, paused *fault)
		ok    bool
		met   [2]bool // whether each target is met: killed max, paused max
	}{
		{"right", func(*fault, *fault) {}, true, [2]bool{true, true}},
		{"a slow shard", func(k, _ *fault) { k.shards[0].lasts = 1600 * ms }, true,
			[2]bool{false, true}},
		{"a pause too long", func(_, p *fault) { p.shards[0].lasts = 7 * time.Second }, true,
			[2]bool{true, false}},
		{"a shard that took nothing", func(k, _ *fault) { k.shards[1].lasts = 0 }, false,
			[2]bool{false, true}},
		{"a player who wrote nothing", func(_, p *fault) { p.stuck = 1 }, false,
			[2]bool{true, true}},
		{"hardly any load", func(_, p *fault) { p.acked = windowWritesMin - 1 }, false,
			[2]bool{true, true}},
	} {
		k := fault{kind: killed, shards: []outage{{0, 100 * ms}, {1, 200 * ms}}, acked: 100}
		p := fault{kind: paused, shards: []outage{{2, 3 * time.Second}}, acked: 100}
		c.spoil(&k, &p)
		b := bench{Runner: &runner.Runner{Report: report.New("failover")}, faults: []fault{k, p}}
		b.conclude()
		if b.OK != c.ok {
			t.Errorf("%s: %+v", c.name, b.Checks)
		}
		for i, target := range b.Targets {
			if target.Met != c.met[i] {
				t.Errorf("%s: %+v", c.name, target)
			}
		}
	}
}
