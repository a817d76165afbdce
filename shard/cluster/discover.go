package cluster

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/thronggrid/throng/grid/core/clock"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/pack"
	"github.com/thronggrid/throng/shard/meta"
	"github.com/thronggrid/throng/shard/peer"
)

const (
	// discoverTimeout is how long to wait for replies from unknown addresses in Options.Join.
	discoverTimeout = time.Second
	// discoverPause is the interval between discovery attempts until the node is registered.
	discoverPause = time.Second
)

// checkJoin runs when a member restarts or a node has created a cluster. It contacts the addresses
// in Options.Join that are not known peers, and stores them, since a peer's address may have
// changed. It fails if a node at such an address belongs to another cluster, because the operator
// may have meant this node to join that cluster.
func (n *Node) checkJoin(ctx context.Context) error {
	found, err := n.discover(ctx, n.self.peers)
	if err != nil {
		return err
	}
	return n.mergePeers(found)
}

// keepDiscovering polls the Join addresses for peers until this node is registered, after which the
// topology provides the addresses. Polling is the only way to find peers if all addresses have
// changed. If the cluster has removed this node, keepDiscovering stops the node.
func (n *Node) keepDiscovering() {
	for !n.liveness.registered.Load() && clock.Wait(n.clock, discoverPause, n.stop) {
		found, err := n.discover(context.Background(), *n.others.Load())
		if err == nil {
			err = n.checkRemoved()
		}
		if err != nil {
			n.end(err)
			return
		}
		select {
		case n.discovered <- found:
		case <-n.stop:
			return
		}
	}
}

// discover identifies the nodes at the unknown addresses in Options.Join. It fails if one belongs
// to another cluster.
func (n *Node) discover(ctx context.Context, known []peer.Node) (found []peer.Node, err error) {
	var unknown []peer.Node
	for _, address := range n.options.Join {
		if address != n.options.Addresses.Peer && !slices.ContainsFunc(known,
			func(p peer.Node) bool { return p.Address == address }) {
			unknown = append(unknown, peer.Node{Address: address})
		}
	}
	errs := n.askEach(ctx, unknown, appendSubject(nil, aboutAddress, 0), discoverTimeout,
		func(_ peer.Node, said []byte) error {
			in := pack.NewCursor(said)
			found = append(found, readPeers(&in)...)
			return in.Err()
		})
	for i, err := range errs {
		var r *peer.Refusal
		if errors.As(err, &r) && r.Reason == peer.BadCluster {
			return nil, fmt.Errorf("join the cluster at %s: %w", unknown[i].Address, r)
		}
	}
	return found, nil
}

// checkRemoved returns ErrRemoved if the cluster has removed this node. To find out, it tries to
// register with the meta leader through several peers. It uses one-off requests, because peers
// refuse regular connections from a removed node.
func (n *Node) checkRemoved() error {
	others, asked := *n.others.Load(), []peer.Node(nil)
	for range min(len(others), meta.VotersMax) {
		asked = append(asked, others[int(n.turn.Add(1))%len(others)])
	}
	start := n.start()
	message := encode(&proposeRequest{start.Kind(), start.Append(nil)})
	errs := n.askEach(context.Background(), asked, message, discoverTimeout,
		func(peer.Node, []byte) error { return nil })
	for _, err := range errs {
		if fault.CodeOf(err) == fault.NotFound {
			return ErrRemoved
		}
	}
	return nil
}

// address encodes this node's number and peer address, as the reply to a discovery request.
func (n *Node) address() []byte {
	return appendPeers(nil, []peer.Node{{Number: n.self.number, Address: n.options.Addresses.Peer}})
}
