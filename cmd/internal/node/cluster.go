package node

import (
	"cmp"
	"context"
	"crypto/rand"
	"fmt"
	mathrand "math/rand/v2"
	"os"
	"path/filepath"
	"runtime/debug"
	"time"

	"github.com/thronggrid/throng/cmd/internal/config"
	"github.com/thronggrid/throng/cmd/internal/datadir"
	"github.com/thronggrid/throng/cmd/internal/secret"
	records "github.com/thronggrid/throng/durable/record"
	"github.com/thronggrid/throng/durable/sql"
	"github.com/thronggrid/throng/durable/wal"
	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/account"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/netio"
	"github.com/thronggrid/throng/shard"
	"github.com/thronggrid/throng/shard/assembly"
	"github.com/thronggrid/throng/shard/cluster"
	"github.com/thronggrid/throng/shard/forward"
	"github.com/thronggrid/throng/shard/host"
	"github.com/thronggrid/throng/shard/peer"
	"github.com/thronggrid/throng/shard/router"
)

// By default, a new cluster has at least bootstrapShardsMin shards, so that each of three nodes
// leads one.
const bootstrapShardsMin = 3

// openShards opens the data directory, the peer port and the event stream.
func (n *Node) openShards(ctx context.Context) (err error) {
	if n.config.Node.DatabaseURL != "" {
		n.recorder = account.NewRecorder(n.clock)
	}
	n.core, err = assembly.Open(assembly.Options{
		AccountCacheBytes: n.cacheSizes().accounts, Recorder: n.recorder,
		Host: host.Options{
			FS: n.files, Dir: n.config.Node.DataDir, Clock: n.clock, Logger: n.log,
			Trim: debug.FreeOSMemory, SessionGrace: n.config.Clients.SessionGrace,
			Fatal: n.fatal, Space: n.space, Gate: &n.gate, Cores: n.cores,
			MemTableBytes: uint64(n.bufferBytes(wal.DefaultMemTableBytes)),
			EvictAfter:    n.evictAfter(),
			MayLead:       func() bool { return !n.drained.Load() },
			LogBytesMax:   n.config.Node.SnapshotLogBytes,
			SwapAfter:     n.config.Node.SwapAfter,
			RetainBytes:   n.config.Node.RetainedLogBytes(),
		},
		Peers: func(h *host.Host) (peer.Peers, error) {
			return n.openPeers(ctx, h)
		},
		Random: mathrand.Int64N, PushesLost: n.recheckStreams,
	})
	if err != nil {
		return err
	}
	if err := n.openEvents(); err != nil {
		return err
	}
	return secret.RemoveUnfinished(n.config.Node.DataDir)
}

// join creates, joins or rejoins a cluster and waits until it is ready and its data is migrated. A
// single node forms a cluster of one.
func (n *Node) join(ctx context.Context) error {
	c := n.config
	keys, err := n.firstKeys()
	if err != nil {
		return err
	}
	begin := func(id cluster.Identity) {
		if n.database != nil {
			n.claimDatabase(id.Cluster)
		}
		if n.mesh != nil {
			n.mesh.SetSelf(id.Origin.Node(), id.Cluster, id.Generation)
			n.mesh.Start()
		}
	}
	if n.mesh != nil && !n.wasMember && len(c.Cluster.Join) > 0 {
		// The first node creates the cluster only once this node has answered that it is new.
		n.mesh.Start()
	}
	defer n.watchPeerFiles()()
	table := shard.NewTable(cmp.Or(c.Node.Shards, n.defaultShards()))
	err = n.core.Join(ctx, cluster.Options{
		Begin: begin, Clock: n.clock, Logger: n.log, Random: func(b []byte) { rand.Read(b) },
		Bootstrap: c.Cluster.Bootstraps(), Join: c.Cluster.Join, CheckNew: n.checkNewGame,
		Addresses: n.addresses(), Zone: c.Cluster.Zone, PublicURL: c.Cluster.PublicURL,
		Version: n.version, GoModule: n.goModule != nil,
		Table: table, Replicas: c.Cluster.Replicas, Expected: n.expected(), Keys: keys,
		DeadAfter: c.Cluster.DeadAfter, Isolate: n.setIsolated, Sessions: n.sessions, Full: n.full,
		Secrets:       n.secrets.published.Load,
		Report:        n.report,
		DatabaseDown:  n.databaseDown,
		Problems:      n.problems,
		Running:       func() bool { return n.ready.Load() && !n.stopping.Load() },
		Finishing:     n.finishing.Load,
		Checkpoints:   n.partWriter(),
		Recorded:      n.recordedPoint(),
		HoldsRestored: n.startClosed,
		Waits:         func(reason string) { n.waits.Store(&reason) },
	})
	if err != nil {
		return err
	}
	n.member.Store(n.core.Cluster)
	if err := n.core.Cluster.Ready(ctx); err != nil {
		return err
	}
	if err := n.expected().Check(n.core.Topology.Topology()); err != nil {
		return err
	}
	if err := n.migrate(ctx); err != nil {
		return err
	}
	if err := n.startDatabase(ctx); err != nil {
		return err
	}
	if err := n.finishRestore(ctx); err != nil {
		return err
	}
	t := n.core.Topology.Topology()
	if err := n.migrateRecords(ctx, t.Level); err != nil {
		return err
	}
	if err := n.checkPeerDatabases(ctx); err != nil {
		return err
	}
	if n.database != nil && n.database.ID() != (grid.ID{}) || n.database == nil && n.clustered {
		// The local record tables are obsolete, and checkRecords has verified that no data is lost.
		if err := records.Discard(n.recordOptions()); err != nil {
			return err
		}
	}
	if n.clustered {
		return n.adoptKeys(&t.Keys)
	}
	return n.core.Shards.Ready(ctx)
}

// ownerTimeout limits one attempt to read which cluster owns the database.
const ownerTimeout = 10 * time.Second

// checkNewGame returns an error unless the database, if there is one, has never had a cluster. All
// nodes also look new if their disks are lost or not mounted, and must not serve an empty game.
func (n *Node) checkNewGame(ctx context.Context) error {
	if n.database == nil {
		return nil
	}
	ctx, cancel := context.WithTimeout(ctx, ownerTimeout)
	defer cancel()
	db, err := readDatabase(ctx, n.config.Node.DatabaseURL, DatabaseTables(), n.log)
	if err != nil {
		return err
	}
	defer db.Close()
	has, err := db.Status(ctx)
	if err != nil && sql.IsPermanent(err) {
		return fmt.Errorf("check that the database has no cluster: %w", err)
	}
	if err != nil {
		return fault.New(fault.Unavailable, "check that the database has no cluster: %v", err)
	}
	if has.Cluster != (grid.ID{}) {
		return fmt.Errorf("the data directory is empty, but the database belongs to the cluster "+
			"%v: mount the nodes' disks, join a running node, restore a backup or the database's "+
			"checkpoint (--restore), or use an empty database for a new game", has.Cluster)
	}
	return nil
}

// expected returns the shard and replica counts that this node's configuration sets explicitly. An
// existing cluster must have the same counts.
func (n *Node) expected() cluster.Shape {
	s := cluster.Shape{Shards: n.config.Node.Shards}
	if n.config.Origin("replicas").Source != config.FromDefault {
		s.Replicas = n.config.Cluster.Replicas
	}
	return s
}

// defaultShards returns the default number of shards for a new cluster.
func (n *Node) defaultShards() int {
	if n.config.Cluster.Bootstrap {
		return max(bootstrapShardsMin, n.cores)
	}
	return n.cores
}

// addresses returns the addresses that this node advertises.
func (n *Node) addresses() cluster.Addresses {
	c := n.config
	a := cluster.Addresses{Client: cmp.Or(c.Cluster.AdvertiseClient, c.Clients.Addr),
		Peer: c.Cluster.PeerAddr, HTTP: n.HTTPAddr()}
	if n.mesh != nil {
		a.Peer = n.mesh.Address()
	}
	return a
}

// recheckStreams is called when pushes may have been lost from some slots. It makes the
// client-facing server verify that each local session is still a member of its streams there.
func (n *Node) recheckStreams(slots *grid.SlotSet) {
	if n.clustered && n.ready.Load() {
		n.edge.Recheck(slots)
	}
}

// routedShards implements grid.Shards by routing each request to the node that leads its shard.
type routedShards struct {
	*router.Router
	forwarder *forward.Forwarder
}

var _ grid.Shards = routedShards{}

// Listen subscribes to pushes, including pushes forwarded by other nodes.
func (w routedShards) Listen(pushes func(*grid.Effects)) { w.forwarder.Listen(pushes) }

// setIsolated is called with true when the node loses contact with its cluster. The node then
// answers pending requests and closes all sessions. A call with false resumes serving.
func (n *Node) setIsolated(off bool) {
	n.isolated.Store(off)
	if n.recheckHealth(); off && n.ready.Load() && n.behindProxy() {
		// Let the proxy use up its open connections, well before the node can be declared dead.
		time.Sleep(min(time.Second, n.config.Cluster.DeadAfter/8))
	}
	n.core.Router.Cut(off)
	if n.ready.Load() {
		n.edge.Isolate(off)
	}
}

// moves returns the options with which players follow their matches, or nil if they stay.
func (n *Node) moves() *netio.Moves {
	if !n.clustered || n.config.Cluster.PublicURL == "" {
		return nil
	}
	return &netio.Moves{Cluster: n.core.Forwarder, URL: n.config.Cluster.PublicURL,
		Accepts: func() bool { return n.ready.Load() && !n.stopping.Load() && !n.isolated.Load() }}
}

// sessions returns the number of client connections.
func (n *Node) sessions() int {
	if !n.ready.Load() {
		return 0
	}
	return int(n.edge.Stats().Connections)
}

// checkJoins returns an error if a node with data from running as a single node is configured to
// join a cluster. The cluster has its own shards and cannot use that data.
func (n *Node) checkJoins() error {
	dir := n.config.Node.DataDir
	_, err := os.Stat(filepath.Join(dir, datadir.Records))
	if err == nil && !n.wasMember && n.config.Cluster.OnlyJoins() {
		return fmt.Errorf("the data directory %s belongs to a single node and cannot join "+
			"others: start with an empty --data-dir. To keep its data, run throng records copy "+
			"--from %[1]s --to URL, start it with --bootstrap instead of --join, and let the "+
			"others join it. A cluster's backup is restored to one node only, which starts with "+
			"--bootstrap", dir)
	}
	return nil
}
