package admin

import (
	"net/http"

	"github.com/thronggrid/throng/netio/admin/route"
)

// nodeRoutes lists the routes that manage nodes and shards. They parse their own queries and work
// while the node starts. Their formats are released, so their 64-bit integers are JSON numbers.
var nodeRoutes = route.List(
	nodeRoute[slotQuery, Cluster]((*Server).cluster, route.Spec{
		Name: "cluster.status", Pattern: "GET /admin/cluster", Scope: route.ClusterRead,
		Doc: "Show nodes, shards and problems"}),
	nodeRoute[slotQuery, Cluster]((*Server).cluster, route.Spec{
		Name: "cluster.digests", Pattern: "POST /admin/cluster", Scope: route.ClusterWrite,
		Doc: "Make every replica hash its state"}),
	nodeRoute[hotQuery, Hot]((*Server).hot, route.Spec{
		Name: "cluster.hot", Pattern: "GET /admin/hot", Scope: route.ClusterRead,
		Doc: "Sample the busiest slots, boards or channels", Slow: true}),
	nodeRoute[featureLevel, featureLevel]((*Server).finalise, route.Spec{
		Name: "cluster.finalise", Pattern: "POST /admin/finalise", Scope: route.ClusterWrite,
		Doc: "Raise the feature level", Changes: true}),
	nodeRoute[route.Empty, TimeRepair]((*Server).repairTime, route.Spec{
		Name: "time.plan", Pattern: "GET /admin/repair-time", Scope: route.ClusterRead,
		Doc: "Preview a repair of the stored time", Slow: true}),
	nodeRoute[route.Empty, TimeRepair]((*Server).repairTime, route.Spec{
		Name: "time.repair", Pattern: "POST /admin/repair-time", Scope: route.ClusterWrite,
		Doc: "Set the stored time back to the clock", Changes: true, Slow: true}),
	nodeRoute[route.Empty, Loss]((*Server).recovery, route.Spec{
		Name: "recovery.plan", Pattern: "GET /admin/recover", Scope: route.ClusterRead,
		Doc: "Preview a forced recovery"}),
	nodeRoute[recoveryQuery, route.Empty]((*Server).recovery, route.Spec{
		Name: "recovery.start", Pattern: "POST /admin/recover", Scope: route.ClusterWrite,
		Doc: "Force a recovery after losing the quorum", Changes: true}),
	nodeRoute[route.Empty, Moves]((*Server).resharding, route.Spec{
		Name: "reshard.progress", Pattern: "GET /admin/reshard", Scope: route.ClusterRead,
		Doc: "Show slot migration progress"}),
	route.Raw[reshardQuery, Plan](route.Spec{
		Name: "reshard.start", Pattern: "POST /admin/reshard", Scope: route.ClusterWrite,
		Doc: "Preview resharding, or start it (audited)", Query: true}, reshard),
	nodeRoute[movesQuery, route.Empty]((*Server).moves, route.Spec{
		Name: "reshard.control", Pattern: "POST /admin/moves", Scope: route.ClusterWrite,
		Doc: "Pause, resume, cancel or throttle slot migration", Changes: true}),
	nodeRoute[drainQuery, route.Empty]((*Server).drain, route.Spec{
		Name: "node.drain", Pattern: "POST /admin/drain", Scope: route.ClusterWrite,
		Doc: "Move all replicas off a node", Changes: true}),
	nodeRoute[nodeQuery, route.Empty]((*Server).forget, route.Spec{
		Name: "node.forget", Pattern: "POST /admin/forget", Scope: route.ClusterWrite,
		Doc: "Remove a dead node", Changes: true}),
	nodeRoute[transferQuery, route.Empty]((*Server).transfer, route.Spec{
		Name: "shard.transfer", Pattern: "POST /admin/transfer", Scope: route.ClusterWrite,
		Doc: "Transfer a shard's leadership", Changes: true}),
	nodeRoute[shardQuery, Verified]((*Server).verify, route.Spec{
		Name: "shard.verify", Pattern: "GET /admin/verify", Scope: route.ClusterRead,
		Doc: "Compare a shard's replicas"}),
	nodeRoute[route.Empty, Checkpoint]((*Server).checkpoint, route.Spec{
		Name: "checkpoint.get", Pattern: "GET /admin/checkpoint", Scope: route.ClusterRead,
		Doc: "Describe the latest checkpoint"}),
	nodeRoute[rateQuery, route.Empty]((*Server).checkpoint, route.Spec{
		Name: "checkpoint.start", Pattern: "POST /admin/checkpoint", Scope: route.Backups,
		Doc: "Start a checkpoint", Changes: true}),
	route.Raw[backupQuery, route.File](route.Spec{
		Name: "backup.create", Pattern: "POST /admin/backup", Scope: route.Backups,
		Doc: "Download a backup", Export: true, Slow: true, Query: true}, backup),
	nodeRoute[route.Empty, Modules]((*Server).modules, route.Spec{
		Name: "modules.get", Pattern: "GET /admin/lua", Scope: route.ModulesRead,
		Doc: "Show the version of the modules on each node", Slow: true}),
	nodeRoute[route.Empty, Modules]((*Server).modules, route.Spec{
		Name: "modules.reload", Pattern: "POST /admin/lua", Scope: route.ModulesWrite,
		Doc: "Reload the modules", Changes: true, Slow: true}),
	DeployModules, ListModuleVersions, RollBackModules,
	route.Raw[route.Empty, level](route.Spec{
		Name: "log_level.get", Pattern: "GET /admin/log-level", Scope: route.ClusterRead,
		Doc: "Show the node's log level"}, logLevel),
	route.Raw[level, level](route.Spec{
		Name: "log_level.set", Pattern: "PUT /admin/log-level", Scope: route.ClusterWrite,
		Doc: "Set the node's log level", Changes: true}, logLevel),
	pageRoute((*Server).profile, route.Spec{
		Name: "node.profile", Pattern: "GET " + profilePath, Scope: route.TokenOnly,
		Doc: "Download a Go runtime profile", Slow: true}),
	route.Raw[route.Empty, route.File](route.Spec{
		Name: "operation.call", Pattern: "POST /admin/call", Scope: route.Self,
		Doc: "Run an operation, if you have its scopes (audited)"}, callOperation),
)

// nodeRoute declares a route whose handler parses the query and returns a JSON reply.
func nodeRoute[Q, R any](
	handle func(*Server, *http.Request) (any, error), spec route.Spec,
) route.Typed[Q, R] {
	spec.Query = true
	return route.Raw[Q, R](spec,
		func(c *route.Call) (any, error) { return handle(serverOf(c), c.Request) })
}

// reshard audits a resharding request, unless it is only a preview.
func reshard(c *route.Call) (any, error) {
	if c.Request.URL.Query().Has("version") {
		if err := c.BeginChange(); err != nil {
			return nil, err
		}
	}
	return serverOf(c).resharding(c.Request)
}

// The query parameters of nodeRoutes. A flag is 1 or absent.
type (
	slotQuery struct {
		Slot int `json:"slot,omitempty"`
	}
	hotQuery struct {
		Kind    string `json:"kind"`
		Seconds int    `json:"seconds,omitempty"`
	}
	featureLevel struct {
		Level uint64 `json:"level" audit:"detail"`
	}
	recoveryQuery struct {
		Plan string `json:"plan" audit:"detail"`
	}
	reshardQuery struct {
		Add     int    `json:"add,omitempty" audit:"detail"`
		Remove  string `json:"remove,omitempty" audit:"detail"`
		Slots   string `json:"slots,omitempty" audit:"detail"`
		To      int    `json:"to,omitempty" audit:"detail"`
		Balance int    `json:"balance,omitempty" audit:"detail"`
		Version uint64 `json:"version,omitempty"`
	}
	rateQuery struct {
		Rate uint64 `json:"rate,omitempty" audit:"detail"`
	}
	movesQuery struct {
		Do string `json:"do,omitempty" audit:"detail"`
		rateQuery
	}
	nodeQuery struct {
		Node uint32 `json:"node" audit:"target"`
	}
	drainQuery struct {
		nodeQuery
		Undo int `json:"undo,omitempty" audit:"detail"`
	}
	shardQuery struct {
		Shard int `json:"shard" audit:"target"`
	}
	transferQuery struct {
		shardQuery
		Node uint32 `json:"node" audit:"detail"`
	}
	backupQuery struct {
		Keys int `json:"keys,omitempty" audit:"detail"` // 1 adds the node's keys
		// Records is 0 to leave out the records in a database. The default is 1.
		Records *int `json:"records,omitempty" audit:"detail"`
	}
)
