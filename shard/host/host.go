package host

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"sync/atomic"

	"github.com/thronggrid/throng/durable/swapfile"
	"github.com/thronggrid/throng/durable/wal"
	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/clock"
	"github.com/thronggrid/throng/grid/core/gate"
	"github.com/thronggrid/throng/grid/core/slot"
	"github.com/thronggrid/throng/grid/event"
	"github.com/thronggrid/throng/shard"
	"github.com/thronggrid/throng/shard/files"
)

// MetaGroup is the number of the meta group, whose machine is Options.Meta.
const MetaGroup = shard.ShardsMax

// Host runs the replicas of one node. It implements grid.Shards; its methods may
// be called from any goroutine.
type Host struct {
	pools
	options     Options
	clock       clock.Clock
	db          *wal.DB
	swap        *swapfile.Disk // nil if Options.Offline is set
	partsSwap   *swapfile.Disk // for arriving slots, so that their files empty when they have moved
	arrivals    arrivals
	batcher     *batcher
	allowances  shard.Allowances
	beat        beat
	dispatchers dispatchers
	assigning   sync.Mutex // held while a group changes its dispatcher
	evictor     *evictor   // nil unless the archive is a grid.Loader
	membership  membership
	count       counters
	files       *files.Node
	watcher     atomic.Pointer[watch] // set during Watch

	// The slot table is nil until SetTable. The groups array holds the running replicas, indexed by
	// group number, and roster lists the same replicas without gaps. Hold the Host.changing
	// semaphore to modify groups or roster.
	table    atomic.Pointer[shard.Table]
	groups   [MetaGroup + 1]atomic.Pointer[Group]
	roster   atomic.Pointer[[]*Group]
	changing chan struct{}
	running  bool // background goroutines have started; guarded by Host.changing

	node        uint32 // this node's number, or 0; set before any replica starts
	incarnation uint64
	origin      grid.Origin // stamped on the entries that this incarnation proposes
	outpaced    Outpaced    // nil until UseOutpaced
	invalidate  Invalidate  // nil on a single node
	demands     map[grid.Kind]gate.Demand
	pushes      atomic.Pointer[func(*grid.Effects)] // the listener for pushes
	events      *event.Stream                       // may be nil
	// clients opens shard clients that reach the whole cluster; nil if there are none.
	clients func(grid.Deliver) grid.ShardClient
	fences  atomic.Pointer[grid.Fences] // each node's lowest incarnation that is not dead
	level   atomic.Uint64               // feature level written into new entries
	numbers atomic.Uint64               // sequence number of the last log entry proposed here

	dead      atomic.Bool           // Fatal was called
	muted     atomic.Bool           // see Mute
	logDamage atomic.Pointer[error] // the result of the last scrub of the log, or nil
	backingUp atomic.Bool           // a backup is being taken
	stop      chan struct{}
	batching  sync.WaitGroup // waits for the batcher goroutine
	working   sync.WaitGroup // waits for the dispatcher, membership and election goroutines
	archiving sync.WaitGroup // waits for the archiver and evictor goroutines
	closed    sync.Once
	err       error // result of Close

	watch struct {
		sync.Mutex
		change chan struct{} // closed and replaced to wake the callers of Ready
	}
}

var _ grid.Shards = (*Host)(nil)

// Open opens the data directory and increments the node's incarnation. Use Start to run replicas.
func Open(o Options) (*Host, error) {
	if err := o.setDefaults(); err != nil {
		return nil, err
	}
	h := &Host{options: o, clock: o.Clock, stop: make(chan struct{}), demands: slot.Demands(),
		changing: make(chan struct{}, 1)}
	if !o.Offline {
		if err := RemoveTemporary(o.FS, o.Dir); err != nil {
			return nil, err
		}
	}
	var err error
	h.db, err = wal.Open(wal.Options{FS: o.FS, Dir: o.Dir, Clock: o.Clock, Fatal: h.fatal,
		Logger: o.Logger, RetainBytes: o.RetainBytes, Space: o.Space,
		Formats: o.Formats, NoCompactions: o.Offline, MemTableBytes: o.MemTableBytes})
	if err != nil {
		return nil, err
	}
	if !o.Offline {
		h.swap, err = swapfile.Open(h.backgroundFS(), o.Dir, h.fatal, o.Logger)
		if err != nil {
			return nil, errors.Join(err, h.db.Close())
		}
		h.partsSwap = h.swap.Separate("parts-")
	}
	h.arrivals.byGroup = map[int]*arrival{}
	h.pools.recycle = h.putOutcomes
	h.watch.change = make(chan struct{})
	h.files = h.newFiles()
	h.batcher = newBatcher(h)
	h.beat.clock = o.Clock
	h.beat.every = o.HeartbeatTimeout.Microseconds() / beatsDivisor
	h.membership = newMembership(h)
	h.level.Store(1)
	h.roster.Store(new([]*Group))
	h.dispatchers = newDispatchers(h)
	if o.Archive != nil {
		h.UseArchive(o.Archive)
	}
	if err := h.nextIncarnation(); err != nil {
		return nil, errors.Join(err, h.Close())
	}
	h.SetNode(o.Node)
	return h, nil
}

// fatal marks the node as failed and calls Options.Fatal at most once.
func (h *Host) fatal(err error) {
	if h.dead.CompareAndSwap(false, true) {
		h.options.Fatal(err)
	}
}

// nextIncarnation increments and stores the node's incarnation number, which identifies this start
// of the node.
func (h *Host) nextIncarnation() error {
	last, err := h.number(keyIncarnation)
	if err != nil {
		return err
	}
	h.incarnation = last + 1
	if err := h.db.Put(keyIncarnation, encodeNumber(h.incarnation)); err != nil {
		return fmt.Errorf("store the incarnation: %w", err)
	}
	return nil
}

// SetNode sets the node number if it was unknown at Open, as for a joining node. Call it before
// Start and Origin.
func (h *Host) SetNode(number uint32) {
	h.node = number
	h.origin = grid.OriginOf(number, h.incarnation)
}

// UseClients sets how the dispatcher and the archiver open clients that reach the whole cluster. By
// default they reach only the shards that this node leads. Call it before the first Start.
func (h *Host) UseClients(open func(grid.Deliver) grid.ShardClient) { h.clients = open }

// UseArchive overrides Options.Archive, for callers that must read the data directory first. Call
// it before the first Start.
func (h *Host) UseArchive(a grid.Archive) {
	for _, d := range h.dispatchers {
		d.archiver = newArchiver(d, a)
	}
	if l, ok := a.(grid.Loader); ok {
		h.evictor = newEvictor(h, l)
	}
}

// Open returns a new shard client that passes its results to the callback. Options.Gate may reject
// the client's commands.
func (h *Host) Open(deliver grid.Deliver) grid.ShardClient {
	return &client{host: h, deliver: deliver, gate: h.options.Gate}
}

// OpenInternal returns a shard client for the server's own background commands. They are accepted
// even when Options.Gate rejects writes for lack of disk or memory, because they free space.
func (h *Host) OpenInternal(deliver grid.Deliver) grid.ShardClient {
	return &client{host: h, deliver: deliver, internal: true}
}

// openCluster returns a cluster-wide shard client if UseClients was called, or a local client
// otherwise.
func (h *Host) openCluster(deliver grid.Deliver) grid.ShardClient {
	if h.clients != nil {
		return h.clients(deliver)
	}
	return h.OpenInternal(deliver)
}

// Listen sets the listener that pushes go to from now on.
func (h *Host) Listen(pushes func(*grid.Effects)) { h.pushes.Store(&pushes) }

// Origin returns this node's number and incarnation.
func (h *Host) Origin() grid.Origin { return h.origin }

// Incarnation returns how many times the node has been started, including this run.
func (h *Host) Incarnation() uint64 { return h.incarnation }

// group returns the replica of the shard that serves a slot; nil if there is none here.
func (h *Host) group(s grid.Slot) *Group { return h.groupFor(s, 0) }

// groupFor returns the local replica that should execute a command, or nil if there is none.
func (h *Host) groupFor(s grid.Slot, kind grid.Kind) *Group {
	t := h.table.Load()
	if t == nil {
		return nil
	}
	return h.groups[t.For(s, kind)].Load()
}

// leader returns the slot's group if this node is its serving leader, or nil.
func (h *Host) leader(s grid.Slot) *Group {
	if g := h.group(s); g != nil && g.Serving() {
		return g
	}
	return nil
}

// Group returns the node's replica of a group; nil if there is none.
func (h *Host) Group(number int) *Group {
	if number < 0 || number > MetaGroup {
		return nil
	}
	return h.groups[number].Load()
}

// Groups returns the node's shard replicas in shard order, excluding the meta group.
func (h *Host) Groups() []*Group {
	all := *h.roster.Load()
	if n := len(all); n > 0 && all[n-1].number == MetaGroup {
		return all[:n-1]
	}
	return all
}

// changed wakes the callers of Ready, so that they recheck the groups.
func (h *Host) changed() {
	h.watch.Lock()
	defer h.watch.Unlock()
	close(h.watch.change)
	h.watch.change = make(chan struct{})
}

// Ready waits until this node leads all its groups and has detached the sessions of its earlier
// runs. A single node reaches this state after replaying its logs. Ready logs the progress.
func (h *Host) Ready(ctx context.Context) error {
	h.reportReplay()
	for {
		h.watch.Lock()
		// Take the channel before the check, or a change in between would be missed.
		change := h.watch.change
		h.watch.Unlock()
		if h.leads() {
			return nil
		}
		select {
		case <-change:
		case <-h.stop:
			return errors.New("wait for the shards: the node is stopping")
		case <-ctx.Done():
			return fmt.Errorf("wait for the shards to serve: %w", ctx.Err())
		}
	}
}

func (h *Host) leads() bool {
	for _, g := range *h.roster.Load() {
		if !g.Serving() || !g.swept.Load() {
			return false
		}
	}
	return true
}
