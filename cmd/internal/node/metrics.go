package node

import (
	"runtime"
	"time"

	"github.com/thronggrid/throng/durable/dbhistory"
	"github.com/thronggrid/throng/durable/disk"
	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/metrics"
	"github.com/thronggrid/throng/grid/core/slot"
	"github.com/thronggrid/throng/shard/meta"
)

// Metrics returns the declarations of all metrics that a node can export, sorted by name.
func Metrics() []*metrics.Metric {
	n := &Node{logs: new(Logs), history: new(dbhistory.Keeper)}
	return metrics.Read(n.metrics).All()
}

// metrics adds the metrics of the node and of all its components to r.
func (n *Node) metrics(r *metrics.Registry) {
	r.With("version", n.version).With("go", runtime.Version()).Gauge("throng_build_info",
		"Always 1; the labels give the running version.", 1)
	r.Gauge("throng_start_time_seconds", "When the process began to serve, in seconds since 1970.",
		float64(n.started.UnixMilli())/1000)
	n.logs.lines.Metrics(r)
	n.problemMetrics(r)

	// Startup is still setting the fields of n, so use components that are all nil. Metrics that
	// are added to running have no series until then.
	running, sizes, topology := r, (*slot.Sizes)(nil), new(meta.Topology)
	if n.ready.Load() {
		sizes, topology = n.sizes(), n.core.Topology.Topology()
		ceilingMetrics(r, append(ceilingsOf(n.usage(), sizes),
			clusterCeilings(topology, n.core.Forwarder.Stats())...))
	} else {
		n, running = &Node{tasks: slot.Tasks(new(grid.Services), n.log)}, r.DeclareOnly()
		ceilingMetrics(r, nil)
	}
	for _, c := range []interface{ Metrics(*metrics.Registry) }{
		n.edge, n.core, n.mesh, n.records, n.database, n.checkpoints.Load(), n.checkpointWriter,
		n.backups, n.space, n.memory, &n.gate, n.budgets, n.scripts, n.matches, n.matcher,
		&n.maintenance, n.remover,
		n.indexes, n.social, n.stores, n.mailer, n.tasks,
	} {
		c.Metrics(r)
	}
	n.unsettledMetrics(r)
	n.secrets.metrics(r)
	n.events.metrics(running)
	disk.Stats{}.Metrics(running, "records") // zeros, if the record tables are not on this node
	sizes.Metrics(r, time.Now().UnixMicro())
	r.Gauge("throng_nodes_without_shard", "Live nodes that can lead no shard, because the cluster "+
		"has too few shards.", spareNodes(topology))
}

// sizes combines the sizes of all shards' in-memory state.
func (n *Node) sizes() *slot.Sizes {
	var all slot.Sizes
	for _, z := range n.core.Shards.Sizes() {
		all.Add(&z)
	}
	if n.records == nil && n.database == nil { // without an archive, no messages are backlogged
		all.Unarchived, all.OldestUnarchived = grid.Size{}, 0
	}
	return &all
}
