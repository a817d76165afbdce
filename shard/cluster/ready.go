package cluster

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"sync/atomic"
	"time"

	"github.com/thronggrid/throng/grid/core/clock"
	"github.com/thronggrid/throng/shard/internal/chans"
	"github.com/thronggrid/throng/shard/meta"
)

// readyEvery is the polling interval while waiting for the node to become ready.
const readyEvery = 5 * time.Millisecond

// logWaitAfter is how long startup may be blocked before the reason is logged.
const logWaitAfter = 2 * time.Second

// sinceStart is how long ago the node was opened.
func (n *Node) sinceStart() time.Duration {
	return time.Duration(n.clock.Micros()-n.began) * time.Microsecond
}

// readiness tracks why the node cannot serve clients yet.
type readiness struct {
	check   atomic.Pointer[func() error] // returns nil if the node is ready; set by Node.follow
	reached atomic.Bool                  // Ready has succeeded
}

// update makes later readiness checks use the given topology.
func (r *readiness) update(n *Node, t *meta.Topology) {
	r.check.Store(new(func() error { return n.checkReady(t) }))
}

// need sets a fixed reason why the node is not ready. It is used before a topology is available.
func (r *readiness) need(reason error) { r.check.Store(new(func() error { return reason })) }

// checkReady returns why clients cannot be served yet.
func (n *Node) checkReady(t *meta.Topology) error {
	if !n.current(t) {
		return errors.New("this node is not registered with the cluster yet, which requires a " +
			"majority of its nodes")
	}
	if !n.self.alone && len(t.Keys.Server) == 0 {
		return errors.New("the cluster has no keys yet")
	}
	for number := range t.Shards {
		if t.Shards[number].Retired() {
			continue
		}
		if n.options.Leader(number) == 0 {
			return fmt.Errorf("shard %d has no leader yet", number)
		}
		votes := slices.Contains(t.Shards[number].Voters, n.self.number)
		if votes && !n.host.CaughtUp(number) {
			return fmt.Errorf("the local replica of shard %d is still catching up", number)
		}
	}
	return nil
}

// waits passes the reason why startup is blocked to the Options.Waits callback.
func (n *Node) waits(reason string) {
	if n.options.Waits != nil {
		n.options.Waits(reason)
	}
}

// Ready waits until this incarnation is registered, every shard has a known leader, and the local
// replicas have caught up. After that it is safe to stop another node.
func (n *Node) Ready(ctx context.Context) error {
	said, logged := "", ""
	for {
		err := errors.New("the cluster topology is not known yet, which requires a majority " +
			"of its nodes")
		if check := n.ready.check.Load(); check != nil {
			err = (*check)()
		}
		if err = cmp.Or(n.checkFit(), err); err == nil {
			n.ready.reached.Store(true)
			return nil
		}
		text := err.Error()
		if text != said {
			n.waits(text)
			said = text
		}
		if text != logged && n.sinceStart() > logWaitAfter {
			n.log.Info("waiting for the cluster", "reason", text)
			logged = text
		}
		if chans.Closed(n.ended.done) {
			return n.ended.err
		}
		if stop := clock.Sleep(ctx, n.clock, readyEvery); stop != nil {
			return fmt.Errorf("wait for the cluster: %w: %w", err, stop)
		}
	}
}
