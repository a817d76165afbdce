package nemesis

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/thronggrid/throng/bench/load"
	"github.com/thronggrid/throng/bench/process"
	"github.com/thronggrid/throng/netio/client"
)

const (
	allDisksSlow = "on slow disks"
	allSetBack   = "10 s behind"
	allStalling  = "stalling"
)

// everywhereKinds returns the faults that hit all nodes at once. No node can take over from
// another, so all must keep serving.
func everywhereKinds() []faultKind {
	var s stalls
	all := []faultKind{
		{name: allDisksSlow, check: "slow_disk", begin: setAll(0, 600*time.Millisecond),
			end: setAll(0, 0)},
		{name: allSetBack, begin: setAll(-10*time.Second, 0), end: setAll(0, 0)},
		{name: allStalling, check: "stalling", begin: s.begin, end: s.end},
	}
	for i := range all {
		all[i].least = 5 * time.Second
		all[i].most = 10 * time.Second
		all[i].alone = true
		all[i].everywhere = true
	}
	return all
}

// awaitWrites waits until every node has taken count concurrent writes without an error.
func (w *world) awaitWrites(
	ctx context.Context, count int, write func(context.Context, *client.Client, int) error,
) error {
	return load.Each(ctx, w.nodes, w.nodes, func(at int) error {
		n := w.Cluster.Nodes[at]
		err := process.Retry(ctx, repairTimeout, statusEvery, func(ctx context.Context) error {
			c, err := n.Dial(ctx, client.Options{})
			if err != nil {
				return err
			}
			defer c.Close()
			each := func(i int) error { return write(ctx, c, i) }
			return load.Each(ctx, count, count, each)
		})
		if err != nil {
			return fails(n, fmt.Errorf("takes no writes: %w", err))
		}
		return nil
	})
}

func setAll(clockError, syncDelay time.Duration) faultFunc {
	return func(ctx context.Context, w *world, _ *process.Node) (err error) {
		for _, n := range w.Cluster.Nodes {
			err = errors.Join(err, n.SetFaults(clockError, syncDelay))
		}
		process.Pause(ctx, statusEvery) // until the nodes have read them
		return err
	}
}

// stalls keeps pausing all nodes, from begin until end.
type stalls struct {
	stop  context.CancelFunc
	ended chan error // receives one result for each node
}

func (s *stalls) begin(ctx context.Context, w *world, _ *process.Node) error {
	const paused = 600 * time.Millisecond
	ctx, s.stop = context.WithCancel(ctx)
	s.ended = make(chan error, len(w.Cluster.Nodes))
	for i, n := range w.Cluster.Nodes {
		running := time.Duration(530+20*i) * time.Millisecond // so that the nodes get out of step
		go func() { s.ended <- fails(n, n.Process().Stall(ctx, paused, running)) }()
	}
	return nil
}

func (s *stalls) end(_ context.Context, w *world, _ *process.Node) (err error) {
	s.stop()
	for range w.Cluster.Nodes {
		err = errors.Join(err, <-s.ended)
	}
	return err
}
