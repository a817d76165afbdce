package node

import (
	"cmp"
	"context"
	"errors"
	"io"
	"net/http"
	"path/filepath"
	"strings"

	"github.com/thronggrid/throng/cmd/internal/secret"
	"github.com/thronggrid/throng/durable/disk"
	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/slot"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/record"
	"github.com/thronggrid/throng/netio"
	"github.com/thronggrid/throng/netio/admin"
	"github.com/thronggrid/throng/netio/admin/develop"
	"github.com/thronggrid/throng/netio/admin/game"
	"github.com/thronggrid/throng/netio/admin/route"
	"github.com/thronggrid/throng/netio/console"
	"github.com/thronggrid/throng/shard/host"
)

// startAdmin opens the admin HTTP port, unless it is disabled.
func (n *Node) startAdmin() (err error) {
	c := n.config
	if err := n.openGuard(); err != nil || c.HTTP.Addr == "" {
		return err
	}
	tokenFile := secret.Admin.In(c.HTTP.AdminTokenFile, c.Node.DataDir)
	if whole, err := filepath.Abs(tokenFile); err == nil {
		tokenFile = whole // clients may have a different working directory
	}
	var custom func(*http.Request) http.Handler
	if n.goModule != nil {
		custom = n.goModule.ConsoleHandler
	}
	n.admin, err = admin.Start(admin.Options{
		Addr: cmp.Or(n.addrs.HTTP, c.HTTP.Addr), Token: n.secrets.adminTokens,
		TokenFile: tokenFile, Guard: n.guard,
		Level: n.logs.level, Logger: n.log,
		Console: console.Handler(), Custom: custom,
		Node: admin.Node{Health: n.health, Metrics: n.metrics, CustomMetrics: n.series,
			Survey: n.survey, ShardOf: func(s grid.Slot) int { return n.core.Shards.ShardOf(s) },
			Finalise: n.finalise, Forget: n.forget, Controller: orders{n}, Verify: n.verify,
			Recovery: admin.Recovery{Assess: n.planRecovery, Order: n.startRecovery},
			Hot:      n.hot, Backup: n.backup, Import: n.Import, Export: n.Export,
			Checked: n.checks.passed, Checkpoints: nodeCheckpoints{n}, Modules: n.modules,
			RepairTime: n.repairTime, DiskRoom: n.diskRoom},
	})
	if err != nil {
		return cannotListen("serve HTTP", "http_addr", err)
	}
	return nil
}

// health returns the node's health. It also works during startup and shutdown.
func (n *Node) health() admin.Health {
	h := admin.Health{Stopping: n.stopping.Load(), CutOff: n.isolated.Load()}
	if !n.ready.Load() {
		h.Starting = n.startupStatus()
		return h
	}
	edge, space, shards := n.edge.Stats(), n.space.Stats(), n.core.Shards.Health()
	healthOf(&h, &edge, &space, &shards)
	_, h.MemoryFull = n.full()
	if n.clustered {
		n.standing.Load().apply(&h)
	}
	return h
}

// full reports whether the node is rejecting new data because disk or memory is low.
func (n *Node) full() (disk, memory bool) {
	space := n.space.Stats()
	return space.Low || space.Full, n.memory.Stats().High
}

// healthOf fills in h from the statistics of a running node's components.
func healthOf(h *admin.Health, edge *netio.Stats, space *disk.SpaceStats, shards *host.Health) {
	h.LoopsStuck, h.EdgeFull = edge.LoopsStuck, edge.Full()
	h.DiskFailed, h.DiskFull = shards.Failed, space.Low || space.Full
	for i := range shards.Shards {
		s := &shards.Shards[i]
		h.Shards = append(h.Shards,
			admin.ShardHealth{Shard: s.Shard, Served: s.Led, Lag: s.Lag})
	}
}

// adminEnv returns the parts of the node that admin routes use.
func (n *Node) adminEnv() route.Env {
	if !n.ready.Load() {
		return route.Env{NotReady: n.errNotReady()}
	}
	return route.Env{
		Calls: n.calls, Ops: n.calls.Ops(), Events: n.events.stream,
		Records:  cmp.Or[record.Store](n.services.Records, record.None{}),
		Gateways: n.services.Gateways,
		Services: []any{
			admin.Deployer(n.deployModules), developView{n}, develop.API(n.api), n.scripts,
			admin.Rollback(n.rollBackModules),
			n.calls, n.social, n.gates(), &n.services, n.retention,
			game.MatchHosts{Hosts: n.services.Matches, Find: n.findMatches,
				FindUnsettled: n.findUnsettled},
			game.Workers{StartJobs: n.scripts.StartJobs, StartPurchase: n.stores.Start,
				Past: n.past},
			operatorView{n}, periodStore{n}, n.clock, game.FlushTouches(n.flushTouches),
			&n.decisions,
		},
	}
}

// backup writes a backup of this node, or of its whole cluster, to w.
func (n *Node) backup(ctx context.Context, w io.Writer, q admin.BackupQuery) error {
	if !n.ready.Load() {
		return fault.New(fault.Unavailable, "the node is starting; retry once it is ready")
	}
	return n.writeBackup(ctx, w, q)
}

// writeBackup is like backup, but also works while the node's background tasks are starting.
func (n *Node) writeBackup(ctx context.Context, w io.Writer, q admin.BackupQuery) error {
	o := host.BackupOptions{Version: n.version, Records: n.records}
	var err error
	if q.Keys {
		if o.Secrets, err = secret.ReadForBackup(n.config.Node.DataDir); err != nil {
			return err
		}
	}
	if n.database != nil && !q.WithoutRecords {
		err = n.writeWholeBackup(ctx, w, n.database.Store, slot.Tables(), o)
	} else if n.records == nil {
		_, err = n.core.Cluster.Backup(ctx, w, o.Version, o.Secrets)
	} else {
		_, err = n.core.Shards.Backup(ctx, w, o)
	}
	return err
}

// hotMax is the maximum number of rows in a hot-spot report.
const hotMax = 20

// hot counts the commands that this node applies for the duration q.For, and returns the busiest
// slots, boards or channels.
func (n *Node) hot(ctx context.Context, q admin.HotQuery) (admin.Hot, error) {
	if !n.ready.Load() {
		return admin.Hot{}, fault.New(fault.Unavailable, "the node is starting; retry later")
	}
	heat, err := n.core.Shards.Watch(ctx, q.For)
	if err = errors.Join(err, ctx.Err()); err != nil {
		return admin.Hot{}, err
	}
	rows := heat.Slots
	if q.Kind != "slots" {
		rows = heat.Items[strings.TrimSuffix(q.Kind, "s")]
	}
	out := admin.Hot{Kind: q.Kind, Seconds: float64(heat.Micros) / 1e6,
		Requests: heat.Commands, Top: []admin.HotRow{}}
	for _, r := range rows[:min(len(rows), hotMax)] {
		out.Top = append(out.Top, admin.HotRow{
			Name: r.Name, Slot: int(r.Slot), Requests: r.Commands, Over: r.Over})
	}
	return out, nil
}
