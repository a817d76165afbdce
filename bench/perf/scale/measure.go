package scale

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/thronggrid/throng/bench/load"
)

// Targets; see docs/operate/capacity.md.
const (
	inMemoryGiBMax = 8   // for a million players
	growthMax      = 1.3 // ratio of the cost per player with all players to that with a tenth
	playerKiBMax   = 5
)

// usage is the total resource use of the running nodes. It is zero for external nodes.
type usage struct {
	at        time.Time
	cpu       time.Duration
	rss, peak float64 // bytes
}

func (b *bench) usage() usage {
	u := usage{at: time.Now()}
	for _, p := range b.Processes() {
		if p != nil {
			// Errors mean that the node has exited. Its players will report that.
			cpu, _ := p.CPU()
			memory, _ := p.Memory()
			u.cpu, u.rss, u.peak = u.cpu+cpu, u.rss+float64(memory.RSS), u.peak+float64(memory.Peak)
		}
	}
	return u
}

// cores returns the average number of busy cores since an earlier reading.
func (u usage) cores(since usage) float64 {
	return max(0, u.cpu-since.cpu).Seconds() / u.at.Sub(since.at).Seconds()
}

// cost holds the nodes' resource use with a given number of players online.
type cost struct {
	players, cores float64
	rss, heap      float64 // bytes
	connections    float64
}

// inspect returns the nodes' memory use and connections. It forces a garbage collection to find the
// live heap, but reads the RSS before that.
func (b *bench) inspect(ctx context.Context) (cost, error) {
	c := cost{rss: b.usage().rss}
	for _, s := range b.Servers {
		if !s.Owned() {
			continue
		}
		metrics, err := s.MetricsAfterGC(ctx)
		if err != nil {
			return c, err
		}
		c.heap += metrics["go_memstats_heap_alloc_bytes"]
		c.connections += metrics["throng_connections"]
	}
	return c, nil
}

// measureGrowth measures a tenth of the players and then all of them, and compares the costs.
func (b *bench) measureGrowth(ctx context.Context) error {
	empty, err := b.inspect(ctx)
	if err != nil {
		return err
	}
	small, err := b.measure(ctx, b.Sessions/10)
	if err != nil {
		return err
	}
	full, err := b.measure(ctx, b.Sessions)
	if err != nil || !b.Server.Owned() {
		return err
	}
	b.Check("each player has two connections", full.connections >= 2*full.players,
		"the nodes have %s", count(int(full.connections)))
	added := full.players - small.players
	perPlayer := (full.rss - small.rss) / added
	b.Metric("RSS without players", empty.rss/(1<<20), "MiB")
	b.Metric("peak RSS", b.usage().peak/(1<<20), "MiB")
	b.Metric("RSS per added player", perPlayer, "B")
	b.Metric("live heap per added player", (full.heap-small.heap)/added, "B")
	if !b.InMemory {
		b.AtMost("T26 memory", perPlayer/(1<<10), playerKiBMax, "KiB of RSS per added player")
		return nil
	}
	const unit = "× the cost per player at a tenth of the size"
	factor := full.players / small.players
	memory := (full.rss - empty.rss) / (small.rss - empty.rss)
	b.AtMost("T25 memory growth", memory/factor, growthMax, unit)
	b.AtMost("T25 CPU growth", full.cores/small.cores/factor, growthMax, unit)
	if b.Sessions >= 1e6 {
		b.AtMost("T25", b.usage().peak/(1<<30)*1e6/full.players, inMemoryGiBMax,
			"GiB of peak RSS per million players")
	}
	return nil
}

// measure grows the population to the given size, lets it play, and reports the results.
func (b *bench) measure(ctx context.Context, players int) (c cost, err error) {
	prefix := count(players) + " players: "
	if err := b.measureJoins(ctx, prefix, players); err != nil {
		return c, err
	}
	before := b.usage()
	s, err := b.play(ctx, players, load.Seconds(b.Seconds))
	if err != nil {
		return c, err
	}
	after := b.usage()
	seconds := after.at.Sub(before.at).Seconds()
	rate := float64(len(s.acted())) / seconds
	b.Metric(prefix+"actions", rate, "1/s")
	b.Metric(prefix+"active in ten seconds",
		100*rate*activePeriod.Seconds()/float64(b.local(players)), "%")
	b.Metric(prefix+"players replaced", float64(s.Left)/seconds, "1/s")
	b.Metric(prefix+"pushes", float64(sum(s.Pushes))/seconds, "1/s")
	for _, name := range slices.Sorted(maps.Keys(s.Latencies)) {
		for _, p := range []int{50, 99} {
			b.Millis(fmt.Sprintf("%s%s, p%d", prefix, name, p), percentile(s.Latencies[name], p))
		}
	}
	if !b.Server.Owned() {
		return c, b.meet(ctx)
	}
	c, err = b.inspect(ctx)
	c.players, c.cores = float64(players), after.cores(before)
	b.Metric(prefix+"server CPU", c.cores, "cores")
	b.Metric(prefix+"RSS", c.rss/(1<<20), "MiB")
	b.Metric(prefix+"live heap", c.heap/(1<<20), "MiB")
	return c, err
}

func (b *bench) measureJoins(ctx context.Context, prefix string, players int) error {
	before := b.usage()
	s, err := b.fill(ctx, "join", players)
	if err != nil {
		return err
	}
	after, joins := b.usage(), float64(len(s.Latencies["join"]))
	b.Metric(prefix+"joins while growing", joins/after.at.Sub(before.at).Seconds(), "1/s")
	if b.Server.Owned() {
		b.Metric(prefix+"server CPU per join", (after.cpu-before.cpu).Seconds()*1e6/joins, "µs")
	}
	return b.meet(ctx)
}
