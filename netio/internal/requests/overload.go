package requests

import (
	"strings"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/budget"
	"github.com/thronggrid/throng/grid/core/telemetry"
	"github.com/thronggrid/throng/grid/matchmaker"
	"github.com/thronggrid/throng/grid/turn"
	"github.com/thronggrid/throng/netio/internal/conns"
)

// refusable reports whether an overloaded node may refuse an operation. Running matches and
// leaving come first, and a read from memory costs little more than its refusal.
func refusable(op *grid.Op) bool {
	if op == nil || op.Frees || op.Kind == turn.KindPlay {
		return false
	}
	return op.Write || op.Serve != nil
}

// hasCapacity reports whether the loop has CPU time for a player's request, and otherwise sends the
// error.
func (l *Loop) hasCapacity(k *Conn, q *telemetry.Request) bool {
	if k.Is(conns.IsServer) {
		return true
	}
	if t := k.Translator(); t != nil && !t.Begins(q.ID) {
		return true
	}
	queues := q.Kind == matchmaker.KindAdd || q.Kind == matchmaker.KindAddParty
	if (!queues || l.AdmitPlayer()) && k.Admit() {
		return true
	}
	l.Budget-- // an immediate error reply counts against the read budget
	l.Fail(&k.Client, q, budget.Refusal("CPU", l.Counts.Overloaded.Load()))
	return false
}

// isData reports whether a message of Nakama's socket is match or party data.
func isData(name string) bool { return name == "match_data_send" || name == "party_data_send" }

// refusableHooked is like refusable, for a message of Nakama's socket that has a before-hook.
func refusableHooked(name string) bool {
	leaves := strings.HasSuffix(name, "_leave") || strings.HasSuffix(name, "_remove")
	return !isData(name) && !leaves && name != "ping"
}
