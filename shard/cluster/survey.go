package cluster

import (
	"context"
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
	// Fingerprints identify the node's secrets. The map is empty if the node is starting.
	Fingerprints map[string][]string
	// Finishing reports that the node is stopping, and may still have work that needs the shards.
	Finishing bool
	Problems  []Problem
	// PublicURL is where players reach the node. It is empty if the node has none.
	PublicURL string
}

// versionBytesMax is the length to which a node's version string is truncated.
const versionBytesMax = 64

//codec:generate request read=.read kind=aboutStatus required=1
type statusRequest struct {
	mark  bool // start computing digests
	quick bool // omit the replicas' sizes
}

// statusReply is a NodeStatus as it is sent.
//
//codec:generate append=.append decode=.decode required=3
type statusReply struct {
	version      string
	heartbeat    heartbeat
	digests      []uint64 // each replica's Digest.Index and Digest.Sum
	diskFull     bool
	memoryFull   bool     `codec:"grouped"`
	sizes        []uint64 `codec:"sizes"` // of each replica
	database     grid.ID
	databaseDown bool
	fingerprints map[string][]string `codec:"fingerprints"`
	finishing    bool
	problems     []Problem `codec:"omitempty"`
	publicURL    string    `codec:"omitempty"`
}

// readSizes ignores a value that is not an array.
func readSizes(in *pack.Cursor) (sizes []uint64) {
	if !in.IsArray() {
		in.Skip()
		return nil
	}
	for range in.Array() {
		sizes = append(sizes, in.Uint())
	}
	return sizes
}

func (n *Node) takeStatus(r statusRequest, answer func([]byte)) {
	if r.mark { // every replica of the groups that this node leads computes a hash of its state
		for group := range host.MetaGroup + 1 {
			n.host.Mark(group)
		}
	}
	if r.quick {
		answer(done(n.ownStatus(r).append(nil)))
		return
	}
	// The sizes take milliseconds to add up, and Raft's messages share the caller's connection.
	go func() { answer(done(n.ownStatus(r).append(nil))) }()
}

func (n *Node) ownStatus(r statusRequest) *statusReply {
	o := &n.options
	d, _ := n.host.Database() // disk errors are reported elsewhere
	s := statusReply{version: o.Version, heartbeat: *n.heartbeat(), database: d.ID,
		databaseDown: o.DatabaseDown != nil && o.DatabaseDown(),
		fingerprints: n.secrets().Fingerprints, finishing: o.Finishing != nil && o.Finishing(),
		problems: n.Problems(), publicURL: o.PublicURL}
	if o.Full != nil {
		s.diskFull, s.memoryFull = o.Full()
	}
	for _, at := range s.heartbeat.replicas {
		s.digests = append(s.digests, at.Digest.Index, at.Digest.Sum)
		if !r.quick {
			s.sizes = append(s.sizes, n.host.Bytes(at.Group))
		}
	}
	return &s
}

func (s *NodeStatus) decode(body []byte) error {
	var r statusReply
	if err := parse("a node's status", body, r.decode); err != nil {
		return err
	}
	*s = NodeStatus{Answered: true, Version: r.version[:min(len(r.version), versionBytesMax)],
		Sessions: r.heartbeat.sessions, Replicas: r.heartbeat.replicas, DiskFull: r.diskFull,
		MemoryFull: r.memoryFull, Database: r.database, DatabaseDown: r.databaseDown,
		Fingerprints: r.fingerprints, Finishing: r.finishing, Problems: r.problems,
		PublicURL: r.publicURL}
	for i := range min(len(s.Replicas), len(r.digests)/2) {
		s.Replicas[i].Digest = host.Digest{Index: r.digests[2*i], Sum: r.digests[2*i+1]}
	}
	for i := range min(len(s.Replicas), len(r.sizes)) {
		s.Replicas[i].Bytes = r.sizes[i]
	}
	return nil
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
	for i := range t.Nodes {
		node := t.Nodes[i].Number
		s.Nodes[node] = &NodeStatus{Silent: -1}
		n.call(node, encode(&statusRequest{mark, quick}), func(body []byte, err error) {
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
