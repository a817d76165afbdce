// Package events checks the event stream under load. Players write at a steady rate while a local
// webhook receiver is up, then down, then up again. Every acknowledged write must produce an event
// with a single ID, in a correctly signed batch.
//
// Then nodes are killed and lose their buffers, while the receiver is down. No event about a
// deleted account or a purchase may be lost.
package events

import (
	"context"
	"fmt"
	"time"

	"github.com/thronggrid/throng/bench/load"
	"github.com/thronggrid/throng/bench/runner"
)

const (
	// PlayersMax is the maximum number of players.
	PlayersMax = 10_000
	// WritesMax limits a run's writes, so that their events fit the server's default buffer.
	WritesMax = 3_000_000
	// eventTimeout is how long to wait for missing events after the last webhook delivery.
	eventTimeout = 30 * time.Second
)

// Options configures the benchmark.
type Options struct {
	Nodes    int
	Players  int
	Rate     int           // total writes per second
	Seconds  float64       // duration of the phases before and after the outage
	Away     time.Duration // duration of the receiver's outage
	Kills    int           // how often a node is killed
	Database bool          // keep the record tables in PostgreSQL
}

// Defaults returns the default options.
func Defaults() Options {
	return Options{
		Nodes: 1, Players: 200, Rate: 4000, Seconds: 15, Away: time.Minute, Kills: 4}
}

// Run runs the benchmark. It is a runner.Func.
func (o *Options) Run(ctx context.Context, r *runner.Runner) error {
	hook, err := listen()
	if err != nil {
		return err
	}
	r.Defer(hook.close)
	secret, err := r.TempFile("secret", hook.secret())
	if err != nil {
		return err
	}
	args := []string{"--events-url", hook.url, "--events-secret-file", secret}
	if o.Database {
		db, err := r.StartPostgres(ctx)
		if err != nil {
			return err
		}
		args = append(args, "--database-url", db.URL())
	}
	if o.Nodes == 1 {
		err = r.Start(ctx, args...)
	} else {
		err = r.StartCluster(ctx, o.Nodes, args...)
	}
	if err != nil {
		return err
	}
	return measure(ctx, o, hook, r)
}

func measure(ctx context.Context, o *Options, hook *receiver, r *runner.Runner) error {
	all, err := connectPlayers(ctx, o, r)
	if err != nil {
		return err
	}
	var back time.Time
	for _, phase := range []struct {
		name string
		long time.Duration
	}{{"there", load.Seconds(o.Seconds)}, {"away", o.Away}, {"back", load.Seconds(o.Seconds)}} {
		r.Logf("receiver phase %q for %v", phase.name, phase.long)
		hook.setAway(phase.name == "away")
		back = time.Now()
		took, err := all.play(ctx, phase.long)
		if err != nil {
			return fmt.Errorf("receiver phase %q: %w", phase.name, err)
		}
		name := "receiver " + phase.name
		r.Metric(name+", writes", float64(took.TotalCount())/time.Since(back).Seconds(), "1/s")
		load.ReportLatency(r.Report, name, took)
	}
	acknowledged := all.acknowledged()
	missing, err := hook.await(ctx, acknowledged)
	if err != nil {
		return err
	}
	r.Metric("back until caught up", hook.caughtUp(back).Seconds(), "s")
	if o.Kills > 0 {
		r.Players.Close()
		kept, lost, err := measureKills(ctx, o, hook, r)
		if err != nil {
			return err
		}
		acknowledged = append(acknowledged, kept...)
		missing = append(missing, lost...)
	}
	hook.conclude(r.Report, len(acknowledged), missing)
	return nil
}

// measureKills returns the deletions and purchases that were made while nodes were killed, and
// those whose event never came.
func measureKills(
	ctx context.Context, o *Options, hook *receiver, r *runner.Runner,
) (acknowledged, missing []write, err error) {
	k := &killer{Runner: r, purchases: o.hasTables()}
	hook.setAway(true)
	if err := k.run(ctx, o.Kills); err != nil {
		return nil, nil, fmt.Errorf("kill nodes: %w", err)
	}
	hook.setAway(false)
	r.Metric("deletions and purchases during kills", float64(len(k.writes)), "")
	missing, err = hook.await(ctx, k.writes)
	return k.writes, missing, err
}

// hasTables reports whether the servers have record tables, which a cluster keeps in a database.
func (o *Options) hasTables() bool { return o.Nodes == 1 || o.Database }
