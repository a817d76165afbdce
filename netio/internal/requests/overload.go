package requests

import (
	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/budget"
	"github.com/thronggrid/throng/grid/core/telemetry"
	"github.com/thronggrid/throng/grid/match"
	"github.com/thronggrid/throng/grid/matchmaker"
	"github.com/thronggrid/throng/grid/party"
	"github.com/thronggrid/throng/grid/session"
	"github.com/thronggrid/throng/grid/turn"
	"github.com/thronggrid/throng/netio/internal/conns"
)

// refusable reports whether an overloaded node may refuse an operation. Running matches and
// leaving come first, and a read from memory costs little more than its refusal.
func refusable(op *grid.Op) bool {
	if op == nil {
		return false
	}
	switch op.Kind {
	case turn.KindPlay, session.KindEnd, session.KindUntrack, party.KindLeave, party.KindClose,
		matchmaker.KindRemove:
		return false
	}
	return op.Write || op.Serve != nil
}

// refusableHooked is like refusable, for a message of Nakama's socket that has a before-hook.
func refusableHooked(name string) bool {
	switch name {
	case "ping", "match_leave", "channel_leave", "status_unfollow", "party_leave", "party_close",
		"matchmaker_remove", "party_matchmaker_remove":
		return false
	}
	return !isData(name)
}

func seeksMatch(kind grid.Kind) bool {
	return kind == matchmaker.KindAdd || kind == matchmaker.KindAddParty || kind == match.KindList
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
	hasRoom := !seeksMatch(q.Kind) || l.AdmitPlayer()
	if hasRoom && k.Admit() {
		return true
	}
	l.Budget-- // an immediate error reply counts against the read budget
	l.Fail(&k.Client, q, budget.Refusal("CPU", l.Counts.Overloaded.Load()))
	return false
}

// isData reports whether a message of Nakama's socket is match or party data.
func isData(name string) bool { return name == "match_data_send" || name == "party_data_send" }
