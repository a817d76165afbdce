package nemesis

import (
	"cmp"
	"context"
	"fmt"
	"time"

	"github.com/thronggrid/throng/bench/process"
)

// A calm run alternates between load and rest, because an idle cluster can raise alarms too.
const calmLoad, calmRest = 2 * time.Second, 20 * time.Second

// calmRun counts what should not happen without faults.
type calmRun struct {
	polls        int
	first, terms uint64 // the sum of all groups' Raft terms, at the first poll and the last
}

// watchCalm polls every node's status for a while.
func (b *bench) watchCalm(ctx context.Context, d time.Duration) {
	process.Poll(ctx, d, statusEvery, func() bool {
		c := &b.calm
		s, err := b.Cluster.Nodes[c.polls%b.options.Nodes].Status(ctx)
		if c.polls++; err != nil || s.Status != "ok" {
			b.misreported = append(b.misreported, fmt.Sprintf("%s (error: %v)", s.Says(""), err))
			b.Logf("false alarm: %s", b.misreported[len(b.misreported)-1])
			return false
		}
		c.terms = s.Meta.Term
		for _, shard := range s.Shards {
			c.terms += shard.Term
		}
		c.first = cmp.Or(c.first, c.terms)
		return false
	})
}

// settle waits until a new cluster has placed its replicas and leaders.
func (b *bench) settle(ctx context.Context) error {
	b.awaitOK(ctx)
	process.Pause(ctx, 10*time.Second)
	s, err := b.Cluster.Nodes[0].Status(ctx)
	if err != nil {
		return err
	}
	return b.Cluster.AwaitBalanced(ctx, len(s.Shards))
}
