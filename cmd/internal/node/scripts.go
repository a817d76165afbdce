package node

import (
	"cmp"
	"context"
	"os"
	"time"

	"github.com/thronggrid/throng/cmd/internal/config"
	"github.com/thronggrid/throng/grid/script"
	"github.com/thronggrid/throng/grid/script/deploy"
	"github.com/thronggrid/throng/grid/script/gamesql"
	"github.com/thronggrid/throng/grid/script/limit"
	"github.com/thronggrid/throng/grid/script/nk"
	"github.com/thronggrid/throng/grid/script/web"
	"github.com/thronggrid/throng/js"
	"github.com/thronggrid/throng/lua"
	"github.com/thronggrid/throng/netio/admin"
	"github.com/thronggrid/throng/netio/nakama/envelope"
	"github.com/thronggrid/throng/shard/meta"
)

// Languages returns the script languages, in Nakama's order of precedence.
func Languages() script.Languages { return script.Languages{lua.Read, js.Read} }

// newScripts returns the component that deploys and runs the modules.
func (n *Node) newScripts() *deploy.Node {
	c, o := &n.config.Scripts, ScriptOptions(n.config, n.version)
	o.Log, o.Series, o.Budgets, o.Cores = n.scriptLog.Tee(n.log), n.series, n.budgets, n.cores
	o.SQL, o.Config = n.gameDatabase, func() nk.Config { return *n.scriptConfig.Load() }
	o.Social, o.Go, o.Now = n.social, n.attachGo(), n.now
	return deploy.New(deploy.Options{Dir: c.Dir, Cluster: scriptCluster{n}, Settings: n.core.Shards,
		Languages: Languages(), Entrypoint: c.Entrypoint, Clock: n.clock, Indexes: n.indexes,
		Scripts: o, Builds: n.builds, Past: n.past})
}

// ScriptOptions returns the script settings that do not depend on a running node. These settings
// give scripts no access to the configured SQL database.
func ScriptOptions(all *config.Config, version string) script.Options {
	c := &all.Scripts
	return script.Options{JobTime: c.JobTimeout, Now: time.Now, SQL: gamesql.Offline{},
		Config:   func() nk.Config { return scriptConfig(all, all) },
		Limits:   limit.Limits{Time: c.Timeout, Steps: c.InstructionsMax, Bytes: c.BytesMax},
		Site:     script.Site{Node: nodeName(c), Version: version, Env: c.Env},
		Web:      web.Options{Hosts: c.HTTPHosts, Private: c.HTTPPrivate},
		Unranked: all.Game.UnrankedBoards, WholeObjects: all.Game.WholeObjects,
		ErrorTraces: c.ErrorTraces, CheckEnvelope: envelope.CheckComposed}
}

// nodeName returns the name of this node in modules.
func nodeName(c *config.Scripts) string {
	host, _ := os.Hostname() // empty on error
	return cmp.Or(c.NodeName, host)
}

// scriptCluster adapts a Node to deploy.Cluster.
type scriptCluster struct{ *Node }

func (n scriptCluster) Self() uint32 { return n.core.Cluster.Number() }

func (n scriptCluster) AlwaysAlone() bool {
	restoredAt, err := n.core.Shards.RolledBackAt()
	return err == nil && restoredAt == 0 && len(n.core.Topology.Topology().Nodes) <= 1
}

func (n scriptCluster) Live() (all []uint32) {
	for _, x := range n.core.Topology.Topology().Nodes {
		if x.State == meta.Live {
			all = append(all, x.Number)
		}
	}
	return all
}

// ReloadModules deploys the modules in this node's script_dir to all nodes.
func (n *Node) ReloadModules(ctx context.Context) (admin.Modules, error) {
	return n.modules(ctx, true)
}

// deployModules deploys an uploaded archive to all nodes.
func (n *Node) deployModules(ctx context.Context, archive []byte) (admin.Modules, error) {
	if err := n.scripts.Deploy(ctx, archive); err != nil {
		return admin.Modules{}, err
	}
	n.awaitSwitchingMatches(ctx)
	return n.modules(ctx, false)
}

// modules returns the module version that each node runs, optionally reloading the modules first.
func (n *Node) modules(ctx context.Context, reload bool) (m admin.Modules, err error) {
	if !n.ready.Load() {
		return m, n.errNotReady()
	}
	if reload {
		if err := n.scripts.Reload(ctx); err != nil {
			return m, err
		}
		n.awaitSwitchingMatches(ctx)
	}
	s, err := n.scripts.Status(ctx)
	m = admin.Modules{Version: s.Version, Modules: append([]string{}, s.Modules...),
		Nodes: []admin.ModulesNode{}, Warnings: s.Warnings}
	for _, r := range s.Nodes {
		x := admin.ModulesNode{Node: r.Node, Version: r.Runs}
		if r.Tried == s.Version {
			x.Error = r.Reason
		}
		m.Nodes = append(m.Nodes, x)
	}
	n.describeBuilds(ctx, &m)
	n.describeOutdatedMatches(ctx, s.Log, &m)
	n.describeRolledBackMatches(ctx, s.Log, &m)
	return m, err
}
