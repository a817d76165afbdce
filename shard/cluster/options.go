package cluster

import (
	"context"
	"errors"
	"log/slog"
	"time"

	"github.com/thronggrid/throng/grid/core/clock"
	"github.com/thronggrid/throng/shard"
	"github.com/thronggrid/throng/shard/host"
	"github.com/thronggrid/throng/shard/meta"
	"github.com/thronggrid/throng/shard/peer"
	"github.com/thronggrid/throng/shard/timeline"
)

// Options configures a node's cluster membership.
type Options struct {
	Host *host.Host
	Meta *meta.Machine // must be the machine passed as host.Options.Meta
	// Changed is signaled whenever Meta's topology changes.
	Changed <-chan struct{}
	Peers   peer.Peers // peer.NoPeers for a single node
	// Begin is called once this node's identity is known, before any Raft group starts. The node
	// accepts messages from peers from then on.
	Begin  func(Identity)
	Clock  clock.Clock
	Logger *slog.Logger
	Random func([]byte) // fills in random bytes

	// Bootstrap creates a cluster if the data directory is new. With Join, it does so only once all
	// the other addresses have answered that they are in no cluster, and otherwise joins theirs.
	// Only one of the nodes may have it.
	Bootstrap bool
	Join      []string // peer addresses of existing nodes
	// CheckNew, if set, must succeed before a node with a new directory creates a cluster. With
	// Join, the node keeps trying to join meanwhile. Without Join, only UNAVAILABLE is retried.
	CheckNew func(context.Context) error

	Addresses Addresses
	Zone      string
	Version   string // program version, for display

	// Table and Replicas configure a new cluster. A table in the data directory takes precedence;
	// see host.Host.StoredTable.
	Table    *shard.Table
	Replicas int
	// Expected is the shard and replica count that a cluster must have for this node to join.
	Expected Shape
	// GoModule is set if the program has the game's Go module. A node without one cannot join then.
	GoModule bool
	// Keys are the cluster's initial secrets. They are stored in the topology, unless the topology
	// already has keys or this is a single node.
	Keys meta.Keys
	// Secrets returns the secrets that this node uses now. The function or its result may be nil.
	Secrets func() *Secrets
	// DeadAfter is how long this node may be silent before it is declared dead.
	DeadAfter time.Duration

	// Leader returns which node leads a shard, 0 when that is not known.
	Leader func(number int) uint32
	// TableChanged, if set, is called with the previous slot table after a new one takes effect.
	TableChanged func(was *shard.Table)
	// Isolate is called with true when the gateway must close its sessions and refuse clients, and
	// with false when it may serve again.
	Isolate func(bool)
	// Waits, if set, is called whenever the reason that blocks startup changes. It must not block.
	Waits func(reason string)
	// MayBalance, if set, reports whether this node may give up a shard's leadership only to
	// balance the leaders. It is asked again every few seconds, and must not block.
	MayBalance func(shard int) bool
	// Sessions returns how many sessions this gateway has.
	Sessions func() int
	// Full, if set, reports whether the node is rejecting writes because disk or memory is low.
	Full func() (disk, memory bool)
	// DatabaseDown, if set, reports whether the node's database is unavailable.
	DatabaseDown func() bool
	// Problems, if set, returns the faults of other components. It must do no I/O.
	Problems func() []Problem
	// Running, if set, reports whether the node has finished starting and has not begun to stop.
	Running func() bool
	// Finishing, if set, provides NodeStatus.Finishing.
	Finishing func() bool
	// PublicURL provides NodeStatus.PublicURL.
	PublicURL string
	// Report, if set, answers Gather. It is called concurrently and must not block.
	Report func(topic string, request []byte) ([]byte, error)
	// Recorded returns the node's point in the database, or zero if that cannot be read. It is nil
	// without a database.
	Recorded func(context.Context, timeline.Row) timeline.Point
	// HoldsRestored becomes host.Rollback.Holds if this node finds that its cluster has gone back.
	HoldsRestored bool
	// Checkpoints writes this node's part of each checkpoint. It is nil without a database.
	Checkpoints CheckpointWriter
}

// Addresses holds a node's peer, client and HTTP addresses.
type Addresses struct{ Peer, Client, HTTP string }

var (
	// ErrDead means that the cluster declared this running node dead. It must restart as a new
	// incarnation.
	ErrDead = errors.New("the cluster has declared this node dead because it was silent for " +
		"dead_after: the node restarts and its clients must reconnect")
	// ErrSetBack means that the node's time is ahead of its corrected system clock. It must restart
	// with a new clock.Clock.
	ErrSetBack = errors.New("the system clock was set back: the node restarts to follow it")
	// ErrRecovering means that the node has agreed to a forced recovery and must restart to execute
	// it.
	ErrRecovering = errors.New("the node is restarting for a forced recovery of the cluster")
	// ErrRemoved means that the node was removed from the cluster.
	ErrRemoved = errors.New("the cluster has removed this node: to let it join again, " +
		"start it with an empty data directory and --join")
)

// NeedsRestart reports whether a node that has stopped with err should be started again.
func NeedsRestart(err error) bool {
	return errors.Is(err, ErrDead) || errors.Is(err, ErrRecovering) ||
		errors.Is(err, ErrSetBack) || errors.Is(err, ErrWentBack)
}
