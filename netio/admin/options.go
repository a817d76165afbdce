package admin

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"net"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/thronggrid/throng/grid"
)

// Fixed limits.
const (
	// ConnectionsMax is how many connections there may be at once. For one more the oldest
	// makes room that asks for nothing; if there is none, it is refused.
	ConnectionsMax = 64
	// HeadBytesMax is about how large the head of a request may be.
	HeadBytesMax = 8 << 10
	// BodyBytesMax is how large the body of a request may be.
	BodyBytesMax = 64 << 10
	// ReadTimeout is how long a client may take to send a request.
	ReadTimeout = 10 * time.Second
	// ProfileSecondsMax bounds how long a profile takes.
	ProfileSecondsMax = 60
	// WriteTimeout is how long a profile may take, which is the longest there is. All else
	// has AnswerTimeout.
	WriteTimeout  = 75 * time.Second
	AnswerTimeout = 10 * time.Second
	// CallTimeout is how long an operation may take that is called: its error is answered, too.
	CallTimeout = 8 * time.Second

	idleTimeout = time.Minute
	stopTimeout = time.Second // a profile may be under way

	tokenBytesMin = 16
)

// Node are the functions of the node that the server calls. Each may be called from several
// goroutines at a time.
type Node struct {
	// Health returns the node's health.
	Health func() Health
	// Sample fills in what the node has counted; it is handed a zero Sample.
	Sample func(*Sample)
	// Metrics are more than those of the table, as scripts make up some; nil: there are none.
	Metrics prometheus.Collector
	// Survey asks all nodes of the cluster for their state; nil: it cannot. Its errors are a
	// client's.
	Survey Survey
	// ShardOf returns which shard serves a slot; nil: it cannot.
	ShardOf func(grid.Slot) int
	// Finalise raises the feature level of the cluster for good; nil: it cannot. Its errors
	// are a client's.
	Finalise func(_ context.Context, level uint64) error
	// Forget lets the cluster forget a dead node; nil: it cannot. Its errors are a client's.
	Forget func(_ context.Context, node uint32) error
	// Verify compares the replicas of a shard; nil: it cannot.
	Verify Verify
	// Orders change shards and nodes; nil: it cannot.
	Orders Orders
	// Checkpoints are copies of the memory in a database; nil: there are none.
	Checkpoints Checkpoints
	// Modules says how the studio's modules stand, after it has reloaded them if it is to.
	Modules func(ctx context.Context, reload bool) (Modules, error)
	// Hot samples for a while what the node is busy with; nil: it cannot. It returns early
	// with the error of a context that ends. Its errors are a client's.
	Hot func(context.Context, HotQuery) (Hot, error)
	// Recovery lets a cluster go on by force; it may be left out.
	Recovery Recovery
	// Call calls an operation; nil: it cannot.
	Call Call
	// Backup writes a backup of the node; nil: it cannot.
	Backup Backup
	// BackupStall is how long the client of a backup may read nothing of it; 0: BackupStall.
	BackupStall time.Duration
}

// Options are those of Start. All must be set but Level and Logger.
type Options struct {
	Addr      string // host:port; port 0: any
	Token     string // what must be shown, at least 16 bytes
	TokenFile string // where it is, for the error to clients without it
	Node      Node
	Level     *slog.LevelVar // from which the node logs; nil: cannot be changed
	Logger    *slog.Logger   // default: discards
}

func (o *Options) validate() error {
	if _, _, err := net.SplitHostPort(o.Addr); err != nil {
		return fmt.Errorf("the address %q: want host:port: %w", o.Addr, err)
	}
	if len(o.Token) < tokenBytesMin {
		return fmt.Errorf("an admin token of %d bytes: want at least %d random ones",
			len(o.Token), tokenBytesMin)
	}
	if o.Node.Health == nil || o.Node.Sample == nil {
		return errors.New("no node to ask")
	}
	return nil
}
