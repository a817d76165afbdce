package node

import (
	"context"
	"time"

	"github.com/thronggrid/throng/grid/core/clock"
	"github.com/thronggrid/throng/netio/admin/game"
)

// loadGate waits for the maintenance settings, so that a restarted node lets no player in.
func (n *Node) loadGate(ctx context.Context) error {
	for {
		err := n.maintenance.Refresh(ctx, n.calls)
		if err == nil || !clock.Wait(n.clock, 500*time.Millisecond, ctx.Done()) {
			return ctx.Err()
		}
		n.log.Info("waiting for the maintenance settings", "reason", err)
	}
}

func (n *Node) gateState() game.GateState {
	s := game.GateState{Revision: n.maintenance.Revision()}
	if r := n.maintenance.Rules(); r != nil && r.Closed {
		// Backends and testers may keep a node busy, but no function outlives its time limit.
		since := time.Duration(n.clock.Micros()-r.Closure.Starts) * time.Microsecond
		s.Drained = !n.edge.Working() || since > n.config.Scripts.Timeout+2*time.Second
	}
	return s
}

func (n *Node) gates() game.Gates {
	return game.Gates{Grace: n.config.Node.MatchGrace(),
		Survey: func(ctx context.Context) (map[uint32]game.GateState, []uint32) {
			return gather[game.GateState](ctx, n, topicGate, nil)
		}}
}
