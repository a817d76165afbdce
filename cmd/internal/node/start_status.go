package node

import (
	"cmp"
	"fmt"
	"strings"

	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/shard/peer"
	"github.com/thronggrid/throng/shard/peer/mesh"
)

// startupStatus explains why the node is not ready yet, including which peers are unreachable.
func (n *Node) startupStatus() []string {
	reason := n.waits.Load()
	if reason == nil {
		return []string{"the node is not ready yet: it is loading its data"}
	}
	all := []string{"the node is not ready yet: " + *reason}
	if n.member.Load() == nil || n.mesh == nil { // not joined yet, or a single node
		return all
	}
	return append(all, describeUnreachable(n.mesh.Stats().Peers)...)
}

// unreachableListMax is the maximum number of unreachable nodes to list.
const unreachableListMax = 8

// describeUnreachable returns one line for each unreachable peer, up to unreachableListMax. It adds
// recovery advice if the reachable nodes are not a majority.
func describeUnreachable(peers []mesh.PeerStats) (all []string) {
	gone := 0
	for i := range peers {
		p := &peers[i]
		if p.State == peer.Up {
			continue
		}
		if gone++; gone <= unreachableListMax {
			why := cmp.Or(p.Failure, "it has not answered yet")
			all = append(all,
				fmt.Sprintf("node %d (%s) is unreachable: %s", p.Node, cmp.Or(p.Address, "-"), why))
		}
	}
	if 2*gone > len(peers) { // no majority is left, even counting this node
		all = append(all, fmt.Sprintf("%d of the %d known nodes are unreachable: restart them or "+
			"fix the reported errors; if a majority is permanently lost, see 'throng admin "+
			"recover'", gone, len(peers)+1))
	}
	return all
}

// errNotReady returns the error for an admin request that arrives before the node is ready.
func (n *Node) errNotReady() error {
	return fault.New(fault.Unavailable, "%s. Retry, or use another node",
		strings.Join(n.startupStatus(), "; "))
}
