package admin

import (
	"context"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"net"
	"net/http"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/metrics"
)

// Limits of the admin HTTP server. They are not configurable.
const (
	// ConnectionsMax limits open connections. At the limit, a new connection evicts the oldest idle
	// one, or is rejected if none is idle.
	ConnectionsMax = 64
	// staffRequestsMax limits the concurrent requests of staff and named keys, so that health
	// checks and the admin token always get a connection.
	staffRequestsMax = 48
	// HeadBytesMax is the approximate size limit for request headers.
	HeadBytesMax = 8 << 10
	// BodyBytesMax is how large the body of a request may be.
	BodyBytesMax = 64 << 10
	// ReadTimeout is how long a client may take to send a request.
	ReadTimeout = 10 * time.Second
	// ProfileSecondsMax is the longest duration that may be requested for a pprof profile.
	ProfileSecondsMax = 60
	// WriteTimeout applies to slow routes such as profiles. Other routes use AnswerTimeout.
	WriteTimeout  = 75 * time.Second
	AnswerTimeout = 10 * time.Second
	// CallTimeout limits the operations that a handler runs. It is shorter than AnswerTimeout, so
	// that there is still time to send the timeout error.
	CallTimeout = 8 * time.Second

	slowCallTimeout = 70 * time.Second // replaces CallTimeout for slow routes

	idleTimeout = time.Minute
	stopTimeout = time.Second // short, so that shutdown does not wait for a profile

	tokenBytesMin = 16
)

// Node holds the callbacks into the node, which must be safe for concurrent use. Health and Metrics
// are required; leaving another field nil disables its feature. Errors are sent to the client.
type Node struct {
	// Health returns the node's health.
	Health func() Health
	// Metrics adds the node's built-in metrics to a registry.
	Metrics func(*metrics.Registry)
	// CustomMetrics collects the metrics that scripts define.
	CustomMetrics prometheus.Collector
	// Checked, if set, is called when the node passes a load balancer's readiness check.
	Checked func()
	// Survey queries the state of every node in the cluster.
	Survey Survey
	// ShardOf returns the shard that serves a slot.
	ShardOf func(grid.Slot) int
	// Finalise permanently raises the cluster's feature level.
	Finalise func(_ context.Context, level uint64) error
	// Forget removes a dead node from the cluster.
	Forget func(_ context.Context, node uint32) error
	// RepairTime sets stored time that is ahead back to the clock.
	RepairTime func(_ context.Context, dryRun bool) (TimeRepair, error)
	// Verify compares a shard's replicas.
	Verify Verify
	// Controller reshards, drains nodes and transfers leadership.
	Controller Controller
	// Checkpoints inspects and starts database checkpoints.
	Checkpoints Checkpoints
	// Modules returns the script version that each node runs. If reload is set, it reloads the
	// scripts first.
	Modules func(ctx context.Context, reload bool) (Modules, error)
	// Hot samples the node's busiest keys. It returns early if the context ends.
	Hot func(context.Context, HotQuery) (Hot, error)
	// Recovery forces recovery after a loss of quorum.
	Recovery Recovery
	// Import serves the requests of "throng import".
	Import Import
	// Export writes the snapshot that "throng export" reads.
	Export func(context.Context, io.Writer) error
	// Backup writes a backup of the node.
	Backup Backup
	// DiskRoom, if set, measures the disk of the data directory.
	DiskRoom func() DiskRoom
	// BackupStall, if nonzero, overrides the default write timeout for backups.
	BackupStall time.Duration
}

// Options configures Start. Only Console, Level and Logger are optional.
type Options struct {
	Addr      string // host:port; port 0 picks a free port
	Token     string // the admin token, at least 16 bytes
	TokenFile string // the token's path, shown in authentication errors
	Node      Node
	Guard     *Guard
	Console   http.Handler   // serves the files below /console/
	Level     *slog.LevelVar // the node's log level; nil if it is fixed
	// Custom, if set, returns the game's own handler for a request, or nil.
	Custom func(*http.Request) http.Handler
	Logger *slog.Logger // if nil, log messages are discarded
}

func (o *Options) validate() error {
	if _, _, err := net.SplitHostPort(o.Addr); err != nil {
		return fmt.Errorf("invalid address %q: want host:port: %w", o.Addr, err)
	}
	if len(o.Token) < tokenBytesMin {
		return fmt.Errorf("the admin token has %d bytes: want at least %d random bytes",
			len(o.Token), tokenBytesMin)
	}
	if o.Node.Health == nil || o.Node.Metrics == nil || o.Guard == nil {
		return errors.New("missing Node.Health, Node.Metrics or Guard")
	}
	return nil
}
