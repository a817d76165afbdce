package admin

import (
	"context"
	"net/http"
	"strconv"
	"time"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/fault"
)

// Cluster is the responding node's view of all nodes and shards. Its JSON names are stable.
type Cluster struct {
	// The server derives Status, Problems and Counts from the other fields.
	Status   Status    `json:"status"`
	Problems []Problem `json:"problems"` // sorted by severity, worst first
	Counts   Counts    `json:"counts"`

	ID       string `json:"cluster"`
	Asked    uint32 `json:"responding_node"` // the responding node
	Alone    bool   `json:"single_node"`     // true for a single node that others cannot join
	Level    uint64 `json:"level"`           // the cluster's current feature level
	Replicas int    `json:"replicas"`        // target replicas per shard
	// DatabaseAnswers reports whether the responding node can reach the database. It is nil if no
	// database is configured.
	DatabaseAnswers *bool `json:"database_reachable,omitempty"`
	// CheckpointAge is the latest checkpoint's age in seconds. It is nil if there is no checkpoint
	// or the age is unknown.
	CheckpointAge *float64 `json:"checkpoint_age,omitempty"`
	// Admission is what the responding node enforces. It is nil if every player may play.
	Admission *Admission `json:"admission,omitempty"`
	// Reshard is nil unless slots are waiting to move, or their migration is paused.
	Reshard *ReshardState `json:"reshard,omitempty"`

	Nodes  []ClusterNode  `json:"nodes,omitempty"`
	Shards []ClusterShard `json:"shards,omitempty"`
	Meta   *ClusterShard  `json:"meta,omitempty"` // the Raft group for cluster metadata

	Place *Place `json:"place,omitempty"` // location of the slot given in ?slot=
}

// ReshardState summarises the migration of slots.
type ReshardState struct {
	Left   int  `json:"left"` // slots not yet moved
	Paused bool `json:"paused"`
}

// Admission describes a closure of the game, and its minimum version.
type Admission struct {
	Closed         bool      `json:"closed"`
	Overdue        bool      `json:"overdue"`         // the game is closed past Ends
	Starts         time.Time `json:"starts,omitzero"` // the start of the current or planned closure
	Ends           time.Time `json:"ends,omitzero"`   // its expected end
	MinimumVersion string    `json:"minimum_version,omitempty"`
}

// Place identifies the shard that serves a slot.
type Place struct {
	Slot  int `json:"slot"`
	Shard int `json:"shard"`
}

// ClusterNode describes one node of the cluster.
type ClusterNode struct {
	Node        uint32    `json:"node"`
	State       string    `json:"state"` // joining, live, dead or left
	Since       time.Time `json:"since"` // when State last changed
	Incarnation uint64    `json:"incarnation"`
	Answers     bool      `json:"reachable"` // reachable from the responding node
	// Silent is the time in seconds since the meta leader heard from the node, or nil if unknown.
	Silent   *float64 `json:"silent_seconds,omitempty"`
	Zone     string   `json:"zone"`
	Client   string   `json:"client_addr"`
	HTTP     string   `json:"http_addr"`
	Peer     string   `json:"peer_addr"`
	Version  string   `json:"version"` // empty if unreachable
	LevelMin uint64   `json:"level_min"`
	LevelMax uint64   `json:"level_max"`
	Replicas int      `json:"replicas"` // number of shard replicas on the node
	Leads    int      `json:"shards_led"`
	Sessions uint64   `json:"sessions"`
	Drains   bool     `json:"draining"` // the node is being drained
	// DiskFull and MemoryFull are set while the node rejects new data because it is low on disk
	// space or memory.
	DiskFull   bool `json:"disk_full"`
	MemoryFull bool `json:"memory_full"`
	// DatabaseAway is set if the node cannot reach the database.
	DatabaseAway bool `json:"database_unavailable"`
	// Keys maps the setting that configures each secret, such as token_keys_file, to the
	// fingerprints of the secret's accepted values. The active value comes first. Keys is absent if
	// the node does not report fingerprints.
	Keys map[string][]string `json:"keys,omitempty"`
	// PublicURL is the node's public_url. It is absent if the node has none, or is unreachable.
	PublicURL string `json:"public_url,omitempty"`
	// Problems holds the faults that the node reports. Each text continues "node 2 …".
	Problems []Problem `json:"-"`
}

// ClusterShard is one shard, or the meta group.
type ClusterShard struct {
	Shard  int    `json:"shard"`
	Slots  int    `json:"slots"`
	Bytes  uint64 `json:"bytes"`  // the leader's estimate of memory used
	Leader uint32 `json:"leader"` // 0 if no leader is reachable
	Term   uint64 `json:"term"`
	// index of the last log entry that the leader applied
	Applied  uint64           `json:"applied"`
	Replicas []ClusterReplica `json:"replicas"`
	// AppliedEarlier is the value that Applied had several seconds ago, or 0 if that is unknown.
	AppliedEarlier uint64 `json:"-"`
}

// Groups returns all shards, followed by the meta group.
func (c *Cluster) Groups() []*ClusterShard {
	var all []*ClusterShard
	for i := range c.Shards {
		all = append(all, &c.Shards[i])
	}
	if c.Meta != nil {
		all = append(all, c.Meta)
	}
	return all
}

// Differ reports whether two replicas have different digests (state hashes) at the same log index.
func (s *ClusterShard) Differ() bool {
	at := make(map[uint64]string)
	for _, r := range s.Replicas {
		if was, has := at[r.DigestAt]; r.DigestAt != 0 && has && was != r.Digest {
			return true
		}
		at[r.DigestAt] = r.Digest
	}
	return false
}

// ClusterReplica is one replica of a shard.
type ClusterReplica struct {
	Node    uint32 `json:"node"`
	Voter   bool   `json:"voter"`     // false for a Raft learner, which does not vote
	Wanted  bool   `json:"wanted"`    // false if the replica is due to be removed
	Answers bool   `json:"reachable"` // whether the node responded; if not, the rest is zero
	Applied uint64 `json:"applied"`   // index of the last log entry applied
	Lag     uint64 `json:"lag"`       // number of log entries behind the leader

	// Stored is the index of the last entry in the replica's log.
	Stored uint64 `json:"-"`

	// Digest is a hash of the replica's state at log index DigestAt. It is computed only on
	// request.
	Digest   string `json:"digest,omitempty"`
	DigestAt uint64 `json:"digest_at,omitempty"`
}

// Survey returns the state of all nodes and shards, leaving Status, Problems and Counts unset. If
// digests is set, each replica starts computing a hash of its state. Call Survey again later to get
// the hashes.
type Survey func(_ context.Context, digests bool) (*Cluster, error)

func (s *Server) cluster(r *http.Request) (any, error) {
	if s.options.Node.Survey == nil {
		return nil, fault.New(fault.Unimplemented, "this node cannot report cluster status")
	}
	c, err := s.options.Node.Survey(r.Context(), r.Method == http.MethodPost)
	if err == nil {
		err = s.locate(c, r.URL.Query().Get("slot"))
	}
	if err != nil {
		return nil, err
	}
	c.Diagnose()
	return c, nil
}

// locate sets c.Place to the shard that serves the slot. It does nothing if slot is empty.
func (s *Server) locate(c *Cluster, slot string) error {
	if slot == "" || s.options.Node.ShardOf == nil {
		return nil
	}
	n, err := strconv.ParseUint(slot, 10, 16)
	if err != nil || n >= grid.Slots {
		return fault.New(fault.InvalidArgument,
			"?slot= must be a number from 0 to %d", grid.Slots-1)
	}
	c.Place = &Place{Slot: int(n), Shard: s.options.Node.ShardOf(grid.Slot(n))}
	return nil
}

var errNoCluster = fault.New(fault.Unimplemented, "this node is not part of a cluster")

// finalise raises the cluster's feature level to the value of the query parameter "level".
func (s *Server) finalise(r *http.Request) (any, error) {
	if s.options.Node.Finalise == nil {
		return nil, errNoCluster
	}
	to, err := strconv.ParseUint(r.URL.Query().Get("level"), 10, 64)
	if err != nil {
		return nil, fault.New(fault.InvalidArgument, "?level= must be a feature level number")
	}
	if err := s.options.Node.Finalise(r.Context(), to); err != nil {
		return nil, err
	}
	s.options.Logger.Warn("the feature level was finalised over HTTP", "level", to)
	return featureLevel{to}, nil
}

// forget removes a dead node from the cluster. The query parameter "node" gives the node's number.
func (s *Server) forget(r *http.Request) (any, error) {
	if s.options.Node.Forget == nil {
		return nil, errNoCluster
	}
	node, err := strconv.ParseUint(r.URL.Query().Get("node"), 10, 16)
	if err != nil {
		return nil, fault.New(fault.InvalidArgument, "?node= must be the number of a dead node")
	}
	err = s.options.Node.Forget(r.Context(), uint32(node))
	return s.finishAction("a dead node was forgotten over HTTP", err, "node", node)
}
