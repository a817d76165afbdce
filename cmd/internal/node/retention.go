package node

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/retention"
	"github.com/thronggrid/throng/netio/admin"
)

// retentionWait limits how long a slot without a leader can delay the status.
const retentionWait = 500 * time.Millisecond

func (n *Node) openRetention(s *grid.Services, restoredAt int64) {
	n.retention = retention.Client{Calls: s.Calls, Restore: restoredAt}
	n.remover = retention.NewWorker(s, restoredAt, n.mayHaveLostCommits, n.log)
}

// pauseRetention reports the database's latest loss to the retention rules. It is part of the
// loss's repair, until whose end this node removes nothing.
func (n *Node) pauseRetention(ctx context.Context) error {
	losses := n.history.Losses()
	found := losses[len(losses)-1].Found
	if err := n.retention.RecordRollback(ctx, found, n.clock.Micros()); err != nil {
		return fmt.Errorf("pause retention: %w", err)
	}
	return nil
}

// reportRetention adds paused rules to this node's problems in a status. That is only a warning,
// because a rolling restart waits for the status to be OK.
func (n *Node) reportRetention(ctx context.Context, c *admin.Cluster) {
	ctx, cancel := context.WithTimeout(ctx, retentionWait)
	defer cancel()
	s, err := n.retention.Get(ctx)
	if err != nil {
		return // other checks report a shard that does not answer
	}
	self := slices.IndexFunc(c.Nodes, func(x admin.ClusterNode) bool { return x.Node == c.Asked })
	if self < 0 || !s.Paused(n.clock.Micros()) {
		return
	}
	c.Nodes[self].Problems = append(c.Nodes[self].Problems, admin.Problem{
		Status: admin.StatusWarning, Check: "retention",
		Text: "reports that retention is paused, because " + s.Cause(), Do: n.retention.Remedy(&s),
	})
}
