package admin

import (
	"context"
	"net/http"
	"strconv"
	"time"

	"github.com/thronggrid/throng/grid/fault"
)

// Checkpoint describes the latest checkpoint: a copy of the cluster's in-memory state, stored in
// the database.
type Checkpoint struct {
	Number uint64    `json:"number"`  // 0 if there is no checkpoint
	Made   time.Time `json:"created"` // when the state was captured
	Age    float64   `json:"age"`     // seconds since the state was captured
	Bytes  int64     `json:"bytes"`   // total size
	// Interval is the time between checkpoints in seconds, or 0 if they are only taken on request.
	Interval float64 `json:"interval"`
	// Running reports whether the responding node is writing a checkpoint.
	Running bool `json:"running"`
	// Took is how many seconds this node's last checkpoint took, and Written is how many changed
	// bytes it stored. Both are 0 if the node has not written a checkpoint.
	Took    float64 `json:"duration_seconds"`
	Written int64   `json:"written"`
	// Encoded is how many bytes of state the nodes encoded for the latest checkpoint, in order to
	// find what had changed.
	Encoded int64 `json:"encoded"`
	// Error is the reason this node's last checkpoint failed, if it did.
	Error string `json:"error,omitempty"`
}

// Checkpoints inspects and starts the cluster's checkpoints. Errors are sent to the client.
type Checkpoints interface {
	Last(context.Context) (Checkpoint, error)
	// Begin starts a checkpoint limited to rate bytes per second. Zero uses the configured rate.
	Begin(rate int64) error
}

// checkpoint responds with a description of the latest checkpoint. A POST request starts a new
// checkpoint instead, limited to ?rate= bytes per second.
func (s *Server) checkpoint(r *http.Request) (any, error) {
	all, q := s.options.Node.Checkpoints, r.URL.Query()
	if all == nil {
		return nil, errNoCluster
	}
	if r.Method == http.MethodPost {
		rate := int64(0)
		if q.Has("rate") {
			var err error
			if rate, err = strconv.ParseInt(q.Get("rate"), 10, 64); err != nil || rate < 1 {
				return nil, fault.New(fault.InvalidArgument,
					"?rate= must be a number of bytes per second")
			}
		}
		return s.finishAction("a checkpoint was started over HTTP",
			all.Begin(rate), "order", q.Encode())
	}
	return all.Last(r.Context())
}
