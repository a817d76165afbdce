package node

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/thronggrid/throng/grid/core/clock"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/shard"
	"github.com/thronggrid/throng/shard/host"
	"github.com/thronggrid/throng/shard/meta"
	"github.com/thronggrid/throng/shard/peer"
)

// Data below shard.ServedLevel is migrated before the node serves:
//
//  1. The shards replay their logs by the old rules, and take no new commands.
//  2. The cluster waits until each node runs this release, or is stopped and declared dead.
//  3. Its leader saves and verifies a backup.
//  4. One command of the meta group raises the level. Until then, the old release can still start.
//  5. Each node migrates the record tables, which it does at every start.
//
// The level is the only state, so a start after a crash simply repeats the missing steps.

// migratePause is the delay between attempts at a migration.
const migratePause = 250 * time.Millisecond

// migration is this node's part in steps 2 to 4.
type migration struct {
	*Node
	from uint64 // the data's feature level
	// saved keeps a retry from replacing the backup, since the level may have risen meanwhile.
	saved  bool
	logged map[string]bool // the states that report has logged
}

// migrate returns once the cluster is at a feature level at which this node can serve.
func (n *Node) migrate(ctx context.Context) error {
	m := migration{Node: n, from: n.level(), logged: map[string]bool{}}
	for n.level() < shard.ServedLevel {
		err := m.attempt(ctx)
		if err == nil {
			continue
		}
		hasLostNode := errors.Is(err, peer.ErrLost) || errors.Is(err, peer.ErrUnreachable)
		if fault.CodeOf(err) != fault.Unavailable && !hasLostNode {
			return fmt.Errorf("migrate the data from feature level %d: %w", m.from, err)
		}
		m.report(fault.Of(err).Message)
		select {
		case <-n.core.Cluster.Done():
			return n.core.Cluster.Err()
		default:
		}
		if err := clock.Sleep(ctx, n.clock, migratePause); err != nil {
			return err
		}
	}
	return nil
}

// report shows the migration's state in the log and the health checks.
func (m *migration) report(state string) {
	if !m.logged[state] {
		m.logged[state] = true
		m.log.Info("migrating the data of an earlier release", "feature_level", m.from,
			"state", state)
	}
	m.waits.Store(new(fmt.Sprintf("it migrates its data from feature level %d: %s", m.from, state)))
}

// attempt returns nil once the level has risen, and fault.Unavailable if that has to wait.
func (m *migration) attempt(ctx context.Context) error {
	if err := m.checkNodes(); err != nil {
		return err
	}
	if !m.core.Cluster.Leads() {
		return m.waitForLeader()
	}
	// The shards of an unfinished restore are incomplete, and its checkpoint is their backup.
	if !m.saved && !m.core.Restoring() {
		if err := m.saveBackup(ctx); err != nil {
			return err
		}
		m.saved = true
	}
	if err := m.core.Cluster.Order(ctx, &meta.SetLevel{Level: shard.Level()}); err != nil {
		return fault.New(fault.Unavailable, "cannot raise the feature level yet: %v", err)
	}
	m.log.Info("raised the feature level", "from", m.from, "to", shard.Level())
	return nil
}

func (m *migration) waitForLeader() error {
	leader := m.core.Shards.Leader(host.MetaGroup)
	if leader == 0 {
		return fault.New(fault.Unavailable, "waiting for a majority of the nodes")
	}
	return fault.New(fault.Unavailable, "waiting for node %d to save a backup; its log has details",
		leader)
}

// checkNodes returns an error unless every node runs this release, or is dead and stopped.
func (m *migration) checkNodes() error {
	if m.mesh != nil {
		for _, p := range m.mesh.Stats().Peers {
			// Waiting here would stall that node's players, on the shards that this node leads.
			if p.State == peer.Up && p.LevelMax != 0 && p.LevelMax < shard.Level() {
				return fmt.Errorf("node %d runs the previous release, whose upgrade was never "+
					"finalised. Either start that release here again, run 'throng admin finalise' "+
					"and then upgrade one node at a time, or stop all nodes and start them with "+
					"the new binary", p.Node)
			}
			// Such a node is soon declared dead, but its operator may mean to go back to it.
			if r := m.mesh.Refusal(p.Node); r != nil && r.Reason == peer.BadLevel {
				return fault.New(fault.Unavailable, "waiting until node %d is stopped, because it "+
					"still runs an older release", p.Node)
			}
		}
	}
	for _, other := range m.core.Topology.Topology().Nodes {
		if other.State != meta.Dead && other.LevelMax < shard.Level() {
			return fault.New(fault.Unavailable, "waiting until node %d is started with the new "+
				"binary, or is declared dead", other.Number)
		}
	}
	return nil
}
