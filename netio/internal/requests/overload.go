package requests

import (
	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/budget"
	"github.com/thronggrid/throng/grid/core/telemetry"
	"github.com/thronggrid/throng/netio/internal/conns"
)

// hasCapacity reports whether the loop has CPU time for a player's request, and otherwise sends the
// error.
func (l *Loop) hasCapacity(k *Conn, q *telemetry.Request, p grid.Priority) bool {
	if p == grid.Essential || k.Is(conns.IsServer) {
		return true
	}
	if t := k.Translator(); t != nil && !t.Begins(q.ID) {
		return true
	}
	if k.Admit(p) {
		return true
	}
	l.Budget-- // an immediate error reply counts against the read budget
	l.Fail(&k.Client, q, budget.Refusal("CPU", l.Counts.Overloaded.Load()))
	return false
}
