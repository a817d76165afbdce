package sim

import (
	"cmp"
	"context"
	"errors"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/thronggrid/throng/durable/checkpoint"
	"github.com/thronggrid/throng/durable/disk"
	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/authoritative"
	"github.com/thronggrid/throng/grid/core/gate"
	"github.com/thronggrid/throng/shard"
	"github.com/thronggrid/throng/shard/assembly"
	"github.com/thronggrid/throng/shard/cluster"
	"github.com/thronggrid/throng/shard/host"
	"github.com/thronggrid/throng/shard/meta"
	"github.com/thronggrid/throng/shard/peer"
)

// node is a simulated machine that runs the server, without sockets, across restarts.
type node struct {
	w     *world
	index int
	addr  string

	wrongClock atomic.Int64  // error of the system clock in µs
	noDatabase atomic.Bool   // the node cannot use the database, and reports that
	isDamaged  atomic.Bool   // a file on its disk may be corrupt
	deploys    atomic.Uint64 // how many new versions of the card game the node has activated

	mu    sync.Mutex
	disk  *simDisk
	wiped bool  // the disk was wiped, so the node must join instead of bootstrapping
	life  int   // number of times the node was started
	now   *life // the running process, or nil
}

// life is one run of a node's process.
type life struct {
	node   *node
	number int
	clock  driftingClock
	still  *pausedProcess
	disk   *simDisk
	space  *disk.Space
	on     *endpoint
	ctx    context.Context // canceled when the process exits
	end    context.CancelFunc

	follower follower
	retainer *retainer // nil unless the world retains

	matches *authoritative.Host // set before the process serves clients
	calls   grid.Calls          // for matches and for Play; set with matches
	at      *assembly.Node      // nil until the process is ready; guarded by node.mu
	leaving atomic.Bool         // a graceful shutdown is in progress
	drained atomic.Bool         // and has reached the point where the process gives up its shards
	crashed atomic.Bool         // the process is dead, although its goroutines may still run
	cut     atomic.Bool         // the node is isolated and must refuse clients
	doubts  atomic.Uint64       // counts the events in which pushes to sessions may have been lost
	visited atomic.Int64        // counts the slots whose sessions were rechecked, or whose matches were read
	over    atomic.Int64        // when the process first stopped serving, in ns, or 0

	tableHeldUntil atomic.Int64 // see holdTable; in ns
	trimTakes      atomic.Int64 // how long host.Options.Trim blocks, in ns

	restoring atomic.Pointer[assembly.Node] // set if the process takes part in a restore
}

// stopServing records when the process first stopped serving clients.
func (l *life) stopServing() { l.over.CompareAndSwap(0, time.Now().UnixNano()) }

// servedUntil returns when the process stopped serving clients, or the current time if it still serves.
func (l *life) servedUntil() time.Time {
	if over := l.over.Load(); over != 0 {
		return time.Unix(0, over)
	}
	return time.Now()
}

// setCut stops or resumes the gateway's service to clients.
func (l *life) setCut(off bool) {
	if off {
		l.stopServing()
	}
	l.cut.Store(off)
}

const (
	// grace is how long a lost session may be resumed.
	grace = 8 * time.Second
	// deadAfter is how long a node may be silent before it is declared dead.
	deadAfter = 8 * time.Second
)

// running returns the node's server and start count. The server is nil if the node is down or still starting.
func (n *node) running() (*assembly.Node, int) {
	n.mu.Lock()
	defer n.mu.Unlock()
	if n.now == nil {
		return nil, n.life
	}
	return n.now.at, n.life
}

// gateway returns the node's process if it is serving clients, or nil.
func (n *node) gateway() *life {
	n.mu.Lock()
	defer n.mu.Unlock()
	if n.now == nil || n.now.at == nil || n.now.cut.Load() || n.now.leaving.Load() {
		return nil
	}
	return n.now
}

// whileAlive calls f if the given incarnation of the node is still serving. A crash waits for f to return, so nothing
// is observed from the node after its disk state is captured.
func (n *node) whileAlive(life int, f func()) bool {
	n.mu.Lock()
	defer n.mu.Unlock()
	if n.now == nil || n.now.at == nil || n.life != life {
		return false
	}
	f()
	return true
}

// start starts a process on the node's disk, unless one is running. It may crash before it serves.
func (n *node) start() {
	n.mu.Lock()
	defer n.mu.Unlock()
	if n.now != nil || n.w.closing() || n.w.staysDown.Load() {
		return
	}
	n.life++
	n.w.log.Info("start", "node", n.index, "life", n.life)
	l := &life{node: n, number: n.life, still: new(pausedProcess), disk: n.disk}
	l.clock = newDriftingClock(n.w.chance(), l.still, &n.wrongClock)
	l.ctx, l.end = context.WithCancel(context.Background())
	n.now = l
	o, err := n.prepare(l)
	n.w.background.Go(func() { n.open(l, o, err) })
}

// open runs a process's startup until it serves.
func (n *node) open(l *life, o assembly.Options, err error) {
	var at *assembly.Node
	if err == nil {
		at, err = assembly.Open(o)
	}
	if err == nil {
		n.w.owners.watch(n, l, at.Topology)
		err = n.join(l, at)
	}
	n.mu.Lock()
	defer n.mu.Unlock()
	if n.now == l && err == nil {
		l.at = at
		n.hostMatches(l, at)
		l.follower.start(n.w, l, at)
		go n.supervise(l, at)
		go n.match(l, at.LeadsSlot)
		if n.w.payroll != nil {
			n.w.payroll.startWorkers(l)
		}
		if n.w.timelines != nil {
			go at.Cluster.KeepRecorded(l.ctx, n.w.timelines)
		}
		if n.w.retains {
			n.retain(l, at)
		}
		if n.w.casino.outage != nil || n.w.payroll != nil {
			n.dropStepIDs(l, at)
		}
		return
	}
	closed := func() {
		if at != nil {
			_ = at.Close()
		}
	}
	switch {
	case n.now != l:
		n.w.count("starts cut short", 1)
		n.w.background.Go(closed)
	case l.disk.failing():
		n.w.background.Go(closed)
		n.w.background.Go(func() { n.crash(l.number) })
	case n.isDamaged.Load() && !disk.IsFull(err) && !cluster.NeedsRestart(err):
		n.w.background.Go(closed)
		n.w.background.Go(func() { n.replaceIfDamaged(l.number, err) })
	default:
		n.w.failIf(!disk.IsFull(err) && !cluster.NeedsRestart(err),
			"node %d does not start: %v", n.index, err)
		n.w.count("starts ended for want of space", 1)
		n.w.background.Go(func() {
			closed() // close first, so that the next process can use the disk
			n.mu.Lock()
			defer n.mu.Unlock()
			if n.now == l {
				n.stopped(l) // restarts later, as if an operator had freed space
			}
		})
	}
}

// stopped cleans up after a process that exited cleanly, and schedules a restart. The caller holds mu.
func (n *node) stopped(l *life) {
	l.end()
	l.on.close()
	l.space.Close()
	n.now = nil
	n.w.restartLater(n)
}

// join joins the cluster and waits until the process is ready.
func (n *node) join(l *life, at *assembly.Node) error {
	w := n.w
	n.mu.Lock()
	o := cluster.Options{
		Begin:     func(id cluster.Identity) { l.on.begin(id.Origin) },
		Clock:     l.clock,
		Logger:    w.log.With("node", n.index),
		Random:    w.draw,
		Addresses: cluster.Addresses{Peer: n.addr},
		Table:     shard.NewTable(w.shards), Replicas: cmp.Or(w.replicas, meta.ReplicasDefault),
		Keys:      meta.Keys{Server: []byte("server"), Tokens: [][]byte{[]byte("token")}},
		DeadAfter: deadAfter,
		Isolate:   l.setCut,
		Sessions:  func() int { return 0 },
		Full: func() (disk, memory bool) {
			space := l.space.Stats()
			return space.Low || space.Full, false
		},
		DatabaseDown: n.noDatabase.Load,
	}
	if len(w.nodes) > 1 && !w.alone.Load() {
		o.Bootstrap = n.index == 0 && !n.wiped
		if !o.Bootstrap {
			o.Join = w.addresses(n)
		}
	}
	n.mu.Unlock()
	if w.timelines != nil {
		o.Recorded = w.recordedPoint
	}
	if c := w.checkpoints; c != nil {
		o.Checkpoints = watchedWriter{c, checkpoint.NewWriter(c, l.clock)}
	}
	if err := at.Join(l.ctx, o); err != nil {
		return err
	}
	at.Forwarder.Listen(func(e *grid.Effects) {
		all := pushesOf(e)
		l.follower.handlePushes(all)
		n.say(l.number, func() { w.pushes.deliver(n, all) })
	})
	if err := at.Cluster.Ready(l.ctx); err != nil || !at.Restoring() {
		return err
	}
	l.restoring.Store(at)
	return at.Restore(l.ctx, w.checkpoints, func(status string) { o.Logger.Info(status) })
}

// supervise watches a running process and restarts it if it is declared dead.
func (n *node) supervise(l *life, at *assembly.Node) {
	select {
	case <-at.Cluster.Done():
		err := at.Cluster.Err()
		if l.leaving.Load() && errors.Is(err, disk.ErrGivenUp) {
			return // expected: a stopping node abandons writes to a full disk
		}
		if l.disk.failing() || !n.whileAlive(l.number, func() {}) {
			n.crash(l.number) // does nothing if the process has already crashed
			return
		}
		if !cluster.NeedsRestart(err) && n.replaceIfDamaged(l.number, err) {
			return
		}
		n.w.failIf(!cluster.NeedsRestart(err), "node %d ends: %v", n.index, err)
		n.w.count("nodes that learned of their death", 1)
		n.stop(l)
	case <-l.ctx.Done():
	}
}

// stop shuts a process down as SIGTERM does: it transfers leaderships, disconnects clients and leaves the cluster.
func (n *node) stop(l *life) {
	l.stopServing()
	if l.leaving.Swap(true) {
		return
	}
	at := l.at // l.at does not change until it is cleared below
	n.w.finishing.Add(1)
	n.w.background.Go(func() {
		l.space.GiveUp()
		at.SaveMatches(l.ctx)
		n.w.finishing.Add(-1)
		for n.w.finishing.Load() > 0 { // the other stopping nodes still need the shards
			time.Sleep(50 * time.Millisecond)
		}
		l.drained.Store(true)
		ctx, cancel := context.WithTimeout(l.ctx, 3*time.Second)
		defer cancel()
		_ = at.Shards.HandOver(ctx)
		l.matches.Close(ctx)
		time.Sleep(time.Second) // let players notice the shutdown and detach their sessions
		_ = at.Cluster.Leave(ctx)
		if !n.whileAlive(l.number, func() { l.at = nil }) {
			return // already being closed; a second Close would block simulated time
		}
		_ = at.Close()
		n.mu.Lock()
		defer n.mu.Unlock()
		if n.now == l {
			n.stopped(l)
		}
	})
}

// prepare returns the options for a new process. The caller holds mu.
func (n *node) prepare(l *life) (o assembly.Options, err error) {
	r, d := n.w.chance(), n.disk
	// The disk must not hang or be slow during startup. Pebble holds a mutex across its startup syncs, and synctest's
	// clock cannot advance while a goroutine waits for a mutex.
	d.release()
	d.setSlow(0)
	d.setStill(l.still)
	if n.w.faulty() && r.IntN(3) == 0 {
		d.cutAt(1+r.IntN(60), func() { n.crash(l.number) })
	}
	l.on = n.w.net.join(n.addr, &n.wrongClock)
	g := new(gate.Gate)
	if l.space, err = d.watch("/", l.clock, g); err != nil {
		return o, err
	}
	o = assembly.Options{
		Host: host.Options{
			FS: countingFS{d.fs(), n.w}, Dir: "data", Clock: l.clock, Gate: g, Space: l.space,
			Logger: n.w.log.With("node", n.index), SessionGrace: grace, Archive: processArchive{n.w.archive, l},
			LogBytesMax: 2 << 10, RetainBytes: 4 << 10, SwapAfter: n.w.swapAfter(),
			EvictAfter: evictAfter,
			Cores:      16 >> (n.index % 2), // two dispatchers, or one
			MayLead:    func() bool { return !l.drained.Load() },
			Trim:       l.trim,
			OnApplied: func(e host.AppliedEntry) {
				n.w.checkOwners(l, e)
				l.holdTable(e)
			},
			// Simulate the process exit, so that the node sends nothing after Fatal returns.
			Fatal: func(err error) {
				if errors.Is(err, disk.ErrGivenUp) {
					return
				}
				failing := d.failing()
				if !failing && n.replaceIfDamaged(l.number, err) {
					return
				}
				if n.crash(l.number) {
					n.w.failIf(!failing, "node %d stops on a healthy disk: %v", n.index, err)
				}
			},
		},
		Peers:      func(*host.Host) (peer.Peers, error) { return l.on, nil },
		Random:     n.w.dice,
		PushesLost: l.pushesLost,
	}
	if n.w.calm {
		o.Host.LogBytesMax, o.Host.SwapAfter, o.Host.EvictAfter = 0, 0, nil
	}
	return o, nil
}

// crash simulates a power loss, which drops unsynced data, and schedules a restart. The old process is isolated and
// shut down in the background. It returns false if that process has already ended.
func (n *node) crash(life int) bool { return n.kill(life, nil) }

// wipe crashes a process and erases its disk.
func (n *node) wipe(life int) bool {
	return n.kill(life, func() {
		n.disk = newDisk()
		n.wiped = true
		n.isDamaged.Store(false)
	})
}

// kill crashes a process, and then calls replaceDisk with mu held, if that is not nil.
func (n *node) kill(life int, replaceDisk func()) bool {
	n.mu.Lock()
	l := n.now
	if l == nil || n.life != life {
		n.mu.Unlock()
		return false
	}
	l.crashed.Store(true)
	l.on.close() // disconnect first, so that no write is acknowledged after the disk is cloned
	old := n.disk
	n.disk = old.crash(n.w.chance())
	if replaceDisk != nil {
		replaceDisk()
	}
	at := l.at
	n.now = nil
	n.mu.Unlock()
	n.w.log.Info("crash", "node", n.index, "life", life, "other_disk", replaceDisk != nil)
	n.w.count("crashes", 1)
	l.stopServing()
	l.end()
	old.release()
	n.unpause(l)
	l.space.Close()
	if at != nil {
		n.w.background.Go(func() {
			l.matches.Close(l.ctx)
			_ = at.Close()
		})
	}
	n.w.restartLater(n)
	return true
}

// close stops the node's process, if any, without restarting it.
func (n *node) close() {
	n.mu.Lock()
	l := n.now
	n.now = nil
	n.mu.Unlock()
	if l == nil {
		return
	}
	l.end()
	n.unpause(l)
	if l.at != nil {
		l.matches.Close(l.ctx)
		n.w.count("elections", elections(l.at))
		n.w.failIf(l.at.Close() != nil, "node %d does not close", n.index)
	}
	l.on.close()
	l.space.Close()
}

// elections returns the sum of the current Raft terms of a node's shards.
func elections(at *assembly.Node) (n int) {
	for _, g := range at.Shards.Groups() {
		n += int(g.Raft().CurrentTerm())
	}
	return n
}

// countingFS counts the snapshots that become durable.
type countingFS struct {
	vfs.FS
	w *world
}

func (f countingFS) Rename(from, to string) error {
	if strings.HasSuffix(to, ".snap") {
		f.w.count("snapshots", 1)
	}
	return f.FS.Rename(from, to)
}
