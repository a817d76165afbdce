package scale

import (
	"context"
	"fmt"
	"math/rand/v2"
	"os"
	"time"

	"github.com/thronggrid/throng/bench/internal/player"
	"github.com/thronggrid/throng/bench/internal/population"
	"github.com/thronggrid/throng/bench/process"
	"github.com/thronggrid/throng/bench/report"
	"github.com/thronggrid/throng/bench/runner"
)

// Options configures the benchmark.
type Options struct {
	Game
	Seconds  float64 // how long players are measured at each population size
	InMemory bool    // use one node and in-memory connections instead of sockets
	Nodes    int     // nodes to start; 0 for NodesNeeded
	Sockets  int     // sockets that one process may open
	Kill     bool    // kill a node after the measurement
	PageDir  string  // optional directory for the HTML report

	// Machine is the number of this load machine, from 1 to Machines.
	Machine, Machines int
}

// SessionsMin is the smallest number of players per load machine.
const SessionsMin = 100

// Defaults returns the default options. The caller must set Sockets.
func Defaults() Options {
	return Options{Seconds: 60, Machine: 1, Machines: 1, APIKey: player.APIKey,
		Sessions: 5000, Friends: 20, RoomSize: 10, Active: 1.25, Stay: 20 * time.Minute}
}

const (
	pollEvery     = 250 * time.Millisecond
	progressEvery = 5 * time.Second
	// stallMax is how long a phase may go on without any success.
	stallMax = time.Minute
)

type bench struct {
	*runner.Runner
	Options
	fleet    fleet
	dial     player.Dialer // connects to the first node
	meetings int           // calls of meet so far
	timeline timeline
	total    *stats // everything that has happened so far
	ordinary effort // of the latest measurement, if a node will be killed
}

// start starts the servers and the load processes, without any players yet.
func (o *Options) start(ctx context.Context, r *runner.Runner) (*bench, error) {
	b := &bench{Runner: r, Options: *o, total: newStats()}
	if b.Name == "" {
		b.Name = fmt.Sprintf("scale%08x", rand.Uint32())
	}
	if b.PageDir != "" {
		if err := os.MkdirAll(b.PageDir, 0o755); err != nil {
			return nil, fmt.Errorf("--report: %w", err)
		}
	}
	err := runner.Steps(ctx, b.startNodes, b.startPlayers)
	// The nodes' data is temporary, so a run that fails need not wait for a clean shutdown.
	for _, s := range b.Servers {
		b.Defer(s.Kill)
	}
	b.timeline = newTimeline(b.usage())
	return b, err
}

// Run runs the benchmark. It is a runner.Func.
func (o *Options) Run(ctx context.Context, r *runner.Runner) error {
	// Players act rarely, so the default timeout would close most HTTP connections, and the memory
	// figure would leave them out.
	r.Config.Args = append(r.Config.Args, "--http-idle-timeout", "24h")
	b, err := o.start(ctx, r)
	if err != nil {
		return err
	}
	return b.finish(
		runner.Steps(ctx, b.measureGrowth, b.checkPlay, b.killNode, b.verify, b.stopNodes))
}

// phase sends o to the load processes, and polls their status until done returns true. Each call of
// done receives the statistics accumulated since the phase began.
func (b *bench) phase(
	ctx context.Context, name string, o order, done func(status) bool,
) (*stats, error) {
	all, progressed, logged := newStats(), time.Now(), time.Time{}
	for o.Sessions = b.local(o.Sessions); ctx.Err() == nil; process.Pause(ctx, pollEvery) {
		s, err := b.fleet.send(o)
		if err != nil {
			return nil, err
		}
		if len(s.Stats.Requests)+len(s.Stats.Restored)+s.Stats.Verified > 0 ||
			s.Pending == 0 && s.Online == o.Sessions {
			progressed = time.Now()
		}
		all.add(s.Stats)
		b.total.add(s.Stats)
		p, isNew := b.timeline.add(name, s, b.usage)
		if isNew && time.Since(logged) > progressEvery {
			logged = time.Now()
			b.Logf("%s, %d errors", p, all.Errors.Total())
		}
		if s.Stats = all; done(s) {
			return all, nil
		}
		if time.Since(progressed) > stallMax {
			return nil, fmt.Errorf("%s: no progress for %v with %d players online; %s",
				name, stallMax, s.Online, all.Errors)
		}
	}
	return nil, ctx.Err()
}

// fill waits until the given number of players is online and none is doing anything.
func (b *bench) fill(ctx context.Context, name string, players int) (*stats, error) {
	return b.phase(ctx, name, order{Sessions: players},
		func(s status) bool { return s.Online == b.local(players) && s.Pending == 0 })
}

// play lets the players act and churn for d, and then waits for their last requests.
func (b *bench) play(ctx context.Context, players int, d time.Duration) (*stats, error) {
	began := time.Now()
	all, err := b.phase(ctx, "play", order{Sessions: players, Play: true},
		func(status) bool { return time.Since(began) >= d })
	if err != nil {
		return nil, err
	}
	rest, err := b.fill(ctx, "play", players)
	if err == nil {
		all.add(rest)
	}
	return all, err
}

// checkPlay checks what the players saw while all nodes were up.
func (b *bench) checkPlay(ctx context.Context) error {
	t := b.total
	// Four or more matchmaker tickets cannot all belong to one player, so expect a match.
	matched := func() bool {
		return t.Pushes["matchmaker_matched"] > 0 || t.of("queue").Ended < 4
	}
	began := time.Now()
	_, err := b.phase(ctx, "play", order{Sessions: b.Sessions},
		func(status) bool { return matched() || time.Since(began) > population.RequestTimeout })
	if b.Active > 0 && t.of(accepted).Ended == 0 {
		b.Check("players acted", false, "no action was completed; raise --active or --seconds")
	}
	b.Check("no errors", len(t.Errors) == 0, "%s while all nodes were up", t.Errors)
	b.Check("no socket was lost", len(t.Dropped) == 0, "%d lost", sum(t.Dropped))
	messages, statuses := t.Pushes["channel_message"], t.Pushes["status_presence_event"]
	b.Check("players received pushes", matched() && messages >= t.of("chat").Ended &&
		(statuses > t.of(joins).Ended+t.of("status").Ended || b.Friends == 0),
		"%s chat messages, %s status changes, %s matches for %s tickets",
		count(messages), count(statuses), count(t.Pushes["matchmaker_matched"]),
		count(t.of("queue").Ended))
	return err
}

func (b *bench) verify(ctx context.Context) error {
	s, err := b.phase(ctx, "verify", order{Sessions: b.Sessions, Verify: true},
		func(s status) bool { return s.Unverified+s.Pending == 0 })
	if err != nil {
		return err
	}
	b.Check("no acknowledged write was lost", s.Lost+len(s.Errors) == 0,
		"%s read back, %d lost, %s", count(s.Verified), s.Lost, s.Errors)
	return nil
}

func count(n int) string { return report.Number(float64(n)) }
