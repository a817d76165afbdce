package admin

import (
	"context"
	"net/http"
	"time"

	"github.com/thronggrid/throng/grid/fault"
)

// Loss describes what a forced recovery would keep and discard. Its JSON names are stable.
type Loss struct {
	// Plan is the id of this recovery plan. A request to start the recovery must include it.
	Plan string `json:"plan"`
	// Recoveries counts the forced recoveries that the responding node took part in. Pending is set
	// while the latest recovery is waiting for other surviving nodes.
	Recoveries int  `json:"recoveries"`
	Pending    bool `json:"pending"`
	// Refusal explains why forced recovery is impossible or unsafe. It is empty if recovery can
	// proceed.
	Refusal   string     `json:"refusal"`
	Asked     uint32     `json:"responding_node"` // the responding node
	Survivors []uint32   `json:"survivors"`
	Lost      []LostNode `json:"lost"`
	// Unsure is set if Groups may be incomplete: a shard that lost all of its replicas may be
	// missing from the list.
	Unsure bool        `json:"incomplete"`
	Groups []LostGroup `json:"groups"`
}

// LostNode is an unreachable node that a forced recovery would treat as lost.
type LostNode struct {
	Node uint32 `json:"node"`
	Peer string `json:"peer_addr"`
	// Silent is the time in seconds since the responding node heard from this node.
	Silent float64 `json:"silent_seconds"`
}

// LostGroup is a Raft group that has lost its quorum: a majority of its voters is not reachable.
type LostGroup struct {
	Group  string   `json:"group"` // "meta", or the number of a shard
	Voters []uint32 `json:"voters"`
	From   uint32   `json:"from"` // the surviving node with the most up-to-date log
	Term   uint64   `json:"term"`
	Index  uint64   `json:"index"` // last log index on node From; 0 if no replica survived
	// Newest is the time of the last surviving write, or nil if unknown. Later writes are lost even
	// if they were acknowledged.
	Newest *time.Time `json:"newest,omitempty"`
}

// Recovery holds the callbacks for a forced recovery, which restores service after the cluster has
// lost quorum.
type Recovery struct {
	// Assess reports which data a recovery would lose.
	Assess func(context.Context) (*Loss, error)
	// Order starts the recovery. The plan argument is the Loss.Plan id from Assess, and must still
	// be current.
	Order func(ctx context.Context, plan string) error
}

func (s *Server) recovery(r *http.Request) (any, error) {
	do := &s.options.Node.Recovery
	if do.Assess == nil {
		return nil, fault.New(fault.Unimplemented, "this node cannot recover a cluster")
	}
	if r.Method == http.MethodPost {
		return struct{}{}, do.Order(r.Context(), r.URL.Query().Get("plan"))
	}
	return do.Assess(r.Context())
}
