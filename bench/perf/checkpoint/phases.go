package checkpoint

import (
	"context"
	"fmt"
	"time"

	"github.com/thronggrid/throng/bench/agedgame"
	"github.com/thronggrid/throng/bench/internal/steady"
	"github.com/thronggrid/throng/bench/process"
	"github.com/thronggrid/throng/bench/report"
)

const (
	fast = 1 << 30 // bytes per second; effectively unlimited
	// The throttled checkpoint copies slowRecords records per second. Each costs recordBytes of
	// I/O.
	slowRecords = 5000
	recordBytes = 3 * 45

	savedMin    = 50_000  // target for records checkpointed per second
	restoredMin = 100_000 // target for records restored per second
	slowerMax   = 1.5     // target ratio of p99 write latency during and before a checkpoint
)

// measure takes checkpoints without load, under load, and after a database outage.
func (b *bench) measure(ctx context.Context) error {
	o := b.options
	if o.Aged > 0 {
		b.Logf("generating an aged game with %d accounts", o.Aged)
		b.aged = agedgame.New(1, o.Aged)
		err := b.aged.Write(ctx, b.Server)
		if err != nil {
			return err
		}
	}
	b.Logf("writing %d records", o.Records)
	if err := b.ranked.Fill(ctx, b.Cluster); err != nil {
		return err
	}
	s, err := b.save(ctx, fast)
	if err != nil {
		return err
	}
	b.Metric("first checkpoint", float64(s.Bytes)/(1<<20), "MiB")
	b.AtLeast("T19, checkpoint", b.records()/s.Took, savedMin, "records a second")
	if err := b.unchanged(ctx); err != nil {
		return err
	}
	players, err := b.startPlayers(ctx)
	if err != nil {
		return err
	}
	defer b.Players.Close()
	// Change all scores, so that the next checkpoint has data to write.
	if err := b.ranked.Fill(ctx, b.Cluster); err != nil {
		return err
	}
	process.Pause(ctx, o.Quiet/4)
	players.Window()
	process.Pause(ctx, o.Quiet)
	before := players.Window()
	slow := make(chan error, 1)
	go func() {
		_, err := b.save(ctx, slowRecords*recordBytes)
		slow <- err
	}()
	process.Pause(ctx, o.Quiet)
	during := players.Window()
	if err := <-slow; err != nil {
		return err
	}
	b.Millis("p99 of writes before", before.P99)
	b.Millis("p99 during a checkpoint", during.P99)
	b.Metric("the kernel compacted memory meanwhile", during.Compacted.Seconds(), "s")
	b.AtMost("T19, p99", float64(during.Calm)/float64(max(before.Calm, 1)), slowerMax,
		"× that before, both without compaction")
	if err := b.outage(ctx); err != nil {
		return err
	}
	return players.Conclude(ctx)
}

// startPlayers starts the load. In an aged game, it changes the leaderboards that have a history.
func (b *bench) startPlayers(ctx context.Context) (*steady.Load, error) {
	if b.aged != nil {
		return steady.StartOn(ctx, b.Runner, agedgame.Boards(), b.options.Rate)
	}
	return steady.Start(ctx, b.Runner, shapes[0].shards, b.options.Rate)
}

// unchanged measures a checkpoint of leaderboards that have not changed since the last one.
func (b *bench) unchanged(ctx context.Context) error {
	s, err := b.save(ctx, fast)
	if err != nil {
		return err
	}
	b.Metric("unchanged checkpoint, encoded", float64(s.Encoded)/(1<<10), "KiB")
	b.Metric("unchanged checkpoint, written", float64(s.Written)/(1<<10), "KiB")
	b.Metric("unchanged checkpoint, time", s.Took, "s")
	b.Check("unchanged boards are not written again", s.Written < s.Bytes/2,
		"%d of %d bytes", s.Written, s.Bytes)
	return nil
}

// outage changes all scores during a database outage, and then takes a checkpoint.
func (b *bench) outage(ctx context.Context) error {
	b.Logf("stopping the database for %v", b.options.Away)
	began := time.Now()
	b.database.Kill()
	if err := b.ranked.Fill(ctx, b.Cluster); err != nil {
		return err
	}
	process.Pause(ctx, b.options.Away-time.Since(began))
	if err := b.database.Start(ctx); err != nil {
		return err
	}
	_, err := b.save(ctx, fast)
	return err
}

// wipeAndRestore destroys the cluster, and restores its last checkpoint into a cluster with
// different numbers of nodes and shards.
func (b *bench) wipeAndRestore(ctx context.Context, shape int) error {
	s, err := b.save(ctx, fast)
	if err != nil {
		return err
	}
	b.Cluster.Kill()
	died := time.Now()
	for _, n := range b.Cluster.Nodes {
		if err := n.Wipe(); err != nil {
			return err
		}
	}
	x := shapes[shape]
	b.Logf("wiped all nodes; restoring onto %d nodes with %d shards",
		x.nodes, x.shards)
	began := time.Now()
	took, err := b.open(ctx, shape, "--restore", "--restore-nodes", fmt.Sprint(x.loaders))
	if err != nil {
		return fmt.Errorf("restore the cluster: %w", err)
	}
	name := fmt.Sprintf("restore %d", shape)
	b.Metric(name+", until the first node serves", took.Seconds(), "s")
	b.Metric(name+", until all nodes are ready", time.Since(began).Seconds(), "s")
	b.Metric(name+", recovery point", died.Sub(s.Made).Seconds(), "s")
	b.AtLeast("T19, "+name, b.records()/took.Seconds(), restoredMin,
		"records a second")
	wrong, err := b.ranked.Compare(ctx, b.Cluster)
	b.Check(fmt.Sprintf("boards rank all owners as a model does, on %d nodes with %d shards",
		x.nodes, x.shards), len(wrong) == 0, "%d differ%s", len(wrong), report.Examples(wrong))
	if err != nil || b.aged == nil {
		return err
	}
	wrong, err = b.aged.Verify(ctx, b.Server)
	b.Check(name+": the aged game's history is unchanged", len(wrong) == 0,
		"%d differ%s", len(wrong), report.Examples(wrong))
	return err
}
