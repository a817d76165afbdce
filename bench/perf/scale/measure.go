package scale

import (
	"context"
	"fmt"
	"math"
	"time"

	"github.com/thronggrid/throng/bench/internal/population"
	"github.com/thronggrid/throng/bench/load"
	"github.com/thronggrid/throng/bench/process"
	"github.com/thronggrid/throng/bench/report"
)

// Targets; see bench/README.md.
const (
	actionMax        = 100 * time.Millisecond // at p99, like joinMax
	joinMax          = time.Second
	inMemoryGiBMax   = 8   // for a million players
	inMemoryCoresMax = 1   // for a million players
	growthMax        = 1.3 // ratio of the cost per player with all players to that with a tenth
)

// usage returns the total resource use of the running nodes, which is zero for external nodes.
func (b *bench) usage() population.Usage {
	var loads []*process.Process
	for _, p := range b.fleet {
		loads = append(loads, p.Process)
	}
	// An error means that a node has exited. Its players will report that.
	u, _ := population.ReadUsage(b.Processes(), loads)
	return u
}

// cost holds the nodes' resource use with a given number of players online.
type cost struct {
	players, cores float64
	rss, heap      float64 // bytes
	connections    float64
	joinCPU        time.Duration // per join, while the population grew
	played         *stats
}

// inspect returns the nodes' memory use and connections. It forces a garbage collection to find the
// live heap, but reads the RSS before that.
func (b *bench) inspect(ctx context.Context) (cost, error) {
	c := cost{rss: b.usage().RSS}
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
	if err != nil {
		return err
	}
	b.Metric("peak RSS of the load processes", b.usage().LoadPeak/(1<<20), "MiB")
	judgePlay(b.Report, full.played)
	b.AtMost("T25 errors", float64(b.total.Errors.Total()+sum(b.total.Dropped)), 0,
		"errors and lost sockets")
	if !b.Server.Owned() {
		return nil
	}
	b.Check("each player has "+[]string{1: "a connection", 2: "two connections"}[b.connections()],
		int(full.connections) >= b.connections()*b.Sessions,
		"the nodes have %s", count(int(full.connections)))
	added := full.players - small.players
	b.Metric("RSS without players", empty.rss/(1<<20), "MiB")
	b.Metric("peak RSS", b.usage().Peak/(1<<20), "MiB")
	b.Metric("RSS per added player", (full.rss-small.rss)/added, "B")
	b.Metric("live heap per added player", (full.heap-small.heap)/added, "B")
	if len(b.Servers) > 1 {
		b.AtMost("T26 join", report.Millis(full.joinCPU), joinCPUMillisMax,
			"ms of the nodes' CPU time per join")
	}
	if !b.InMemory {
		return nil
	}
	const unit = "× the cost per player at a tenth of the size"
	factor := full.players / small.players
	memory := (full.rss - empty.rss) / (small.rss - empty.rss)
	b.AtMost("T25 memory growth", memory/factor, growthMax, unit)
	b.AtMost("T25 CPU growth", full.cores/small.cores/factor, growthMax, unit)
	if b.Sessions >= 1e6 {
		b.AtMost("T25", b.usage().Peak/(1<<30)*1e6/full.players, inMemoryGiBMax,
			"GiB of peak RSS per million players")
		b.AtMost("T25 CPU", full.cores*1e6/full.players, inMemoryCoresMax,
			"cores per million players")
	}
	return nil
}

// judgePlay records a latency target for each kind of action, and for joins.
func judgePlay(r *report.Report, played *stats) {
	for _, a := range actions {
		if n := played.of(a.name).Ended; n == 0 {
			r.Note("T25 %s was not measured: raise --active or --seconds", a.name)
		} else if n < 100 {
			r.Note("T25 %s is the slowest of only %d requests", a.name, n)
		}
	}
	for _, name := range played.kinds() {
		limit := actionMax
		if name == joins {
			limit = joinMax
		}
		r.AtMost("T25 "+string(name), report.Millis(played.of(name).Percentile(99)),
			report.Millis(limit), "ms at p99")
	}
}

// measure grows the population to the given size, lets it play, and reports the results.
func (b *bench) measure(ctx context.Context, players int) (c cost, err error) {
	prefix := count(players) + " players: "
	joinCPU, err := b.measureJoins(ctx, prefix, players)
	if err != nil {
		return c, err
	}
	collect := order{Sessions: players, Collect: true}
	if _, err := b.phase(ctx, "join", collect, func(status) bool { return true }); err != nil {
		return c, err
	}
	effortBefore := b.readEffort(ctx, b.Servers)
	before := b.usage()
	s, err := b.play(ctx, players, load.Seconds(b.Seconds))
	if err != nil {
		return c, err
	}
	after := b.usage()
	b.ordinary = b.readEffort(ctx, b.Servers).since(effortBefore)
	seconds := after.At.Sub(before.At).Seconds()
	rate := float64(s.of(accepted).Ended) / seconds
	b.Metric(prefix+"actions", rate, "1/s")
	if n := s.Requests.Total().Refusals; n > 0 {
		b.Metric(prefix+"refused actions", float64(n)/seconds, "1/s")
		b.Millis(prefix+"accepted actions, p99", s.of(accepted).Percentile(99))
	}
	b.Metric(prefix+"active in ten seconds",
		100*rate*activePeriod.Seconds()/float64(b.local(players)), "%")
	b.Metric(prefix+"players replaced", float64(s.Left)/seconds, "1/s")
	b.Metric(prefix+"pushes", float64(sum(s.Pushes))/seconds, "1/s")
	for _, name := range s.kinds() {
		for _, p := range []int{50, 99} {
			b.Millis(fmt.Sprintf("%s%s, p%d", prefix, name, p), s.of(name).Percentile(p))
		}
	}
	b.Metric(prefix+"load CPU", after.Growth(population.LoadCPU, before)/seconds, "cores")
	if !b.Server.Owned() {
		return cost{played: s}, b.meet(ctx)
	}
	c, err = b.inspect(ctx)
	c.players, c.cores, c.joinCPU, c.played = float64(players), after.Cores(before), joinCPU, s
	b.Metric(prefix+"server CPU", c.cores, "cores")
	b.Metric(prefix+"RSS", c.rss/(1<<20), "MiB")
	b.Metric(prefix+"live heap", c.heap/(1<<20), "MiB")
	return c, err
}

var workCounters = [...]struct{ name, metric string }{
	{"log entries", "throng_entry_commands_count"},
	{"fsyncs", "throng_log_commits_total"},
	{"messages between nodes", population.PeerMessages},
}

// measureJoins grows the population, and returns the nodes' CPU time per join.
func (b *bench) measureJoins(
	ctx context.Context, prefix string, players int,
) (time.Duration, error) {
	before := b.usage()
	err := before.AddMetrics(ctx, b.Servers)
	if err != nil {
		return 0, err
	}
	s, err := b.fill(ctx, "join", players)
	if err != nil {
		return 0, err
	}
	after := b.usage()
	err = after.AddMetrics(ctx, b.Servers)
	if err != nil {
		return 0, err
	}
	joined := float64(s.of(joins).Ended)
	perJoin := func(counter string) float64 { return after.Growth(counter, before) / joined }
	b.Metric(prefix+"joins while growing", joined/after.At.Sub(before.At).Seconds(), "1/s")
	b.Millis(prefix+"joins while growing, p99", s.of(joins).Percentile(99))
	b.Metric(prefix+"load CPU per join", 1e6*perJoin(population.LoadCPU), "µs")
	if b.Server.Owned() {
		b.Metric(prefix+"server CPU per join", 1e6*perJoin(population.ServerCPU), "µs")
		for _, c := range workCounters {
			b.Metric(prefix+c.name+" per join", perJoin(c.metric), "")
		}
	}
	return load.Seconds(perJoin(population.ServerCPU)), b.meet(ctx)
}

// stopNodes sends SIGTERM to the nodes while all players are online, and times their exit.
func (b *bench) stopNodes(ctx context.Context) error {
	if !b.Server.Owned() {
		return nil
	}
	if _, err := b.fleet.send(order{Stop: true}); err != nil {
		return err
	}
	b.Logf("stopping with %s players online", count(b.Sessions))
	began, n := time.Now(), len(b.Servers)
	err := load.Each(ctx, n, n, func(i int) error { return b.Servers[i].Stop(ctx) })
	seconds := time.Since(began).Seconds()
	b.Metric("exit after SIGTERM", seconds, "s")
	if err != nil {
		b.Note("no clean exit on SIGTERM: %v", err)
		seconds = math.Inf(1)
	}
	b.AtMost("T25 exit", seconds, process.StopWait.Seconds(), "s from SIGTERM to a clean exit")
	return nil
}
