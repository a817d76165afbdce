package node

import (
	"context"

	"github.com/thronggrid/throng/durable/dbhistory"
	"github.com/thronggrid/throng/shard/meta"
)

// historySetting is the name under which the data directory holds the dbhistory.Keeper's state.
const historySetting = "database-history"

// startDatabase connects the node to the database server that its cluster uses.
func (n *Node) startDatabase(ctx context.Context) error {
	if n.database == nil {
		return nil
	}
	saved, err := n.core.Shards.Setting(historySetting)
	if err != nil {
		return err
	}
	return n.history.Start(ctx, dbhistory.Options{
		Store:     n.database.Store,
		Cluster:   historyCluster{n},
		ClusterID: n.core.Topology.Topology().Cluster,
		Node:      n.core.Cluster.Number(),
		Prepare:   func(ctx context.Context) error { return n.database.Raise(ctx, n.level()) },
		Save:      func(b []byte) error { return n.core.Shards.PutSetting(historySetting, b) },
		Saved:     saved,
	})
}

// databaseDown reports whether the node has a database that it cannot use.
func (n *Node) databaseDown() bool {
	return n.database != nil && n.ready.Load() && !n.history.Status().Serving
}

// noteLoss receives historyCluster.Announce.
func (n *Node) noteLoss(l dbhistory.Loss) struct{} {
	n.history.NoteLoss(l)
	return struct{}{}
}

// historyCluster implements dbhistory.Cluster.
type historyCluster struct{ node *Node }

func (c historyCluster) Choice() dbhistory.Choice {
	return dbhistory.Choice(c.node.core.Topology.Topology().Database)
}

func (c historyCluster) Commit(ctx context.Context, choice dbhistory.Choice) error {
	return c.node.core.Cluster.Propose(ctx, new(meta.Database(choice)))
}

func (c historyCluster) Exchange(
	ctx context.Context, choice dbhistory.Choice,
) (map[uint32]dbhistory.Report, bool) {
	// A pending choice can arrive before the topology that lists the nodes to wait for. Committing
	// it again changes nothing, and waits for that topology.
	current := true
	if !choice.Active && c.Choice().Number < choice.Number {
		limited, cancel := context.WithTimeout(ctx, dbhistory.Interval)
		defer cancel()
		current = c.node.core.Cluster.Order(limited, new(meta.Database(choice))) == nil
	}
	reports, missing := gather[dbhistory.Report](ctx, c.node, topicDatabase, choice)
	delete(reports, c.node.core.Cluster.Number())
	return reports, current && len(missing) == 0
}

func (c historyCluster) Announce(ctx context.Context, l dbhistory.Loss) bool {
	_, missing := gather[struct{}](ctx, c.node, topicLoss, l)
	return len(missing) == 0
}

func (c historyCluster) InContact() bool { return c.node.core.Cluster.InContact() }
