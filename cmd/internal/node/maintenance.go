package node

import (
	"context"
	"fmt"
	"time"

	"github.com/thronggrid/throng/grid/core/clock"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/maintenance"
	"github.com/thronggrid/throng/netio/admin"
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

// closeGame closes the game at once, unless it is closed already. It waits for the settings' slot.
func (n *Node) closeGame(ctx context.Context) error {
	for {
		if err := n.loadGate(ctx); err != nil {
			return err
		}
		r := n.maintenance.Rules()
		if r != nil && r.Closed {
			return nil
		}
		if r != nil && r.Closure.Starts != 0 {
			n.log.Warn("--closed replaces a planned closure", "planned", utc(r.Closure.Starts))
		}
		try, cancel := context.WithTimeout(ctx, 5*time.Second)
		err := maintenance.Closure{Starts: n.clock.Micros()}.Store(try, n.calls)
		cancel()
		switch {
		case err == nil:
			n.guard.RecordSystem("maintenance.close", "", "serve --closed")
			return nil
		case fault.CodeOf(err) == fault.FailedPrecondition:
			return fmt.Errorf("start once without --closed: %w", err)
		}
		n.log.Info("waiting to close the game", "reason", err)
		if !clock.Wait(n.clock, 500*time.Millisecond, ctx.Done()) {
			return ctx.Err()
		}
	}
}

// logAdmission reports at startup who may play. A restore takes that from its backup, so after one,
// an open game is reported too.
func (n *Node) logAdmission(restoredAt int64) {
	a := n.admission()
	switch {
	case a != nil && a.Closed:
		n.log.Warn("the game is closed for maintenance, and players are refused", "since", a.Starts,
			"remedy", "run 'throng admin maintenance open'")
	case a != nil && !a.Starts.IsZero():
		n.log.Info("the game is open, and a closure is planned", "starts", a.Starts)
	case restoredAt != 0:
		n.log.Info("the restored game is open to players; 'throng serve --closed' starts it closed")
	}
	if a != nil && a.MinimumVersion != "" {
		n.log.Info("older builds of the game are refused", "minimum_version", a.MinimumVersion)
	}
}

// admission returns what this node enforces, or nil if every player may play.
func (n *Node) admission() *admin.Admission {
	r := n.maintenance.Rules()
	if r == nil {
		return nil
	}
	a := &admin.Admission{Closed: r.Closed, Overdue: r.Overdue(n.clock.Micros()),
		MinimumVersion: r.Minimum.Version}
	if r.Closure.Starts != 0 {
		a.Starts = time.UnixMicro(r.Closure.Starts).UTC()
	}
	if r.Closure.Ends != 0 {
		a.Ends = time.UnixMicro(r.Closure.Ends).UTC()
	}
	return a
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
