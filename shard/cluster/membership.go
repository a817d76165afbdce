package cluster

import (
	"fmt"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/pack"
	"github.com/thronggrid/throng/shard/host"
	"github.com/thronggrid/throng/shard/meta"
	"github.com/thronggrid/throng/shard/peer"
)

// keyMembership is the key under which the data directory stores the node's membership.
const keyMembership = "cluster"

const (
	membershipFormat = 1
	// addressBytesMax bounds the address of a node.
	addressBytesMax = 256
	// nodesMax is the maximum number of peers in a node's stored cluster membership.
	nodesMax = 1 << 12
)

// membership is the node's identity and peer list, stored atomically in the data directory.
//
//codec:generate append=.append decode=.decode
type membership struct {
	format   uint64        `codec:"format,default=membershipFormat"`
	identity meta.Identity `codec:"identity"` // random, chosen when the directory is created
	cluster  grid.ID       // zero until the node has joined
	number   uint32        // 0 until the node has joined
	alone    bool          // true for a single node, whose peer port stays closed
	peers    []peer.Node   `codec:"peers"`
	// generation identifies the last forced recovery that this node completed.
	generation uint32
}

func readFormat(in *pack.Cursor) (format uint64, err error) {
	format = in.Uint()
	if in.Err() == nil && format != membershipFormat {
		err = fmt.Errorf("format %d, this program reads %d; run a newer one",
			format, membershipFormat)
	}
	return format, err
}

func readIdentity(in *pack.Cursor) (meta.Identity, error) {
	id, err := grid.ReadID(in)
	return meta.Identity(id), err
}

func appendPeers(b []byte, peers []peer.Node) []byte {
	b = pack.AppendArray(b, 2*len(peers))
	for _, p := range peers {
		b = pack.AppendUint(b, uint64(p.Number))
		b = pack.AppendString(b, p.Address)
	}
	return b
}

func readPeers(in *pack.Cursor) (peers []peer.Node) {
	n := in.Array()
	for i := 0; i+1 < n && in.Err() == nil; i += 2 {
		p := peer.Node{Number: readNumber(in), Address: string(in.String())}
		if len(peers) < nodesMax && len(p.Address) <= addressBytesMax {
			peers = append(peers, p)
		}
	}
	if n%2 == 1 {
		in.Skip()
	}
	return peers
}

// loadMembership reads the stored membership. For a new data directory it generates a random
// identity.
func (n *Node) loadMembership() error {
	b, err := n.host.Setting(keyMembership)
	if err != nil {
		return fmt.Errorf("read the cluster membership: %w", err)
	}
	if b != nil {
		return parse("the cluster membership", b, n.self.decode)
	}
	n.options.Random(n.self.identity[:])
	return nil
}

func (n *Node) storeMembership() error {
	if err := n.host.PutSetting(keyMembership, n.self.append(nil)); err != nil {
		return fmt.Errorf("store the cluster membership: %w", err)
	}
	return nil
}

// DescribeSetting returns a readable description of a data directory setting, or "" if the key does
// not belong to this package.
func DescribeSetting(key string, value []byte) (string, error) {
	switch key {
	case keyMembership:
	case keyRecovery:
		var r recovery
		err := parse("a recovery", value, r.decode)
		return fmt.Sprintf("forced recovery %d, with %d survivors",
			r.generation>>randomBits, len(r.survivors)), err
	case keyTimeline:
		return "the runs of this node, and the latest points of the others", nil
	case keyRejected:
		return "permanently rejected by the cluster: " + string(value), nil
	default:
		return "", nil
	}
	var s membership
	if err := parse("the cluster membership", value, s.decode); err != nil {
		return "", err
	}
	switch {
	case s.number == 0:
		return fmt.Sprintf("identity %x, not in a cluster yet", s.identity), nil
	case s.alone:
		return fmt.Sprintf("identity %x, single node of cluster %v", s.identity, s.cluster), nil
	}
	return fmt.Sprintf("identity %x, node %d of cluster %v, with %d others",
		s.identity, s.number, s.cluster, len(s.peers)), nil
}

// Membership describes a data directory's cluster membership.
type Membership struct {
	Known      bool    // the data directory belongs to a cluster
	SingleNode bool    // the cluster is a single node without a peer port
	Cluster    grid.ID // valid if Known
	Number     uint32  // the node's number; valid if Known
}

// ReadMembership returns a data directory's cluster membership.
func ReadMembership(h *host.Host) (Membership, error) {
	n := Node{host: h, options: Options{Random: func([]byte) {}}}
	if err := n.loadMembership(); err != nil {
		return Membership{}, err
	}
	return Membership{Known: n.self.number != 0, SingleNode: n.self.alone, Cluster: n.self.cluster,
		Number: n.self.number}, nil
}
