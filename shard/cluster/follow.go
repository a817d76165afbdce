package cluster

import (
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/thronggrid/throng/durable/disk"
	"github.com/thronggrid/throng/shard"
	"github.com/thronggrid/throng/shard/host"
	"github.com/thronggrid/throng/shard/meta"
	"github.com/thronggrid/throng/shard/peer"
)

// followTable installs each new slot table at once, and leaves the rest of the topology to follow.
// Requests to a slot that has moved wait for the table, so it must not wait for any replica.
func (n *Node) followTable() {
	for {
		select {
		case <-n.options.Changed:
		case <-n.stop:
			return
		}
		// The first table comes with the peers and the feature level, so follow installs that one.
		t := n.meta.Topology()
		isUnderstood := t.Version > 0 && t.CheckLevels(levelMin, shard.Level()) == nil
		if isUnderstood && n.host.Table() != nil {
			n.installTable(t.Table)
		}
		n.kick()
	}
}

// installTable does nothing unless the table is newer than the node's.
func (n *Node) installTable(table *shard.Table) {
	n.installing.Lock()
	defer n.installing.Unlock()
	was := n.host.Table()
	if was != nil && was.Version >= table.Version {
		return
	}
	n.host.SetTable(table)
	if n.options.TableChanged != nil {
		n.options.TableChanged(was)
	}
}

// follow applies each new topology to this node, until the node is closed. It may take seconds: a
// replica that is started reads its snapshot and log, and one that is dropped deletes its files.
func (n *Node) follow() {
	for {
		var err error
		select {
		case <-n.again:
		case found := <-n.discovered:
			err = n.mergePeers(found)
		case <-n.stop:
			return
		}
		if t := n.meta.Topology(); err == nil && t.Version > 0 { // version 0 means no topology yet
			err = n.applyTopology(t)
			n.ready.update(n, t)
		}
		if err != nil {
			n.end(err)
			return
		}
	}
}

// applyTopology updates this node's peers, slot table and replicas to match a topology.
func (n *Node) applyTopology(t *meta.Topology) error {
	me := t.Node(n.self.number)
	current := n.current(t)
	isReplaced := me != nil && me.Identity != n.self.identity
	isForgotten := me == nil && current // an old topology may be from before this node joined
	if isReplaced || isForgotten {
		return ErrRemoved
	}
	if err := t.CheckLevels(levelMin, shard.Level()); err != nil {
		return err
	}
	if err := n.remember(t, current); err != nil {
		return err
	}
	// The table comes before the replicas, because a shard cannot start without one.
	n.installTable(t.Table)
	n.host.SetLevel(t.Level)
	n.host.SetFences(t.Fences())
	if current {
		voters, learners := meta.Voters(t)
		n.host.SetMembers(host.MetaGroup, voters, learners)
	}
	for i := range t.Shards {
		err := n.applyShard(i, &t.Shards[i], current)
		if disk.IsFull(err) {
			n.log.Warn("a replica is waiting for disk space", "shard", i, "error", err)
			n.clock.AfterFunc(spacePause, n.kick)
			continue
		}
		if errors.Is(err, errNoGoodCopy) {
			n.clock.AfterFunc(copyPause, n.kick)
			continue
		}
		if err != nil {
			return err
		}
	}
	return nil
}

// spacePause is the delay before retrying to start a replica on a full disk. Nothing reports
// that space has become free, and each attempt logs a warning.
const spacePause = 2 * time.Second

// current reports whether the topology is recent enough to include this incarnation's registration.
// The check is needed because log replay produces old topologies, even from before this node
// joined.
func (n *Node) current(t *meta.Topology) bool {
	return n.liveness.registered.Load() && t.Version >= n.liveness.since.Load()
}

// applyShard starts, reconfigures or drops this node's replica of a shard. It drops or reconfigures
// only if current is set, meaning that s comes from an up-to-date topology. An old topology would
// make the leader remove replicas that were added since.
func (n *Node) applyShard(number int, s *meta.Shard, current bool) error {
	if s.Retired() {
		return n.endShard(number, current)
	}
	isPlaced := slices.Contains(s.Replicas, n.self.number)
	isMember := slices.Contains(s.Voters, n.self.number) ||
		slices.Contains(s.Learners, n.self.number)
	part := isPlaced || isMember || n.recoveredHere(number, s)
	here, running := n.host.Status(number)
	if !running {
		held := part
		var err error
		if !part { // a replica on disk may be a voter that the topology does not list yet
			held, err = n.host.Holds(number)
		}
		if err != nil || !held {
			return err
		}
		var founders []uint32
		// Bootstrap the Raft group of a new shard (invariant I2 in doc.go).
		if s.Index == 0 && isPlaced {
			founders = s.Replicas
		}
		err = n.startReplica(number, founders)
		if err != nil && !errors.Is(err, host.ErrRunning) { // a repair has restarted it
			return fmt.Errorf("start the replica of shard %d: %w", number, err)
		}
		here, _ = n.host.Status(number)
	}
	// The group no longer needs this replica (invariant I3 in doc.go).
	if !part && current && reports(&s.Configuration, &here) {
		if !n.mayDrop(number, s.Voters) {
			return nil
		}
		n.log.Info("dropping a replica that is no longer assigned to this node", "shard", number)
		if err := n.host.Drop(number); err != nil {
			return fmt.Errorf("drop the replica of shard %d: %w", number, err)
		}
		return nil
	}
	if part && current {
		n.drops.forget(number)
		n.host.SetMembers(number, s.Replicas, nil)
	}
	return nil
}

// endShard drops the local replica of a retired shard, if there is one.
func (n *Node) endShard(number int, current bool) error {
	if !current {
		return nil
	}
	// Replaying an old topology may have restarted the replica.
	if _, running := n.host.Status(number); !running {
		if held, err := n.host.Holds(number); err != nil || !held {
			return err
		}
	}
	n.log.Info("dropping the replica of a retired shard", "shard", number)
	if err := n.host.Drop(number); err != nil {
		return fmt.Errorf("drop the replica of retired shard %d: %w", number, err)
	}
	return nil
}

// reports returns true if c, a Raft configuration recorded in the topology, is at least as new as
// the local replica's configuration. The topology lags behind Raft, so trusting an older c could
// drop a replica that has just become a voter.
func reports(c *meta.Configuration, here *host.Status) bool {
	if c.Term != here.Term {
		return c.Term > here.Term
	}
	return c.Index >= here.Configured
}

// remember stores the peers' addresses for the next start. After a cluster-wide power loss, they
// are the only way for nodes to find each other. If the topology is not current, it may be missing
// newer nodes, so no stored address is removed.
func (n *Node) remember(t *meta.Topology, current bool) error {
	peers := nodesOf(t, n.self.number)
	switch {
	case !current:
		peers = joined(n.self.peers, peers)
	case t.Version == n.remembered:
		return nil // already stored; do not overwrite peers discovered since then
	default:
		n.remembered = t.Version
	}
	return n.setPeers(peers)
}

// mergePeers adds newly discovered addresses. The local topology may not include the meta leader
// yet, or the peers may have moved.
func (n *Node) mergePeers(found []peer.Node) error {
	peers := slices.Clone(n.self.peers)
	for _, p := range found {
		at := slices.IndexFunc(peers, func(k peer.Node) bool { return k.Number == p.Number })
		switch {
		case p.Number == n.self.number:
		case at >= 0:
			peers[at] = p
		default:
			peers = append(peers, p)
		}
	}
	return n.setPeers(peers)
}

// setPeers stores the addresses of the others, and connects to them.
func (n *Node) setPeers(peers []peer.Node) error {
	if slices.Equal(peers, n.self.peers) {
		return nil
	}
	n.connect(peers)
	n.self.peers = peers
	return n.storeMembership()
}

// joined returns the union of two node lists. If a node is in both, the first list wins.
func joined(known, others []peer.Node) []peer.Node {
	all := slices.Clone(known)
	for _, o := range others {
		if !slices.ContainsFunc(known, func(k peer.Node) bool { return k.Number == o.Number }) {
			all = append(all, o)
		}
	}
	return all
}

// connect replaces the set of peers that this node sends messages to.
func (n *Node) connect(peers []peer.Node) {
	n.others.Store(&peers)
	n.peers.SetNodes(peers)
}

// nodesOf returns the addresses of all nodes in t except the given one. A dead node's address is
// omitted if another node now uses it.
func nodesOf(t *meta.Topology, but uint32) (out []peer.Node) {
	taken := make(map[string]bool, len(t.Nodes))
	for i := range t.Nodes {
		if at := &t.Nodes[i]; at.State != meta.Dead {
			taken[at.Peer] = true
		}
	}
	for i := range t.Nodes {
		at := &t.Nodes[i]
		address := at.Peer
		if at.State == meta.Dead && taken[address] {
			address = ""
		}
		if at.Number != but {
			out = append(out, peer.Node{Number: at.Number, Address: address})
		}
	}
	return out
}
