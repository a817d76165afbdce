package router

import (
	"encoding/binary"
	"maps"
	"slices"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/shard"
	"github.com/thronggrid/throng/shard/peer"
)

// leadership packs a shard's Raft term (high bits) and leader's node number into one word, for
// atomic updates. The node number is 0 if the leader is unknown.
type leadership uint64

const nodeBits = 24

func leads(node uint32, term uint64) leadership { return leadership(term<<nodeBits | uint64(node)) }

func (l leadership) node() uint32 { return uint32(l & (1<<nodeBits - 1)) }
func (l leadership) term() uint64 { return uint64(l) >> nodeBits }

// shardOf returns the shard that serves a request for the slot, or -1 if the shard is unknown.
func (r *Router) shardOf(s grid.Slot, kind grid.Kind) int {
	if t := r.Host.Table(); t != nil && s < grid.Slots {
		return t.For(s, kind)
	}
	return -1
}

// leader returns the leader of the shard that serves a request, or 0 if the leader is unknown.
func (r *Router) leader(s grid.Slot, kind grid.Kind) uint32 {
	n := r.shardOf(s, kind)
	if n < 0 {
		return 0
	}
	return leadership(r.leaders[n].Load()).node()
}

// learn records a shard's leader and term, unless the router already has newer information.
func (r *Router) learn(number int, l leadership) {
	if number < 0 || number >= shard.ShardsMax {
		return
	}
	at := &r.leaders[number]
	for {
		was := leadership(at.Load())
		if l.term() < was.term() || l.term() == was.term() && was.node() != 0 || l == was {
			return
		}
		if at.CompareAndSwap(uint64(was), uint64(l)) {
			r.TableChanged()
			if r.Moved != nil && l.node() != 0 {
				r.Moved(number)
			}
			return
		}
	}
}

// forget marks a shard's leader as unknown, if the recorded leader and term still equal l.
func (r *Router) forget(number int, l leadership) {
	r.leaders[number].CompareAndSwap(uint64(l), uint64(leads(0, l.term())))
}

// correct updates a shard's recorded leader after a node has replied "not the leader". The knew
// argument holds the leader and term named in that reply.
//
// A reply from an older term is ignored. Its sender may have become the leader since, and would not
// announce that a second time.
func (r *Router) correct(number int, node uint32, knew leadership) {
	was := leadership(r.leaders[number].Load())
	if was.node() == node && knew.node() != node && knew.term() >= was.term() {
		r.forget(number, was)
	}
	r.learn(number, knew)
}

// TableChanged retries all waiting requests, because their slots may have moved.
func (r *Router) TableChanged() {
	r.moves.Add(1)
	r.recheck()
}

// recheck asks the retry goroutine to check all waiting and in-flight requests against the current
// leaders.
func (r *Router) recheck() {
	r.moved.Store(true)
	r.kick()
}

// Leader returns the node that is believed to lead a shard; 0 if none is known.
func (r *Router) Leader(number int) uint32 {
	if n := leadership(r.leaders[number].Load()).node(); n != 0 {
		return n
	}
	return r.Host.Leader(number)
}

// Leads records that this node started or stopped leading a shard. If it started, the other nodes
// are notified. Use this method as host.Options.Leads.
func (r *Router) Leads(number int, term uint64, begins bool) {
	if number >= shard.ShardsMax {
		return // the router does not track the meta group's leader
	}
	l := leads(r.self(), term)
	if !begins {
		r.forget(number, l)
		return
	}
	r.learn(number, l)
	r.mu.Lock()
	nodes := slices.Collect(maps.Keys(r.mu.up))
	r.mu.Unlock()
	for _, n := range nodes {
		_ = r.Peers.Tell(n, peer.Requests, appendLeads([]byte{leadsMessage}, number, term))
	}
}

// nodeChanged records that a peer has connected or disconnected. It sends a newly connected peer
// the list of shards that this node leads.
func (r *Router) nodeChanged(e peer.Event) {
	node := e.Node.Node()
	r.mu.Lock()
	if e.State == peer.Up {
		r.mu.up[node] = true
	} else {
		delete(r.mu.up, node)
		r.mu.lost = append(r.mu.lost, node)
	}
	r.mu.Unlock()
	if e.State == peer.Up {
		b := []byte{leadsMessage}
		for i := range r.leaders {
			if l := leadership(r.leaders[i].Load()); l.node() == r.self() && l.node() != 0 {
				b = appendLeads(b, i, l.term())
			}
		}
		if len(b) > 1 {
			_ = r.Peers.Tell(node, peer.Requests, b)
		}
	}
	r.kick()
}

func appendLeads(b []byte, number int, term uint64) []byte {
	return binary.BigEndian.AppendUint64(binary.BigEndian.AppendUint16(b, uint16(number)), term)
}

// takeLeads handles another node's announcement of the shards that it leads.
func (r *Router) takeLeads(from grid.Origin, b []byte) {
	for ; len(b) >= 10; b = b[10:] {
		r.learn(int(binary.BigEndian.Uint16(b)), leads(from.Node(), binary.BigEndian.Uint64(b[2:])))
	}
}
