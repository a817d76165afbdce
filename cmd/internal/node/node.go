// Package node assembles a Throng server from its components and runs it.
//
// Start returns a Node that is serving clients, and Stop releases everything that it holds. Several
// nodes can run in one process, because signals, exiting, stdout and garbage collector tuning are
// left to the caller (see cmd/internal/cli/serve). Such nodes do share the process's limits on
// memory and open files. A node lowers the memory limit to match memory_limit while it runs, and
// raises the open file limit.
//
// start.go, drain.go and stop.go define the order of the components. The admin files implement the
// admin API.
package node

import (
	"context"
	"log/slog"
	"sync"
	"sync/atomic"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/thronggrid/throng/cmd/internal/config"
	"github.com/thronggrid/throng/durable/backup/schedule"
	"github.com/thronggrid/throng/durable/checkpoint"
	"github.com/thronggrid/throng/durable/dbhistory"
	"github.com/thronggrid/throng/durable/disk"
	"github.com/thronggrid/throng/durable/gamedb"
	records "github.com/thronggrid/throng/durable/record"
	"github.com/thronggrid/throng/golang"
	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/account"
	"github.com/thronggrid/throng/grid/authoritative"
	"github.com/thronggrid/throng/grid/core/budget"
	"github.com/thronggrid/throng/grid/core/call"
	"github.com/thronggrid/throng/grid/core/clock"
	"github.com/thronggrid/throng/grid/core/gate"
	"github.com/thronggrid/throng/grid/index"
	"github.com/thronggrid/throng/grid/maintenance"
	"github.com/thronggrid/throng/grid/matchmaker"
	"github.com/thronggrid/throng/grid/record/outbox"
	"github.com/thronggrid/throng/grid/record/steplog"
	"github.com/thronggrid/throng/grid/retention"
	"github.com/thronggrid/throng/grid/script/deploy"
	"github.com/thronggrid/throng/grid/script/nk"
	"github.com/thronggrid/throng/grid/script/series"
	"github.com/thronggrid/throng/grid/touch"
	"github.com/thronggrid/throng/netio"
	"github.com/thronggrid/throng/netio/admin"
	"github.com/thronggrid/throng/netio/admin/develop"
	"github.com/thronggrid/throng/netio/admin/game/decision"
	"github.com/thronggrid/throng/netio/admin/operator"
	"github.com/thronggrid/throng/netio/credential"
	"github.com/thronggrid/throng/netio/mail"
	"github.com/thronggrid/throng/netio/purchase"
	"github.com/thronggrid/throng/netio/social"
	"github.com/thronggrid/throng/shard/assembly"
	"github.com/thronggrid/throng/shard/cluster"
	"github.com/thronggrid/throng/shard/memory"
	"github.com/thronggrid/throng/shard/peer/mesh"
)

// Node is a running server. Its exported methods are safe for concurrent use.
type Node struct {
	config  *config.Config // the configuration at startup; Reload does not replace it
	version string
	cores   int
	addrs   Addrs
	onFatal func(error)
	files   vfs.FS
	clock   clock.Clock
	log     *slog.Logger

	lifecycle      sync.Mutex // serializes Reload and Stop
	background     sync.WaitGroup
	stopBackground context.CancelFunc
	done           chan struct{}
	err            error // set before done is closed

	gate    gate.Gate // rejects new data while disk or memory is low
	space   *disk.Space
	memory  *memory.Watcher
	records *records.Store // local record tables; nil in a cluster or with a database
	// database holds the record tables if database_url is set, and is nil otherwise.
	database    *database
	past        *steplog.Past                        // set before the modules load
	hasLost     atomic.Bool                          // see watchLost
	recorder    *account.Recorder                    // nil without a database
	history     *dbhistory.Keeper                    // idle without a database
	checkpoints atomic.Pointer[checkpoint.Scheduler] // nil without a database
	backups     *schedule.Scheduler                  // nil without backup_url

	restoreNodes int  // see Options.RestoreNodes
	startClosed  bool // see Options.Closed

	core      *assembly.Node // the shards and cluster membership
	clustered bool
	wasMember bool       // the node belonged to a cluster before this start
	mesh      *mesh.Mesh // nil on a single node
	// member is an atomic copy of core.Cluster, for admin handlers that run during startup.
	member atomic.Pointer[cluster.Node]
	// standing is nil on a single node, and until the first survey of the cluster.
	standing atomic.Pointer[standing]

	// waits describes what startup is waiting for. It is nil until the node waits for a peer.
	waits atomic.Pointer[string]

	budgets   *budget.Set
	social    *social.Verifier
	calls     *call.Client    // runs operations for all client protocols
	outbox    *outbox.Sweeper // nil without record tables
	events    events
	edge      *netio.Server
	transport netio.Transport
	api       *api
	scripts   *deploy.Node
	matches   *authoritative.Host
	clientTLS *clientTLS // nil without TLS

	goModule     *golang.Module // nil unless the server was built with one
	programID    string         // set only with a Go module
	gameDatabase *gamedb.Database
	scriptConfig atomic.Pointer[nk.Config]
	stores       *purchase.Stores
	mailer       *mail.Mailer
	tasks        grid.Tasks
	touches      *touch.Recorder // nil without record tables
	maintenance  maintenance.Gate
	retention    retention.Client
	remover      *retention.Worker

	secrets     secrets
	tokens      *credential.Tokens
	stateLimits *stateLimits
	admin       *admin.Server // nil if http_addr is empty
	guard       *admin.Guard
	decisions   decision.Reader
	services    grid.Services
	indexes     *index.Indexes
	matcher     *matchmaker.Matcher

	logs      *Logs
	scriptLog *develop.LogBuffer
	series    *series.Set // custom metrics defined by scripts
	started   time.Time
	ready     atomic.Bool // startup has finished and all fields are set
	stopping  atomic.Bool
	finishing atomic.Bool // the stop is finishing the work that the node has accepted
	drained   atomic.Bool // the stop has reached the point at which the node must not lead
	checks    healthChecks
	isolated  atomic.Bool // the node is cut off from its cluster

	checkConfig func() error
	nextStart   atomic.Pointer[cluster.Problem] // nil if the node could start again

	traffic  operator.History
	reloaded atomic.Pointer[config.Config] // the argument of the latest Reload, if any

	checkpointWriter *checkpoint.Writer // nil without a database
}

// level returns the cluster's current feature level.
func (n *Node) level() uint64 { return n.core.Topology.Topology().Level }

// ClientAddr returns the address of the client port.
func (n *Node) ClientAddr() string { return n.edge.Addr().String() }

// GRPCAddr returns the address of the additional gRPC port, or "" if there is none.
func (n *Node) GRPCAddr() string {
	if addr := n.edge.GRPCAddr(); addr != nil {
		return addr.String()
	}
	return ""
}

// HTTPAddr returns the address of the admin HTTP port, or "" if that port is disabled.
func (n *Node) HTTPAddr() string {
	if n.admin == nil {
		return ""
	}
	return n.admin.Addr().String()
}

// Done returns a channel that is closed when Stop is shutting the node down, or when the node can
// no longer take part in its cluster. In the second case the caller must still call Stop.
func (n *Node) Done() <-chan struct{} { return n.done }

// Err returns the reason why the Done channel was closed. It returns nil if the channel is open or
// Stop closed it.
func (n *Node) Err() error {
	select {
	case <-n.done:
		return n.err
	default:
		return nil
	}
}

// watchMembership closes n.done when the node's cluster membership ends or ctx is cancelled.
func (n *Node) watchMembership(ctx context.Context) {
	defer close(n.done)
	select {
	case <-n.core.Cluster.Done():
		n.err = n.core.Cluster.Err()
	case <-ctx.Done():
	}
}

// NeedsRestart reports whether an error from Start or Err means that the node should be started
// again, as after the cluster has declared it dead.
func NeedsRestart(err error) bool { return cluster.NeedsRestart(err) }
