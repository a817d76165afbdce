package nemesis

import (
	"context"
	"fmt"
	"sync"
	"sync/atomic"
	"time"

	"github.com/thronggrid/throng/bench/internal/lan"
	"github.com/thronggrid/throng/bench/load"
	"github.com/thronggrid/throng/bench/process"
	"github.com/thronggrid/throng/bench/report"
	"github.com/thronggrid/throng/grid/leaderboard"
	"github.com/thronggrid/throng/grid/storage"
	"github.com/thronggrid/throng/netio/client"
)

const (
	slowSync = 1200 * time.Millisecond
	// A node serves if it takes a write to each of probeBoards boards within probeTime.
	probeBoards, probeTime = 64, time.Second
	statusEvery            = 200 * time.Millisecond
)

// partialKinds returns the faults that last until the cluster has worked around them.
func (w *world) partialKinds() []faultKind {
	set := func(clockError, syncDelay time.Duration) faultFunc {
		return func(ctx context.Context, _ *world, n *process.Node) error {
			defer process.Pause(ctx, statusEvery) // until the node has read them
			return n.SetFaults(clockError, syncDelay)
		}
	}
	link := linkFault("mute to the next", 0, 0,
		func(n int, f lan.Fault) { w.rules.Set(n, n%w.nodes+1, f) }, lan.Fault{Cut: true})
	link.alone, link.check = true, "links"
	return []faultKind{link,
		{name: "40 days ahead", alone: true, check: "clock", begin: set(40*24*time.Hour, 0),
			end: set(0, 0)},
		{name: "on a slow disk", alone: true, check: "slow_disk", begin: set(0, slowSync),
			end: set(0, 0)}}
}

// sighting is the first status that has named a fault.
type sighting struct {
	done  chan struct{} // closed once the other fields are final
	stop  func()
	after time.Duration
	text  string
}

// watchStatus polls a node's status until it names a fault; see process.Status.Says.
func (b *bench) watchStatus(ctx context.Context, n *process.Node, check string) *sighting {
	ctx, cancel := context.WithCancel(ctx)
	s, began := &sighting{done: make(chan struct{})}, time.Now()
	s.stop = func() {
		cancel()
		<-s.done
	}
	go func() {
		defer close(s.done)
		process.Poll(ctx, silentMax+b.options.Slack, statusEvery, func() bool {
			status, _ := n.Status(ctx) // the node may be down
			if s.text = status.Says(check); s.text != "" {
				s.after = time.Since(began)
			}
			return s.text != ""
		})
	}()
	return s
}

// awaitContained waits until all nodes but one take writes. It returns the time until they did.
func (b *bench) awaitContained(
	ctx context.Context, name string, began time.Time,
	write func(context.Context, *client.Client, int) error,
) time.Duration {
	served := process.Poll(ctx, silentMax+b.options.Slack, statusEvery, func() bool {
		ctx, cancel := context.WithTimeout(ctx, probeTime+b.options.Slack/10)
		defer cancel()
		var serving atomic.Int64
		enough := int64(b.options.Nodes - 1)
		var probes sync.WaitGroup
		for _, n := range b.Cluster.Nodes {
			probes.Go(func() {
				c, err := n.Dial(ctx, client.Options{})
				if err != nil {
					return
				}
				defer func() { go c.Close() }() // it may wait for a shard that is unreachable
				each := func(i int) error { return write(ctx, c, i) }
				if load.Each(ctx, probeBoards, probeBoards, each) == nil &&
					serving.Add(1) == enough {
					cancel()
				}
			})
		}
		probes.Wait()
		return serving.Load() >= enough
	})
	took := time.Since(began)
	if !served {
		b.stalled = append(b.stalled, fmt.Sprintf("%s: two nodes do not serve", name))
	}
	return took
}

// awaitNamed waits until the status has named a fault.
func (b *bench) awaitNamed(name string, s *sighting) {
	<-s.done
	if s.text == "" {
		b.misreported = append(b.misreported, fmt.Sprintf("%s: it was not named", name))
	}
}

func writeBoard(ctx context.Context, c *client.Client, i int) error {
	_, err := c.CreateBoard(ctx, leaderboard.CreateRequest{Board: fmt.Sprint("probe-", i)})
	return err
}

func writeObject(ctx context.Context, c *client.Client, i int) error {
	_, err := c.WriteObjects(ctx,
		storage.Object{Collection: "probe", Key: fmt.Sprint(i), Value: "{}"})
	return err
}

// awaitOK waits until the status has no problem.
func (b *bench) awaitOK(ctx context.Context) {
	err := process.Retry(ctx, repairTimeout, statusEvery, b.Cluster.Nodes[0].Healthy)
	if err != nil {
		b.misreported = append(b.misreported, fmt.Sprintf("after fault %d: %v", len(b.faults), err))
	}
}

// failOver promotes a standby that is missing the last seconds. It comes last, because the other
// checks count every lost commit as a violation.
func (b *bench) failOver(ctx context.Context) error {
	const name = "on an older database"
	database := b.world.database
	if database == nil || b.options.Break != "" || b.options.Calm || b.bad() {
		return nil
	}
	if err := database.MakeStandby(ctx); err != nil {
		return err
	}
	process.Pause(ctx, 3*time.Second)
	began, s := time.Now(), b.watchStatus(ctx, b.Cluster.Nodes[0], "database_rollback")
	defer s.stop()
	if err := database.FailOver(ctx); err != nil {
		return err
	}
	took := b.awaitContained(ctx, name, began, writeObject).Seconds()
	b.awaitNamed(name, s)
	b.faults = append(b.faults, report.Fault{At: began.Sub(b.begin).Seconds(), Sort: name,
		Target: "all nodes", NextWrite: took, AllWrites: took, Service: took,
		Named: s.after.Seconds(), Status: s.text})
	b.awaitOK(ctx)
	return nil
}
