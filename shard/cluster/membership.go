package cluster

import (
	"errors"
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
	membershipFields = 7
	// addressBytesMax bounds the address of a node.
	addressBytesMax = 256
	// nodesMax is the maximum number of peers in a node's stored cluster membership.
	nodesMax = 1 << 12
)

// membership is the node's identity and peer list, stored atomically in the data directory.
type membership struct {
	identity meta.Identity // random, chosen when the directory is created
	cluster  grid.ID       // zero until the node has joined
	number   uint32        // 0 until the node has joined
	alone    bool          // true for a single node, whose peer port stays closed
	peers    []peer.Node
	// generation identifies the last forced recovery that this node completed.
	generation uint32
}

func (s *membership) append(b []byte) []byte {
	b = pack.AppendUint(pack.AppendArray(b, membershipFields), membershipFormat)
	b = pack.AppendBytes(b, s.identity[:])
	b = pack.AppendBytes(b, s.cluster[:])
	b = pack.AppendUint(b, uint64(s.number))
	b = pack.AppendBool(b, s.alone)
	b = appendPeers(b, s.peers)
	return pack.AppendUint(b, uint64(s.generation))
}

func appendPeers(b []byte, peers []peer.Node) []byte {
	b = pack.AppendArray(b, 2*len(peers))
	for _, p := range peers {
		b = pack.AppendUint(b, uint64(p.Number))
		b = pack.AppendString(b, p.Address)
	}
	return b
}

func (s *membership) decode(b []byte) error {
	in := pack.NewCursor(b)
	more := in.Fields(membershipFields)
	if format := in.Uint(); in.Err() == nil && format != membershipFormat {
		return fmt.Errorf("decode the cluster membership: format %d, this program reads %d; "+
			"run a newer one", format, membershipFormat)
	}
	id, err := readID(&in)
	if err != nil {
		return err
	}
	s.identity = meta.Identity(id)
	if s.cluster, err = readID(&in); err != nil {
		return err
	}
	s.number = readNumber(&in)
	s.alone = in.Bool()
	s.peers = readPeers(&in)
	s.generation = readNumber(&in)
	if err := in.End(more); err != nil {
		return fmt.Errorf("decode the cluster membership: %w", err)
	}
	return nil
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

func readID(in *pack.Cursor) (id grid.ID, err error) {
	b := in.Bytes()
	if in.Err() != nil {
		return id, in.Err()
	}
	if len(b) != len(id) {
		return id, errors.New("an ID must have 16 bytes")
	}
	copy(id[:], b)
	return id, nil
}

// loadMembership reads the stored membership. For a new data directory it generates a random
// identity.
func (n *Node) loadMembership() error {
	b, err := n.host.Setting(keyMembership)
	if err != nil {
		return fmt.Errorf("read the cluster membership: %w", err)
	}
	if b != nil {
		return n.self.decode(b)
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
		err := r.decode(value)
		return fmt.Sprintf("forced recovery %d, with %d survivors",
			r.generation>>randomBits, len(r.survivors)), err
	case keyRejected:
		return "permanently rejected by the cluster: " + string(value), nil
	default:
		return "", nil
	}
	var s membership
	if err := s.decode(value); err != nil {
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
}

// ReadMembership returns a data directory's cluster membership.
func ReadMembership(h *host.Host) (Membership, error) {
	n := Node{host: h, options: Options{Random: func([]byte) {}}}
	if err := n.loadMembership(); err != nil {
		return Membership{}, err
	}
	return Membership{n.self.number != 0, n.self.alone, n.self.cluster}, nil
}
