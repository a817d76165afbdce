package cluster

import (
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"log/slog"
	"sync"
	"sync/atomic"
	"time"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/clock"
	"github.com/thronggrid/throng/shard"
	"github.com/thronggrid/throng/shard/host"
	"github.com/thronggrid/throng/shard/internal/chans"
	"github.com/thronggrid/throng/shard/internal/fitness"
	"github.com/thronggrid/throng/shard/meta"
	"github.com/thronggrid/throng/shard/peer"
)

// Node is this node's membership in the cluster. It is safe for concurrent use.
type Node struct {
	options Options
	host    *host.Host
	meta    *meta.Machine
	peers   peer.Peers
	clock   clock.Clock
	log     *slog.Logger
	nonce   uint64 // random value that identifies this start of the node
	began   int64  // when Open was called, in µs

	self membership // owned by the Node.follow goroutine after startup
	// remembered is the topology version that self.peers came from. It is 0 until this node has
	// seen an up-to-date topology.
	remembered uint64

	installing sync.Mutex // orders the calls of Options.TableChanged

	others     atomic.Pointer[[]peer.Node]
	leaderHint atomic.Uint32    // probable meta leader, or 0
	discovered chan []peer.Node // new peers and changed addresses
	turn       atomic.Uint32    // selects the next peer to try when no leader is known

	rejected chan error // receives the reason if the cluster permanently rejects this node

	// generation identifies the latest forced recovery that this node has agreed to, and recovery
	// is the last stored plan. Both are constant after Open.
	generation  uint32
	recovery    recovery
	recovering  atomic.Bool   // the stored recovery has not been executed yet
	proposals   chan proposal // holds at most one recovery plan waiting to be stored
	connections connections

	cuts   chan cutRequest // backup requests
	copies chan copyCall   // requests of other nodes' repairs

	witnesses  witnesses
	damaged    sync.Map // why a replica cannot start, by group; see startReplica
	drops      drops
	liveness   liveness
	transfers  transfers
	heartbeats heartbeats
	rec        reconciler
	gossip     gossip
	judge      judge
	exits      exits

	stop    chan struct{}
	stopped sync.Once
	running sync.WaitGroup
	again   chan struct{} // wakes Node.follow to reapply the topology
	ready   readiness

	ended struct {
		once sync.Once
		done chan struct{}
		err  error // set before done is closed
	}
}

// Identity identifies a node and its cluster.
type Identity struct {
	Cluster grid.ID
	Origin  grid.Origin
	// Generation identifies the cluster's latest forced recovery. It increases with each one.
	Generation uint32
}

// Open determines the node's identity and starts its cluster membership. A joining node blocks
// until a peer replies.
func Open(ctx context.Context, o Options) (*Node, error) {
	n := &Node{options: o, host: o.Host, meta: o.Meta, peers: o.Peers, clock: o.Clock,
		log: o.Logger, began: o.Clock.Micros(),
		stop: make(chan struct{}), again: make(chan struct{}, 1), rejected: make(chan error, 1),
		discovered: make(chan []peer.Node, 1),
		proposals:  make(chan proposal, 1), cuts: make(chan cutRequest, 4),
		copies: make(chan copyCall, host.MetaGroup)}
	n.ended.done = make(chan struct{})
	n.transfers.wake = make(chan struct{}, 1)
	n.gossip.nodes = make(map[uint32]*observed)
	n.exits.suspects = make(map[uint32]*suspect)
	n.judge.verdict.Store(&verdict{View: new(fitness.View)})
	var nonce [8]byte
	o.Random(nonce[:])
	n.nonce = binary.BigEndian.Uint64(nonce[:])
	if err := n.open(ctx); err != nil {
		return nil, errors.Join(err, n.Close())
	}
	return n, nil
}

func (n *Node) open(ctx context.Context) error {
	if err := errors.Join(n.checkRejected(), n.loadMembership(), n.loadRecovery()); err != nil {
		return err
	}
	if err := n.openTimeline(); err != nil {
		return err
	}
	n.startProbing()
	n.peers.Serve(peer.Members, n.take)
	n.peers.Watch(n.nodeChanged)
	known := n.self.number != 0
	if err := n.ensureNumber(ctx); err != nil {
		return err
	}
	n.host.SetNode(n.self.number)
	n.generation = max(n.self.generation, n.recovery.generation)
	others := n.self.peers
	n.others.Store(&others)
	n.options.Begin(Identity{Cluster: n.self.cluster, Origin: n.host.Origin(),
		Generation: n.generation})
	if n.generation > n.self.generation {
		n.recovering.Store(true)
		n.witnesses.areAsked.Store(true) // the operator has chosen the logs
		n.running.Go(func() {
			if err := n.recover(); err != nil {
				n.end(err)
			}
		})
		return nil
	}
	if known || n.founder() {
		if err := n.checkJoin(ctx); err != nil {
			return err
		}
	}
	n.askWitnesses(ctx)
	n.witnesses.areAsked.Store(true)
	return n.begin()
}

// begin connects to the peers and starts the meta replica and the membership goroutines. If that
// needs other nodes first, it continues in the background.
func (n *Node) begin() error {
	if n.witnesses.Status().IsBehind {
		n.running.Go(func() { n.end(n.catchUp()) })
		return nil
	}
	if err := n.storeTimeline(); err != nil {
		return err
	}
	var founders []uint32
	if n.founder() {
		founders = []uint32{n.self.number}
	}
	n.connect(n.self.peers)
	err := n.startReplica(host.MetaGroup, founders)
	if errors.Is(err, errNoGoodCopy) {
		n.ready.need(err)
		n.running.Go(n.beginLater)
		return nil
	}
	if err != nil {
		return fmt.Errorf("start the meta group: %w", err)
	}
	n.liveness.begin(n)
	n.running.Go(n.keepTimeline)
	n.running.Go(n.followTable)
	n.running.Go(n.follow)
	n.running.Go(n.keepAlive)
	n.running.Go(n.serveCuts)
	n.running.Go(n.keepRepairing)
	if !n.self.alone {
		if kept, is := n.clock.(clock.Kept); is {
			kept.Keeper().Hold()
		}
		n.running.Go(n.keepDiscovering)
		n.running.Go(n.keepJudging)
		n.running.Go(n.serveCopies)
	} else {
		n.running.Go(n.followClockAlone)
	}
	n.kick()
	return nil
}

func (n *Node) beginLater() {
	err := n.pauseUnlessRecovering(copyPause)
	if err == nil {
		// A node that is behind must not catch up with its connections open, or it would take
		// itself for another process.
		err = n.storeTimeline()
	}
	if err == nil {
		err = n.begin()
	}
	if err != nil {
		n.end(err)
	}
}

// ensureNumber obtains a node number, if there is none yet, by joining or founding a cluster.
func (n *Node) ensureNumber(ctx context.Context) error {
	o := &n.options
	wasSingle := n.self.number != 0 && n.self.alone
	switch {
	case wasSingle && o.Bootstrap:
		n.self.alone = false // other nodes may join from now on
		return n.storeMembership()
	case wasSingle && len(o.Join) > 0:
		return errors.New("this data directory belongs to a single node and cannot join others: " +
			"start with an empty data directory, or leave --join out")
	case n.self.number != 0:
		return nil
	}
	table, err := n.host.StoredTable()
	if err != nil {
		return err
	}
	// Restored data needs a cluster of its own, and the other nodes may not run yet. If one of them
	// is still in another cluster, checkJoin stops this node.
	restoresCluster := o.Bootstrap && table != nil
	if len(o.Join) == 0 && table == nil {
		if err := n.awaitNew(ctx); err != nil {
			return err
		}
	}
	if len(o.Join) == 0 || restoresCluster {
		return n.createCluster()
	}
	return n.join(ctx)
}

// createCluster makes this node the first of a new cluster, or a single node.
func (n *Node) createCluster() error {
	o := &n.options
	n.self.number = founderNumber
	n.self.alone = !o.Bootstrap
	o.Random(n.self.cluster[:])
	return n.storeMembership()
}

// founderNumber is the number of the node that founds a cluster.
const founderNumber = 1

// founder reports whether this node is responsible for bootstrapping the meta group.
func (n *Node) founder() bool { return n.self.number == founderNumber }

// SingleNode reports whether this is a single node without a peer port.
func (n *Node) SingleNode() bool { return n.self.alone }

// Number returns this node's number.
func (n *Node) Number() uint32 { return n.self.number }

// kick wakes the goroutine that applies topology changes to this node.
func (n *Node) kick() { chans.Wake(n.again) }

// end records the error that forces this node to stop.
func (n *Node) end(err error) {
	n.ended.once.Do(func() {
		n.ended.err = err
		close(n.ended.done)
	})
}

// FollowSetBack ends the node with ErrSetBack. A single node has no peers to confirm its clock.
func (n *Node) FollowSetBack() { n.end(ErrSetBack) }

// Done is closed when the node cannot go on; Err explains why.
func (n *Node) Done() <-chan struct{} { return n.ended.done }

// Err returns the reason, such as ErrDead or ErrRemoved, once Done is closed.
func (n *Node) Err() error { return n.ended.err }

// Close stops the membership goroutines. The caller closes the host and the peers.
func (n *Node) Close() error {
	n.stopped.Do(func() { close(n.stop) })
	n.running.Wait()
	return nil
}

// proposeTimeout is how long Propose waits for the meta group to accept a command, besides
// the time for its syncs.
const proposeTimeout = 2 * time.Second

// Leave announces a graceful shutdown, so that the cluster does not wait for this node. Call it
// after detaching all sessions and transferring all leaderships. It retries while the meta group
// elects a leader.
func (n *Node) Leave(ctx context.Context) error {
	at := n.host.Origin()
	return n.Propose(ctx, &meta.Leave{Number: at.Node(), Incarnation: at.Incarnation()})
}

// Finalise permanently raises the cluster's feature level. It fails unless every node that is not
// dead supports the level.
func (n *Node) Finalise(ctx context.Context, level uint64) error {
	return n.Propose(ctx, &meta.SetLevel{Level: level})
}

// Forget removes a node that is dead or was stopped gracefully. It fails for any other node, or if
// a shard still needs the node's replica. A forgotten node can rejoin only as a new node.
func (n *Node) Forget(ctx context.Context, node uint32) error {
	return n.Order(ctx, &meta.Forget{Number: node})
}

// Propose submits an idempotent command to the meta group. It retries until the command succeeds,
// is permanently rejected, or proposeTimeout expires.
func (n *Node) Propose(ctx context.Context, c meta.Command) error {
	_, err := n.proposed(ctx, c)
	return err
}

// Order is like Propose but also waits until the local topology reflects the command.
func (n *Node) Order(ctx context.Context, c meta.Command) error {
	reply, err := n.proposed(ctx, c)
	for err == nil && n.meta.Topology().Version < reply.Version {
		err = clock.Sleep(ctx, n.clock, readyEvery)
	}
	return err
}

// Switch proposes a meta.Switch, and reports whether all of the moves are known to be complete.
func (n *Node) Switch(ctx context.Context, moves []shard.Move) (all bool, err error) {
	reply, err := n.proposed(ctx, &meta.Switch{Moves: moves})
	return int(reply.Number) == len(moves), err
}

// proposed implements Propose and returns the meta group's reply.
func (n *Node) proposed(ctx context.Context, c meta.Command) (meta.Reply, error) {
	late := n.after(proposeTimeout + n.timeForSyncs(writeSyncs))
	defer late.stop()
	for {
		answered := make(chan error, 1)
		var r meta.Reply
		n.propose(c, func(reply []byte, err error) {
			if err == nil {
				err = r.Decode(reply)
			}
			answered <- err
		})
		select {
		case err := <-answered:
			if err == nil || isPermanent(err) {
				return r, err
			}
		case <-late.c:
			return meta.Reply{}, errNoLeader
		case <-ctx.Done():
			return meta.Reply{}, ctx.Err()
		}
		if err := clock.Sleep(ctx, n.clock, registerPause); err != nil {
			return meta.Reply{}, err
		}
	}
}
