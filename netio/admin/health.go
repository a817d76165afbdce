package admin

import (
	"fmt"
	"net/http"
)

// Health holds the facts about a node that its liveness and readiness checks use.
type Health struct {
	// Starting lists what the node is waiting for during startup. It is empty once the node serves.
	Starting   []string
	Stopping   bool
	LoopsStuck int  // unresponsive or stopped event loops
	DiskFailed bool // a write or an fsync failed: nothing is acknowledged any more
	DiskFull   bool // writes are refused until there is space
	MemoryFull bool // new data and sessions are refused until memory is freed
	EdgeFull   bool // the connection limit has been reached
	CutOff     bool // the node refuses players, because of its links or its clock
	NoDatabase bool // most other nodes reach the database, but this one does not
	Shards     []ShardHealth
	// Behind explains why the node has not caught up with its cluster. It is empty if it has.
	Behind string
}

// ShardHealth is the health of one of the node's shards.
type ShardHealth struct {
	Shard  int
	Served bool   // the shard has a leader that accepts requests
	Lag    uint64 // log entries that are committed but not applied yet
}

// LagMax is the number of unapplied entries in a shard above which the node is not ready.
const LagMax = 1000

// reasonsMax limits the reasons listed in a health response.
const reasonsMax = 20

// Reason describes one failed health check.
type Reason struct {
	Check string `json:"check"` // stable name of the check
	Text  string `json:"text"`
}

// dead returns the reasons why the liveness check fails. If there are any, the process should be
// restarted.
func (h *Health) dead() (out []Reason) {
	if h.LoopsStuck > 0 {
		out = append(out, Reason{"loops",
			fmt.Sprintf("%d event loops are unresponsive", h.LoopsStuck)})
	}
	if h.DiskFailed {
		out = append(out, Reason{"disk",
			"a write or an fsync failed: check the disk, then restart"})
	}
	return out
}

// Ready reports whether clients should be sent to the node.
func (h *Health) Ready() bool { return len(h.unready()) == 0 }

// unready returns the reasons why the readiness check fails. If there are any, no clients should be
// sent to the node.
func (h *Health) unready() []Reason {
	out := h.dead()
	for _, text := range h.Starting {
		out = append(out, Reason{"start", text})
	}
	if h.Stopping {
		out = append(out, Reason{"stop", "the node is stopping"})
	}
	if h.CutOff {
		out = append(out, Reason{"cluster", "the node is cut off: see 'throng admin status'"})
	}
	if h.NoDatabase {
		out = append(out, Reason{"database", "the database answers other nodes, but not this one"})
	}
	if h.DiskFull {
		out = append(out, Reason{"disk", "the disk is full, and writes are refused: free space"})
	}
	if h.MemoryFull {
		out = append(out, Reason{"memory",
			"the memory in use is above memory_limit, and new sessions are refused"})
	}
	if h.EdgeFull {
		out = append(out, Reason{"edge", "the connections_max limit has been reached"})
	}
	if h.Behind != "" {
		out = append(out, Reason{"replicas", h.Behind})
	}
	for _, s := range h.Shards {
		switch {
		case !s.Served:
			out = append(out, Reason{"shards",
				fmt.Sprintf("shard %d has no leader that serves", s.Shard)})
		case s.Lag > LagMax:
			out = append(out, Reason{"shards",
				fmt.Sprintf("shard %d has %d committed entries to apply", s.Shard, s.Lag)})
		}
	}
	return out
}

// healthReply is the answer to a health check.
type healthReply struct {
	OK      bool     `json:"ok"`
	Reasons []Reason `json:"reasons"`
	More    int      `json:"more,omitempty"` // number of reasons omitted from the list
}

func (s *Server) live(w http.ResponseWriter, _ *http.Request) {
	h := s.options.Node.Health()
	answerHealth(w, h.dead())
}

// ready answers a readiness check. With ?once, the caller says that it is not a load balancer.
func (s *Server) ready(w http.ResponseWriter, r *http.Request) {
	h := s.options.Node.Health()
	reasons := h.unready()
	if s.options.Node.Checked != nil && len(reasons) == 0 && !r.URL.Query().Has("once") {
		s.options.Node.Checked()
	}
	answerHealth(w, reasons)
}

func answerHealth(w http.ResponseWriter, reasons []Reason) {
	v := healthReply{OK: len(reasons) == 0, Reasons: reasons}
	if v.OK {
		v.Reasons = []Reason{}
		answer(w, http.StatusOK, v)
		return
	}
	if n := len(reasons) - reasonsMax; n > 0 {
		v.Reasons, v.More = reasons[:reasonsMax], n
	}
	answer(w, http.StatusServiceUnavailable, v)
}
