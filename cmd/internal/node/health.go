package node

import (
	"context"
	"sync/atomic"
	"time"
)

// healthEvery is how often the client port's health checks are brought up to date.
const healthEvery = 500 * time.Millisecond

// healthChecks tells whether a load balancer watches the node. It is safe for concurrent use.
type healthChecks struct {
	last, previous atomic.Int64  // the times of the last two checks that passed, in Unix seconds
	unready        atomic.Bool   // the last result of watchHealth
	wake           chan struct{} // wakes watchHealth
}

func (h *healthChecks) passed() { h.previous.Store(h.last.Swap(time.Now().Unix())) }

// regular reports whether the node is checked repeatedly. A script that waits for the node to start
// makes only one check that passes.
func (h *healthChecks) regular() bool {
	return time.Since(time.Unix(h.previous.Load(), 0)) < checkedWithin
}

// answersHealthCheck reports whether a health check on the client port passes, by the rules of
// /readyz. It does not block.
func (n *Node) answersHealthCheck() bool {
	if n.stopping.Load() || n.checks.unready.Load() {
		return false
	}
	n.checks.passed()
	return true
}

// watchHealth applies the node's readiness to the client port, until ctx ends. While other nodes
// would serve better, it refuses connections, which works for proxies without health checks too.
func (n *Node) watchHealth(ctx context.Context) {
	ticker := time.NewTicker(healthEvery)
	defer ticker.Stop()
	for ctx.Err() == nil {
		h, s := n.health(), n.standing.Load()
		if h.Starting == nil {
			n.checks.unready.Store(!h.Ready())
		}
		worse := h.CutOff || s != nil && s.mostWell && (h.NoDatabase || h.DiskFull || h.MemoryFull)
		if err := n.edge.Deflect(worse && n.behindProxy()); err != nil {
			n.log.Error("reopening the client port failed, and is retried", "error", err)
		}
		select {
		case <-ticker.C:
		case <-n.checks.wake:
		case <-ctx.Done():
		}
	}
}

func (n *Node) recheckHealth() {
	select {
	case n.checks.wake <- struct{}{}:
	default:
	}
}

func (n *Node) behindProxy() bool { return len(n.currentConfig().Limits.TrustedProxies) > 0 }
