package node

import (
	"context"
	"crypto/rand"
	"errors"
	"time"

	"github.com/thronggrid/throng/durable/checkpoint"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/netio/admin"
	"github.com/thronggrid/throng/shard/cluster"
)

// newCheckpoints returns the scheduler that writes checkpoints to the database. The scheduler is
// active only while this node leads the meta group.
func (n *Node) newCheckpoints() *checkpoint.Scheduler {
	return checkpoint.NewScheduler(checkpoint.SchedulerOptions{
		Store: n.database, Clock: n.clock, Logger: n.log, Random: func(b []byte) { rand.Read(b) },
		Interval: n.config.Node.CheckpointInterval, Rate: n.config.Node.CheckpointRate,
		Version: n.version, IsLeader: n.core.Cluster.Leads, Cut: n.core.Cluster.CutSlots,
	})
}

// partWriter returns the writer of this node's part of each checkpoint, or nil without a database.
func (n *Node) partWriter() cluster.CheckpointWriter {
	if n.database == nil {
		return nil
	}
	return n.checkpointWriter
}

// nodeCheckpoints implements admin.Checkpoints. It looks up the scheduler on each call, because the
// admin port opens before the scheduler exists.
type nodeCheckpoints struct{ *Node }

func (n nodeCheckpoints) get() (*checkpoint.Scheduler, error) {
	c := n.checkpoints.Load()
	switch {
	case c != nil:
		return c, nil
	case !n.ready.Load():
		return nil, n.errNotReady()
	}
	return nil, fault.New(fault.FailedPrecondition,
		"there are no checkpoints without a database: set database_url")
}

func (n nodeCheckpoints) Last(ctx context.Context) (out admin.Checkpoint, err error) {
	c, err := n.get()
	if err != nil {
		return out, err
	}
	last, err := checkpoint.Last(ctx, n.database)
	s := c.Status()
	out = admin.Checkpoint{Interval: n.config.Node.CheckpointInterval.Seconds(),
		Running: s.Running, Took: s.Took.Seconds(), Written: s.Written, Error: s.Error,
		Encoded: s.Encoded}
	if errors.Is(err, checkpoint.ErrNone) {
		return out, nil
	}
	if err == nil {
		made := time.UnixMicro(last.Made)
		out.Number, out.Made, out.Bytes = last.Number, made.UTC(), last.Bytes
		out.Age = time.Since(made).Seconds()
	}
	return out, err
}

func (n nodeCheckpoints) Begin(rate int64) error {
	c, err := n.get()
	if err != nil {
		return err
	}
	return c.Begin(rate)
}
