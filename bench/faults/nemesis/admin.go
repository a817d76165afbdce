package nemesis

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/thronggrid/throng/bench/process"
)

const (
	// replicas is the replication factor. Draining a node needs more nodes than this.
	replicas = 3
	// firstMoveTimeout limits the wait for the first slots to migrate. A concurrent fault may keep
	// another node unreachable during the wait. That node must not be declared dead, so this
	// timeout plus the admin command's duration must stay below deadAfter.
	firstMoveTimeout = 5 * time.Second
)

const (
	addsShard    = "told to add a shard"
	removesShard = "told to remove a shard"
	drains       = "drained for a while"
	removesNode  = "drained, removed and added again"
)

// adminKinds returns the faults that are throng admin commands, sent to the target node.
func (w *world) adminKinds() []faultKind {
	const brief, long = time.Second, 4 * time.Second
	// Adding or removing a shard is never undone, so these faults have no end step. The benchmark
	// waits for their slot migrations in awaitAdmin.
	all := []faultKind{
		{name: addsShard, least: brief, most: 2 * brief, order: true,
			begin: addShard, end: nothing},
		{name: removesShard, least: brief, most: 2 * brief, order: true,
			begin: removeShard, end: nothing},
	}
	if w.nodes > replicas {
		all = append(all,
			faultKind{name: drains, least: brief, most: 2 * long, order: true,
				begin: drain, end: undrain},
			faultKind{name: removesNode, alone: true,
				begin: remove, end: start})
	}
	return all
}

// addShard adds a shard. A cluster can create at most 1,024 shards over its lifetime, and the
// longest benchmark run adds about 800.
func addShard(ctx context.Context, _ *world, n *process.Node) error {
	return reshard(ctx, n, "--add-shards", "1")
}

// removeShard removes the oldest shard, so that the initial shards are eventually removed too.
func removeShard(ctx context.Context, _ *world, n *process.Node) error {
	s, err := statusOf(ctx, n)
	if err != nil {
		return err
	}
	return reshard(ctx, n, "--remove-shard", strconv.Itoa(s.oldest()))
}

// reshard runs throng admin reshard. It returns once the first slots have migrated, so that the
// next fault hits a migration in progress. It stops waiting after firstMoveTimeout, because a fault
// can keep a new shard from starting.
func reshard(ctx context.Context, n *process.Node, flags ...string) error {
	if err := order(ctx, n, append([]string{"reshard", "--yes"}, flags...)...); err != nil {
		return err
	}
	waiting, cancel := context.WithTimeout(ctx, firstMoveTimeout)
	defer cancel()
	process.Poll(waiting, firstMoveTimeout, pollEvery, func() bool {
		m, err := n.Migration(waiting)
		return err == nil && m.Left < m.Planned
	})
	return ctx.Err()
}

func drain(ctx context.Context, _ *world, n *process.Node) error {
	s, err := statusOf(ctx, n)
	if err != nil {
		return err
	}
	return order(ctx, n, "node", "drain", fmt.Sprint(s.Asked))
}

func undrain(ctx context.Context, _ *world, n *process.Node) error {
	s, err := statusOf(ctx, n)
	if err != nil {
		return err
	}
	return retryAdmin(ctx, n, "node", "undrain", fmt.Sprint(s.Asked))
}

// remove drains a node, removes it from the cluster and deletes its data. When the server starts
// again, it joins as a new node.
func remove(ctx context.Context, w *world, n *process.Node) error {
	if err := drain(ctx, w, n); err != nil {
		return err
	}
	s, err := awaitEmpty(ctx, n)
	if err != nil {
		return err
	}
	if err := n.Stop(ctx); err != nil {
		return fails(n, err)
	}
	if err := retryAdmin(ctx, w.other(n), "node", "remove", fmt.Sprint(s.Asked)); err != nil {
		return err
	}
	return n.Wipe()
}

func awaitEmpty(ctx context.Context, n *process.Node) (s status, err error) {
	// Draining can be slow after another node was wiped. Each shard must first replace its replica
	// on the wiped node, and only then gives up its replica on the drained node.
	if !process.Poll(ctx, repairTimeout, pollEvery, func() bool {
		s, err = statusOf(ctx, n)
		return err == nil && s.holds() == 0
	}) {
		err = refusal{fmt.Errorf("drained node %d is not empty after %v",
			n.Number(), repairTimeout)}
	}
	return s, err
}

const (
	pollEvery = 100 * time.Millisecond
	// migrationTimeout limits the wait for slot migrations. It is far above the typical 10 s,
	// because a day-long run has much more data.
	migrationTimeout = 2 * time.Minute
)

// refusal is the error of a failed admin command.
type refusal struct{ error }

func order(ctx context.Context, n *process.Node, command ...string) error {
	if _, err := n.Admin(ctx, command...); err != nil {
		return refusal{fmt.Errorf("node %d: %w", n.Number(), err)}
	}
	return nil
}

// retryAdmin retries an admin command after transient rejections, for up to recoveryTimeout.
func retryAdmin(ctx context.Context, n *process.Node, command ...string) (err error) {
	process.Poll(ctx, recoveryTimeout, pollEvery, func() bool {
		err = order(ctx, n, command...)
		return err == nil || !mayRefuse(err)
	})
	return err
}

// awaitAdmin waits for admin commands to finish, unless the cluster has failed to recover.
func (b *bench) awaitAdmin(ctx context.Context) {
	if len(b.stalled)+len(b.ended) > 0 {
		return
	}
	if err := b.world.settle(ctx); err != nil {
		b.undone = append(b.undone, fmt.Sprintf("after fault %d: %v", len(b.faults)+1, err))
	}
}

// mayRefuse reports whether an admin command's error is acceptable during or just after a fault.
func mayRefuse(err error) bool {
	return slices.ContainsFunc([]string{
		"UNAVAILABLE",                       // the meta group has no leader yet
		"ABORTED",                           // slots moved after the migration was planned
		"no shard would be left",            // an earlier --add-shards was rejected
		"start another node first",          // no node can take the drained replicas
		"still counts on the replica",       // some leaders' reports are out of date
		"only a dead node can be forgotten", // the node has only just stopped
		"not all replicas were compared",    // a replica was lagging
	}, func(reason string) bool { return strings.Contains(err.Error(), reason) })
}

func isForLackOfRoom(err error) bool {
	return strings.Contains(err.Error(), "free space on that disk")
}

type status process.Status

func statusOf(ctx context.Context, n *process.Node) (status, error) {
	s, err := n.Status(ctx)
	if err != nil {
		err = refusal{fmt.Errorf("node %d: %w", n.Number(), err)}
	}
	return status(s), err
}

// holds returns the number of replicas on the node that reported the status, or -1 if that node is
// not listed.
func (s *status) holds() int {
	for _, n := range s.Nodes {
		if n.Node == s.Asked {
			return n.Replicas
		}
	}
	return -1
}

func (s *status) oldest() int {
	if len(s.Shards) == 0 {
		return 0 // unreachable: a cluster always has a shard
	}
	return s.Shards[0].Shard
}

// settle waits up to migrationTimeout for all admin commands to finish.
func (w *world) settle(ctx context.Context) error {
	return process.Retry(ctx, migrationTimeout, pollEvery, w.underWay)
}

// underWay returns an error if any node knows of unfinished work from an admin command. A slot's
// migration is unfinished until its source and destination shards both know that the slot has
// moved.
func (w *world) underWay(ctx context.Context) error {
	for _, n := range w.Cluster.Nodes {
		m, err := n.Migration(ctx)
		if err == nil && (m.Left > 0 || len(m.Steps) > 0) {
			err = fmt.Errorf("%d slots are still migrating, in steps %v", m.Left, m.Steps)
		}
		s, failed := n.Status(ctx)
		for _, x := range s.Shards {
			if x.Slots == 0 {
				failed = fmt.Errorf("shard %d has no slots but still exists", x.Shard)
			}
		}
		if err = cmp.Or(err, failed); err != nil {
			return fmt.Errorf("node %d: %w", n.Number(), err)
		}
	}
	return nil
}
