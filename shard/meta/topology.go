package meta

import (
	"slices"
	"time"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/shard"
)

// The limits on what a topology holds.
const (
	// NodesMax is how many nodes a cluster knows at a time, dead ones included.
	NodesMax = 1024
	// NumberMax is the highest node number that a cluster can assign. Numbers are never reused.
	NumberMax = 1<<16 - 1
	// ReplicasMax is the largest number of replicas of a shard.
	ReplicasMax = 9
	// ReplicasDefault is the default replication factor.
	ReplicasDefault = 3
	// AddressBytesMax is the longest address.
	AddressBytesMax = 256
	// ZoneBytesMax is the longest name of a zone.
	ZoneBytesMax = 64
	// KeyBytesMax is the maximum length of a session token key or server key.
	KeyBytesMax = 256
	// TokenKeysMax is how many session-token keys are kept, the newest first.
	TokenKeysMax = 2
)

// MetaGroup is the shard number that denotes the meta group in a Report.
const MetaGroup = shard.ShardsMax

// Topology describes a cluster's nodes, shards and shared settings, as committed by the meta group.
// It is immutable.
type Topology struct {
	// Version increases with every change. It is 0 until the cluster is bootstrapped.
	Version uint64
	Cluster grid.ID
	// Level is the cluster's feature level, which determines the commands that nodes may use. An
	// operator raises it after upgrading all nodes.
	Level uint64
	// Replicas is the desired number of replicas per shard.
	Replicas int
	// Numbers is the highest node number assigned so far.
	Numbers uint32
	// Nodes lists all known nodes, sorted by number.
	Nodes []Node
	// Shards has one element per shard in Table.
	Shards []Shard
	// Table maps slots to shards; nil when no cluster was founded.
	Table *shard.Table
	Keys  Keys
	// Meta is the configuration of the meta group, as its leader last reported it.
	Meta Configuration
	// Database is zero until a node with a database runs at DatabaseLevel.
	Database Database
	// Backups is zero until a backup is scheduled, or a copy runs, at BackupsLevel.
	Backups Backups

	replicasSet uint64 // version at which Replicas was set
	forgotten   grid.Fences
}

// Identity is a random ID stored in a node's data directory. A node that loses it counts as a new
// node.
type Identity [16]byte

// Profile is how a node describes itself.
//
//codec:generate append=.append decode=.decode
type Profile struct {
	Identity Identity `codec:"id"`
	// Peer, Client and HTTP are the node's addresses, as host:port.
	Peer, Client, HTTP string
	Zone               string
	// LevelMin and LevelMax are the range of feature levels that the node's binary supports.
	LevelMin, LevelMax uint64
	// DeadAfter is how long the node may be silent or stopped before it is declared dead. An
	// isolated node must close its sessions before that happens. The value is stored per node so
	// that the node and the meta leader agree on it.
	DeadAfter time.Duration `codec:"micros"`
}

// Node is one node of the cluster.
type Node struct {
	Profile
	Number uint32
	// Incarnation is the node's latest registered incarnation, or 0 if it has never started.
	Incarnation uint64
	// Nonce is a random number that the node picks at each start. Two processes that run on copies
	// of one data directory have the same incarnation, but different nonces.
	Nonce uint64
	State State
	// Since is when the node entered its State, in µs on the meta leader's clock.
	Since int64
	// Drains is set if the node's replicas should move to other nodes.
	Drains bool
}

// State is a node's lifecycle state.
type State uint8

// The node states. Their values are stored and must not change.
const (
	Joining State = 1 // assigned a node number, but not yet started
	Live    State = 2
	Dead    State = 3 // silent for too long, so its replicas move to other nodes
	Left    State = 4 // stopped gracefully; it keeps its replicas for DeadAfter
)

func (s State) String() string {
	switch s {
	case Joining:
		return "joining"
	case Live:
		return "live"
	case Dead:
		return "dead"
	case Left:
		return "left"
	}
	return "unknown"
}

// Shard holds a shard's desired replicas and its last reported Raft configuration.
type Shard struct {
	// Replicas lists the nodes that should hold a replica, in ascending order.
	Replicas []uint32
	// Placed is the topology version at which Replicas was last changed.
	Placed uint64
	// Leaving marks a shard that will be retired once it owns no slots.
	Leaving bool
	Configuration
}

// Retired reports whether the shard has been removed.
func (s *Shard) Retired() bool { return len(s.Replicas) == 0 }

// Settled reports whether the group's reported configuration matches Replicas.
func (s *Shard) Settled() bool {
	return slices.Equal(s.Voters, s.Replicas) && len(s.Learners) == 0
}

// counts reports whether the shard depends on a node. That is true for an assigned replica, and for
// a current voter, which may be needed for a majority.
func (s *Shard) counts(node uint32) bool {
	return slices.Contains(s.Replicas, node) || slices.Contains(s.Voters, node)
}

// Configuration is a Raft group's membership as reported by its leader. Configurations are ordered
// by Term, then Index. The nodes are sorted by number.
//
//codec:generate append=.append decode=.decode
type Configuration struct {
	Term, Index      uint64
	Voters, Learners []uint32 `codec:"number"`
}

// Keys are the secrets that all nodes share.
type Keys struct {
	// Tokens holds the keys that sign session tokens, newest first. A token signed with any of
	// these keys is accepted.
	Tokens [][]byte
	// Server is the key with which backends authenticate.
	Server []byte
	// Set is the topology version at which the keys were last changed.
	Set uint64
}

// Node returns a node by its number, or nil.
func (t *Topology) Node(number uint32) *Node {
	at, is := slices.BinarySearchFunc(t.Nodes, number, func(n Node, number uint32) int {
		return int(int64(n.Number) - int64(number))
	})
	if !is {
		return nil
	}
	return &t.Nodes[at]
}

// Known returns the node with the given identity, or nil.
func (t *Topology) Known(id Identity) *Node {
	for i := range t.Nodes {
		if t.Nodes[i].Identity == id {
			return &t.Nodes[i]
		}
	}
	return nil
}

// Is reports whether a node exists and is in the given state.
func (t *Topology) Is(number uint32, s State) bool {
	n := t.Node(number)
	return n != nil && n.State == s
}

// Fences returns, for each node that has ever started, the lowest incarnation that is not dead.
func (t *Topology) Fences() grid.Fences {
	var fences grid.Fences
	gone := t.forgotten
	for i := range t.Nodes {
		n := &t.Nodes[i]
		for len(gone) > 0 && gone[0].Node() < n.Number {
			fences, gone = append(fences, gone[0]), gone[1:]
		}
		if n.Incarnation > 0 {
			fences = append(fences, n.fence())
		}
	}
	return append(fences, gone...)
}

// fence returns the node's lowest incarnation that is not dead: the current one if the node is
// live, and otherwise the next.
func (n *Node) fence() grid.Origin {
	if n.State == Live {
		return grid.OriginOf(n.Number, n.Incarnation)
	}
	return grid.OriginOf(n.Number, n.Incarnation+1)
}

// copied returns a shallow copy with its own Nodes and Shards. Slices inside their elements remain
// shared.
func (t *Topology) copied() *Topology {
	c := *t
	c.Nodes, c.Shards = slices.Clone(t.Nodes), slices.Clone(t.Shards)
	return &c
}
