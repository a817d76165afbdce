package cluster

import (
	"context"
	"slices"
	"time"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/pack"
	"github.com/thronggrid/throng/shard/host"
	"github.com/thronggrid/throng/shard/meta"
)

// surveyTimeout is how long a survey waits for nodes that do not answer.
const surveyTimeout = 2 * time.Second

// Survey is one node's view of the cluster: its topology and the status reported by each node. It
// works without a meta leader.
type Survey struct {
	Topology *meta.Topology
	Self     uint32
	Nodes    map[uint32]*NodeStatus // one per node in the topology
}

// NodeStatus is the status of one node, as collected by a survey of the cluster.
type NodeStatus struct {
	// Silent is the time since the meta leader received the node's last heartbeat, or negative if
	// unknown.
	Silent   time.Duration
	Answered bool // the node replied, so the fields below are valid
	Version  string
	Sessions uint64
	Replicas []Replica
	// DiskFull and MemoryFull report that the node is rejecting writes because that resource is
	// low.
	DiskFull, MemoryFull bool
	// Database is the ID of the node's database, or zero if it has none.
	Database grid.ID
	// DatabaseDown reports that the node cannot reach its database.
	DatabaseDown bool
	// Fingerprints identify the node's secrets. The map is empty if the node is starting or runs an
	// older release.
	Fingerprints map[string][]string
	// Finishing reports that the node is stopping, and may still have work that needs the shards.
	Finishing bool
}

const (
	statusFields = 3 // fields that every release writes
	// versionBytesMax is the length to which a node's version string is truncated.
	versionBytesMax = 64
)

// status encodes this node's reply to a survey, which NodeStatus.decode reads. In order, it holds
// the program version, a heartbeat, each replica's digest, whether disk and memory are full, each
// replica's size, the database's ID, whether the database is down, the fingerprints of the
// node's secrets, and whether it is finishing. A quick survey gets no sizes.
func (n *Node) status(quick bool) []byte {
	b := pack.AppendString(pack.AppendArray(nil, statusFields+7), n.options.Version)
	s := n.heartbeat()
	b = pack.AppendArray(s.append(b), 2*len(s.replicas))
	for i := range s.replicas {
		b = pack.AppendUint(b, s.replicas[i].Digest.Index)
		b = pack.AppendUint(b, s.replicas[i].Digest.Sum)
	}
	var disk, memory bool
	if n.options.Full != nil {
		disk, memory = n.options.Full()
	}
	if quick {
		s.replicas = nil
	}
	b = pack.AppendArray(pack.AppendBool(pack.AppendBool(b, disk), memory), len(s.replicas))
	for i := range s.replicas {
		b = pack.AppendUint(b, n.host.Bytes(s.replicas[i].Group))
	}
	d, _ := n.host.Database() // disk errors are reported elsewhere
	away := n.options.DatabaseDown
	b = pack.AppendBool(pack.AppendBytes(b, d.ID[:]), away != nil && away())
	b = appendFingerprints(b, n.secrets().Fingerprints)
	return pack.AppendBool(b, n.options.Finishing != nil && n.options.Finishing())
}

// markLed makes every replica of the groups that this node leads compute a hash of its state.
func (n *Node) markLed() {
	for group := range host.MetaGroup + 1 {
		n.host.Mark(group)
	}
}

func (s *NodeStatus) decode(body []byte) error {
	in := pack.NewCursor(body)
	more := in.Fields(statusFields)
	version := in.String()
	var b heartbeat
	if err := b.decode(&in); err != nil {
		return err
	}
	for i := range in.Array() / 2 {
		d := host.Digest{Index: in.Uint(), Sum: in.Uint()}
		if i < len(b.replicas) {
			b.replicas[i].Digest = d
		}
	}
	if more >= 2 {
		s.DiskFull, s.MemoryFull = in.Bool(), in.Bool()
		more -= 2
		if more > 0 && in.IsArray() {
			b.decodeBytes(&in)
			more--
		}
		if more > 0 && in.Kind() == pack.KindBytes {
			copy(s.Database[:], in.Bytes())
			more--
		}
		if more > 0 && in.Kind() == pack.KindBool {
			s.DatabaseDown = in.Bool()
			more--
		}
		if more > 0 && in.IsArray() {
			s.Fingerprints = readFingerprints(&in)
			more--
		}
		if more > 0 && in.Kind() == pack.KindBool {
			s.Finishing = in.Bool()
			more--
		}
	}
	if err := in.End(more); err != nil {
		return err
	}
	s.Answered, s.Version = true, string(version[:min(len(version), versionBytesMax)])
	s.Sessions, s.Replicas = b.sessions, b.replicas
	return nil
}

// decodeBytes reads the state size of each replica.
func (s *heartbeat) decodeBytes(in *pack.Cursor) {
	for i := range in.Array() {
		if bytes := in.Uint(); i < len(s.replicas) {
			s.replicas[i].Bytes = bytes
		}
	}
}

// Survey requests the status of all nodes, waiting up to surveyTimeout. If mark is set, all
// replicas start computing a digest, which a later survey returns.
func (n *Node) Survey(ctx context.Context, mark bool) (*Survey, error) {
	return n.survey(ctx, mark, false)
}

// QuickSurvey is like Survey, but leaves out the replicas' sizes, for which every node would visit
// all its slots. Use it for polling.
func (n *Node) QuickSurvey(ctx context.Context) (*Survey, error) {
	return n.survey(ctx, false, true)
}

func (n *Node) survey(ctx context.Context, mark, quick bool) (*Survey, error) {
	t := n.meta.Topology()
	if t.Version == 0 {
		return nil, fault.New(fault.Unavailable,
			"this node does not know the topology yet: retry, or use another node")
	}
	s := &Survey{Topology: t, Self: n.self.number, Nodes: make(map[uint32]*NodeStatus)}
	heartbeats := make(chan map[uint32]time.Duration, 1)
	n.ask(appendSubject(nil, aboutLastSeen, 0), func(body []byte, err error) {
		var silent map[uint32]time.Duration
		if err == nil {
			silent, _ = decodeLastSeen(body) // an invalid reply leaves Silent unknown
		}
		heartbeats <- silent
	})
	type answer struct {
		node uint32
		said NodeStatus
	}
	answers := make(chan answer, len(t.Nodes))
	question := pack.AppendBool(pack.AppendBool(appendSubject(nil, aboutStatus, 2), mark), quick)
	for i := range t.Nodes {
		node := t.Nodes[i].Number
		s.Nodes[node] = &NodeStatus{Silent: -1}
		n.call(node, slices.Clone(question), func(body []byte, err error) {
			a := answer{node: node}
			if err == nil {
				body, _, _, err = answerOf(body)
			}
			if err == nil {
				_ = a.said.decode(body) // an invalid reply leaves Answered false
			}
			answers <- a
		})
	}
	late := n.after(surveyTimeout)
	defer late.stop()
	for range len(t.Nodes) + 1 {
		select {
		case a := <-answers:
			a.said.Silent = s.Nodes[a.node].Silent
			*s.Nodes[a.node] = a.said
		case silent := <-heartbeats:
			for node, ago := range silent {
				if at := s.Nodes[node]; at != nil {
					at.Silent = ago
				}
			}
		case <-late.c:
			return s, nil
		case <-ctx.Done():
			return nil, ctx.Err()
		}
	}
	return s, nil
}
