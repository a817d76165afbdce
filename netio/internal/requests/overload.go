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

// A priority determines when a loop refuses a request for lack of CPU time.
type priority uint8

const (
	essential priority = iota // never refused
	ordinary                  // refused while the loop is overloaded
	newMatch                  // also refused while running matches take all of the loop's time
)

// priorityOf returns an operation's priority. Running matches and leaving come first, and a read
// from memory costs little more than its refusal.
func priorityOf(op *grid.Op) priority {
	if op == nil {
		return essential
	}
	switch op.Kind {
	case turn.KindPlay, session.KindEnd, session.KindUntrack, party.KindLeave, party.KindClose,
		matchmaker.KindRemove:
		return essential
	case matchmaker.KindAdd, matchmaker.KindAddParty, match.KindList:
		return newMatch
	}
	if op.Write || op.Serve != nil {
		return ordinary
	}
	return essential
}

// priorityOfHooked is like priorityOf, for a message of Nakama's socket that has a before-hook.
func priorityOfHooked(name string) priority {
	switch name {
	case "ping", "match_leave", "channel_leave", "status_unfollow", "party_leave", "party_close",
		"matchmaker_remove", "party_matchmaker_remove":
		return essential
	case "matchmaker_add", "party_matchmaker_add":
		return newMatch
	}
	if isData(name) {
		return essential
	}
	return ordinary
}

// hasCapacity reports whether the loop has CPU time for a player's request, and otherwise sends the
// error.
func (l *Loop) hasCapacity(k *Conn, q *telemetry.Request, p priority) bool {
	if p == essential || k.Is(conns.IsServer) {
		return true
	}
	if t := k.Translator(); t != nil && !t.Begins(q.ID) {
		return true
	}
	hasRoom := p != newMatch || l.AdmitPlayer()
	if hasRoom && k.Admit() {
		return true
	}
	l.Budget-- // an immediate error reply counts against the read budget
	l.Fail(&k.Client, q, budget.Refusal("CPU", l.Counts.Overloaded.Load()))
	return false
}

// isData reports whether a message of Nakama's socket is match or party data.
func isData(name string) bool { return name == "match_data_send" || name == "party_data_send" }
