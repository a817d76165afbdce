package assembly

import (
	"context"
	"errors"
	"io"
	"slices"
	"sync/atomic"

	"github.com/hashicorp/raft"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/account"
	"github.com/thronggrid/throng/grid/authoritative"
	"github.com/thronggrid/throng/grid/core/call"
	"github.com/thronggrid/throng/grid/core/metrics"
	"github.com/thronggrid/throng/shard"
	"github.com/thronggrid/throng/shard/accountcache"
	"github.com/thronggrid/throng/shard/cluster"
	"github.com/thronggrid/throng/shard/files"
	"github.com/thronggrid/throng/shard/forward"
	"github.com/thronggrid/throng/shard/host"
	"github.com/thronggrid/throng/shard/internal/chans"
	"github.com/thronggrid/throng/shard/internal/migrate"
	"github.com/thronggrid/throng/shard/internal/raftnet"
	"github.com/thronggrid/throng/shard/meta"
	"github.com/thronggrid/throng/shard/peer"
	"github.com/thronggrid/throng/shard/router"
)

// Options configures Open. All fields except the last two are required.
type Options struct {
	// Host configures the shard host. Open sets its Meta, Transport, Leads, OnIncoming and
	// MayHandOver fields.
	Host host.Options
	// Peers opens the connections to other nodes once the data directory is open. A single node
	// returns peer.NoPeers.
	Peers func(*host.Host) (peer.Peers, error)
	// Random returns a number in [0, n). It must be safe for concurrent use.
	Random func(n int64) int64
	// PushesLost is called when pushes from some slots may have been lost. It may be called on any
	// goroutine, and must not block or modify the set.
	PushesLost func(*grid.SlotSet)
	// AccountCacheBytes is accountcache.Options.BytesMax.
	AccountCacheBytes int64
	// Recorder gets the accounts that change in the shards that this node leads.
	Recorder *account.Recorder
}

// Node is a running node without its client protocols.
type Node struct {
	Shards    *host.Host
	Topology  *meta.Machine
	Router    *router.Router
	Forwarder *forward.Forwarder // nil until Join has determined the node's identity
	Cluster   *cluster.Node      // nil until Join has returned

	options Options
	changed chan struct{} // signals a topology change
	peers   peer.Peers
	rafts   *raftnet.Net
	member  atomic.Pointer[cluster.Node]       // Cluster, for goroutines that start earlier
	mover   atomic.Pointer[migrate.Mover]      // nil until Join has returned
	matches atomic.Pointer[authoritative.Host] // nil until HostMatches

	// Both are nil on a single node.
	accounts    *accountcache.Cache
	invalidator *accountcache.Invalidator
}

// Open opens the data directory and creates the parts that do not need the node's identity.
func Open(o Options) (*Node, error) {
	n := &Node{options: o, changed: make(chan struct{}, 1)}
	n.Topology = meta.NewMachine(func(*meta.Topology) { chans.Wake(n.changed) })
	h := o.Host
	h.Meta = n.Topology
	h.Leads = n.leads
	h.MayLead = func() bool {
		if !n.member.Load().MayLead(h.Clock) {
			return false
		}
		return o.Host.MayLead == nil || o.Host.MayLead()
	}
	h.MayVoteWith = func(node uint32) bool { return n.member.Load().MayVoteWith(node) }
	h.Fetch = n.fetch
	h.OnIncoming = n.slotArriving
	h.MayHandOver = n.eachSlot((*authoritative.Host).End)
	h.Transport = func(group uint32) raft.Transport {
		return n.rafts.Transport(n.Shards.Origin().Node(), group)
	}
	var err error
	n.Shards, err = host.Open(h)
	if err != nil {
		return nil, err
	}
	n.peers, err = o.Peers(n.Shards)
	if err != nil {
		return nil, errors.Join(err, n.Shards.Close())
	}
	n.rafts = raftnet.New(raftnet.Options{Peers: n.peers, Clock: h.Clock, Random: o.Random})
	n.Router = router.New(router.Options{Host: n.Shards, Peers: n.peers, Clock: h.Clock,
		Repeatable: repeatable(), Replicas: n.replicas, Moved: n.leaderChanged})
	n.peers.Watch(n.peerChanged)
	n.peers.Serve(peer.Matches, n.serveMatches)
	n.Shards.UseClients(n.Router.OpenInternal)
	if _, single := n.peers.(peer.NoPeers); !single {
		o := accountcache.Options{Host: n.Shards, Peers: n.peers, Clock: h.Clock,
			BytesMax: o.AccountCacheBytes}
		n.accounts = accountcache.NewCache(o)
		n.invalidator = accountcache.NewInvalidator(o)
	}
	if n.invalidator != nil || o.Recorder != nil {
		n.Shards.UseInvalidate(n.accountsChanged)
	}
	return n, nil
}

// accountsChanged implements host.Invalidate. The caches come first, because their order matters.
func (n *Node) accountsChanged(group int, term uint64, users []grid.ID, done func(ok bool)) {
	record := done
	if r := n.options.Recorder; r != nil && len(users) > 0 {
		changed := slices.Clone(users)
		record = func(ok bool) { r.Note(changed, func() { done(ok) }) }
	}
	if n.invalidator == nil {
		record(true)
		return
	}
	n.invalidator.Invalidate(group, term, users, record)
}

func (n *Node) fetch(node uint32, want files.Want) io.Reader {
	return n.member.Load().Fetch(node, want)
}

// Accounts returns the node's account cache, or nil on a single node.
func (n *Node) Accounts() call.AccountCache {
	if n.accounts == nil {
		return nil
	}
	return n.accounts
}

// AccountTurnover returns accountcache.Cache.Turnover, or 0 on a single node.
func (n *Node) AccountTurnover() int64 { return n.accounts.Turnover() }

// Join joins the cluster or starts a single node. The caller describes the node in o, and Join
// fills in the components that this package owns.
func (n *Node) Join(ctx context.Context, o cluster.Options) (err error) {
	begin := o.Begin
	o.Begin = func(id cluster.Identity) {
		n.Forwarder = forward.New(forward.Options{Self: id.Origin, Peers: n.peers,
			State: streams{n.Shards, n}, Clock: o.Clock, Logger: o.Logger, Leader: n.slotLeader,
			Cores: n.options.Host.Cores})
		n.Shards.Listen(n.pushed)
		begin(id)
	}
	o.Host = n.Shards
	o.Meta = n.Topology
	o.Changed = n.changed
	o.Peers = n.peers
	o.MayBalance = n.eachSlot((*authoritative.Host).Vacate)
	o.Report = n.reportOwn(o.Report)
	o.Leader = n.Router.Leader
	o.TableChanged = n.tableChanged
	n.Cluster, err = cluster.Open(ctx, o)
	if err != nil {
		return err
	}
	n.member.Store(n.Cluster)
	n.mover.Store(migrate.Start(migrate.Options{Host: n.Shards, Open: n.Router.OpenInternal,
		Clock: o.Clock, Logger: o.Logger, Propose: n.Cluster.Propose, Switch: n.Cluster.Switch,
		Ready: n.ready, Survey: n.surveyWrites, CheckRoom: n.checkMoveRoom, Files: movingFiles{n},
	}))
	return nil
}

// Metrics adds the metrics of the node's shards and migrations to r.
func (n *Node) Metrics(r *metrics.Registry) {
	if n == nil {
		n = new(Node)
	}
	n.Shards.Metrics(r)
	n.mover.Load().Metrics(r)
	n.accounts.Metrics(r)
}

// Close stops all of the node's components. Every pending command receives a result.
func (n *Node) Close() error {
	// The mover needs the cluster and the router, and all three need the shards, which stop last.
	var errs []error
	if m := n.mover.Load(); m != nil {
		m.Close()
	}
	if n.Cluster != nil {
		errs = append(errs, n.Cluster.Close())
	}
	if n.Forwarder != nil {
		n.Forwarder.Close()
	}
	if n.accounts != nil {
		n.accounts.Close()
		n.invalidator.Close()
	}
	n.Router.Close()
	return errors.Join(append(errs, n.Shards.Close())...)
}

// pushed distributes a log entry's pushes. The match host is notified first, so that a match learns
// of a join before the player can send it data.
func (n *Node) pushed(e *grid.Effects) {
	if h := n.matches.Load(); h != nil {
		h.Notice(e)
	}
	n.Forwarder.Forward(e)
}

// replicas appends the nodes that serve a shard's replicas.
func (n *Node) replicas(number int, out []uint32) []uint32 {
	if t := n.Topology.Topology(); number < len(t.Shards) {
		out = append(out, t.Shards[number].Voters...)
	}
	return out
}

// ready reports whether a migration's target shard has at least as many voters as its source, and
// whether the slot's matches can follow it.
func (n *Node) ready(s grid.Slot, from, to int) bool {
	t := n.Topology.Topology()
	h := n.matches.Load()
	if max(from, to) >= len(t.Shards) {
		return false
	}
	if len(t.Shards[to].Voters) < len(t.Shards[from].Voters) {
		return false
	}
	if h == nil || n.Router.Leader(to) == n.Shards.Origin().Node() {
		return true // no match has to leave this node
	}
	// This comes last, because it starts to end the slot's matches.
	return h.End(s)
}

// slotArriving is called when a slot starts migrating to a shard led by this node, and again with
// the slots that the shard starts to serve.
func (n *Node) slotArriving(arrived []grid.Slot) {
	if len(arrived) > 0 {
		n.slotsMoved(grid.SlotSetOf(arrived...))
	}
	n.wakeMover()
}

// slotsMoved resumes the requests, streams and matches of slots that have moved. That needs both
// the new slot table and the activation, which reach a node in either order.
func (n *Node) slotsMoved(slots *grid.SlotSet) {
	n.Router.TableChanged()
	n.Forwarder.Moved(slots)
	n.wakeMatchHost(slots)
}

// leads is called when this node begins to lead a group, or no longer does.
func (n *Node) leads(group int, term uint64, leads bool) {
	if group == host.MetaGroup {
		return
	}
	if n.invalidator != nil {
		n.invalidator.Leads(group, term, leads)
	}
	n.Router.Leads(group, term, leads)
	n.Forwarder.Leads(group, term, leads)
	n.wakeMatchHost(n.slotsOf(group))
	n.wakeMover()
}

// tableChanged is called when the slot table changes. Pushes from the previous owners of moved
// slots may have been lost.
func (n *Node) tableChanged(was *shard.Table) {
	moved := n.Shards.Table().MovedSince(was)
	if was != nil && !moved.Empty() {
		n.options.PushesLost(moved)
	}
	n.slotsMoved(moved)
	n.wakeMover()
}

// leaderChanged is called when a shard's leader changes. Pushes from the old leader may have been
// lost.
func (n *Node) leaderChanged(number int) { n.options.PushesLost(n.slotsOf(number)) }

func (n *Node) slotsOf(number int) *grid.SlotSet {
	return grid.SlotsWhere(func(s grid.Slot) bool { return n.Shards.ShardOf(s) == number })
}

// peerChanged handles a change in a peer's state. Pushes that the peer sent while it was
// unreachable are lost.
func (n *Node) peerChanged(e peer.Event) {
	if e.State != peer.Up {
		return
	}
	isLed := func(s grid.Slot) bool { return n.slotLeader(s) == e.Node.Node() }
	n.options.PushesLost(grid.SlotsWhere(isLed))
}

// LeadsSlot reports whether this node is the last known leader of the slot's shard.
func (n *Node) LeadsSlot(s grid.Slot) bool { return n.slotLeader(s) == n.Shards.Origin().Node() }

// slotLeader returns the last known leader of the slot's shard, or 0.
func (n *Node) slotLeader(s grid.Slot) uint32 {
	number := n.Shards.ShardOf(s)
	if number < 0 { // the slot table is not known yet
		return 0
	}
	return n.Router.Leader(number)
}

func (n *Node) wakeMover() {
	if m := n.mover.Load(); m != nil {
		m.Kick()
	}
}
