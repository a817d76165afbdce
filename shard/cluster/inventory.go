package cluster

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/pack"
	"github.com/thronggrid/throng/shard/host"
	"github.com/thronggrid/throng/shard/peer"
)

// inventory lists a node's replicas and connections, for another node that has lost data or its
// majority. It needs no running group on either.
//
//codec:generate append=.append decode=.decode required=3
type inventory struct {
	node       peer.Node `codec:"-"`
	generation uint32
	reaches    []uint32    `codec:"numbers"` // the peers that the node is connected to
	tails      []host.Tail `codec:"tail"`

	// number names the node that has answered, which may have taken over the address.
	number uint32 `codec:"omitempty"`
	// isBehind means that its directory has gone back in time, so that it cannot vote.
	isBehind    bool        `codec:"omitempty"`
	runs, leads []uint32    `codec:"numbers,omitempty"` // groups
	peers       []peer.Node `codec:"peers,omitempty"`
	// These describe the node that has asked.
	incarnation uint64   `codec:"omitempty"`         // the highest known one
	yourVotes   []uint32 `codec:"numbers,omitempty"` // the shards in which it is a voter

	retired []uint32 `codec:"numbers,omitempty"` // shards
	// wasBehind means that it votes again, but may not have what it has forgotten.
	wasBehind bool `codec:"omitempty"`
}

// tailOf returns a zero Tail if the node has no replica of the group.
func (r *inventory) tailOf(group int) host.Tail {
	if i := slices.IndexFunc(r.tails, func(t host.Tail) bool { return t.Group == group }); i >= 0 {
		return r.tails[i]
	}
	return host.Tail{}
}

// sentTail is a host.Tail with its wire format.
//
//codec:generate append=.append decode=.decode order=Group,Current
type sentTail struct {
	Group                int `codec:"size"`
	Term, Index, Current uint64
	At                   int64
	Voters               []uint32 `codec:"numbers"`
}

func appendTail(b []byte, t host.Tail) []byte { return (*sentTail)(&t).append(b) }

func readTail(in *pack.Cursor) (t host.Tail, err error) {
	err = (*sentTail)(&t).decode(in)
	t.Group = min(t.Group, host.MetaGroup+1)
	return t, err
}

// inventory describes this node to another one, or to itself.
func (n *Node) inventory(asker uint32) (*inventory, error) {
	status := n.witnesses.Status()
	r := &inventory{node: peer.Node{Number: n.self.number, Address: n.options.Addresses.Peer},
		generation: n.generation, reaches: n.connections.connected(), peers: *n.others.Load(),
		number:      n.self.number,
		isBehind:    status.IsBehind,
		wasBehind:   status.WasBehind,
		incarnation: max(n.witnesses.Seen(asker).Run, n.connections.incarnation(asker))}
	// Before the logs are read, so that a leader's has all that was committed before the request.
	for group := range host.MetaGroup + 1 {
		if n.host.Group(group) != nil {
			r.runs = append(r.runs, uint32(group))
		}
		if n.host.Confirmed(group) && !r.isBehind {
			r.leads = append(r.leads, uint32(group))
		}
	}
	t := n.meta.Topology()
	if known := t.Node(asker); known != nil {
		r.incarnation = max(r.incarnation, known.Incarnation)
	}
	for i := range t.Shards {
		if t.Shards[i].Retired() {
			r.retired = append(r.retired, uint32(i))
		} else if slices.Contains(t.Shards[i].Voters, asker) {
			r.yourVotes = append(r.yourVotes, uint32(i))
		}
	}
	var err error
	r.tails, err = n.host.Tails()
	return r, err
}

func (n *Node) takeInventory(from uint32, answer func([]byte)) {
	if !n.witnesses.areAsked.Load() {
		answer(refused(fault.New(fault.Unavailable, "it is still starting")))
		return
	}
	r, err := n.inventory(from)
	if err != nil {
		answer(refused(err))
		return
	}
	answer(done(r.append(nil)))
}

// inventoryTimeout is how long to wait for a node to list its replicas and connections.
const inventoryTimeout = 3 * time.Second

// askInventories returns the inventories of the nodes that answer, and an error for each other one.
func (n *Node) askInventories(ctx context.Context, nodes []peer.Node) (all []inventory, _ []error) {
	errs := n.askEach(ctx, nodes, appendSubject(nil, aboutInventory, 0), inventoryTimeout,
		func(p peer.Node, body []byte) error {
			var r inventory
			if err := parse("a node's replica inventory", body, r.decode); err != nil {
				return err
			}
			r.node = p
			if r.number != 0 && r.number != p.Number {
				return fmt.Errorf("node %d answers at its address", r.number)
			}
			all = append(all, r)
			return nil
		})
	return all, errs
}

// inventories returns this node's inventory, followed by all that it can get. It also asks the
// nodes that only others know, because its own list may be old.
func (n *Node) inventories(ctx context.Context) ([]inventory, error) {
	own, err := n.inventory(n.self.number)
	if err != nil {
		return nil, err
	}
	all := []inventory{*own}
	asked := map[peer.Node]bool{}
	next, _ := n.discover(ctx, own.peers) // the start has already checked the addresses' cluster
	next = append(next, own.peers...)
	for len(next) > 0 {
		var nodes []peer.Node
		for _, p := range next {
			hasAnswered := func(r inventory) bool { return r.node.Number == p.Number }
			if !asked[p] && p.Address != "" && !slices.ContainsFunc(all, hasAnswered) {
				asked[p] = true
				nodes = append(nodes, p)
			}
		}
		got, _ := n.askInventories(ctx, nodes)
		next = nil
		for _, r := range got {
			next = append(next, r.peers...)
		}
		all = append(all, got...)
	}
	return all, nil
}
