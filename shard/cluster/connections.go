package cluster

import (
	"slices"
	"sync"
	"time"

	"github.com/thronggrid/throng/shard/peer"
)

// connections tracks the state of each peer connection and when it last changed. It is safe for
// concurrent use.
type connections struct {
	mu sync.Mutex
	by map[uint32]connection
}

type connection struct {
	up          bool
	since       int64  // time of the last state change, in µs
	incarnation uint64 // the highest that has connected
}

// note records that the connection to a peer has changed state.
func (h *connections) note(e peer.Event, now int64) {
	h.mu.Lock()
	defer h.mu.Unlock()
	if h.by == nil {
		h.by = make(map[uint32]connection)
	}
	incarnation := max(h.by[e.Node.Node()].incarnation, e.Node.Incarnation())
	h.by[e.Node.Node()] = connection{e.State == peer.Up, now, incarnation}
}

func (h *connections) incarnation(node uint32) uint64 {
	h.mu.Lock()
	defer h.mu.Unlock()
	return h.by[node].incarnation
}

// connected returns the nodes that there is a connection to.
func (h *connections) connected() (all []uint32) {
	h.mu.Lock()
	defer h.mu.Unlock()
	for node, c := range h.by {
		if c.up {
			all = append(all, node)
		}
	}
	slices.Sort(all)
	return all
}

// silent returns how long a node has been disconnected. If the node never connected, it counts from
// the given start time.
func (h *connections) silent(node uint32, now, began int64) time.Duration {
	h.mu.Lock()
	defer h.mu.Unlock()
	since := began
	if c, known := h.by[node]; known && c.up {
		since = now
	} else if known {
		since = c.since
	}
	return time.Duration(now-since) * time.Microsecond
}
