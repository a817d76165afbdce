package authoritative

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/session"
)

// Kick implements Dispatcher.
func (l *loop) Kick(s grid.SessionID) {
	p, joined := l.present[s]
	switch {
	case s == 0 || l.kicked[s] != Player{}:
	case joined:
		l.kick(p)
		if !l.hasOtherSession(p) {
			l.turnAway(p.User)
		}
	case l.displaced[s] != Player{}:
		l.kick(l.displaced[s])
	default:
		l.freeHeldSeat(s)
	}
}

// Replace implements Dispatcher.
func (l *loop) Replace(s grid.SessionID) {
	l.kickWith(s, session.Ending{Cause: session.Superseded})
}

// FailJoin implements Dispatcher.
func (l *loop) FailJoin(s grid.SessionID, text string) {
	why := session.Ending{Cause: session.JoinFailed}
	why.Result = fmt.Sprintf("%.1000s", strings.ToValidUTF8(text, "?"))
	l.kickWith(s, why)
}

var errJoinFailed = session.JoinFailed.Err()

// joinFailure returns the error of a session that FailJoin is removing, or else nil.
func (l *loop) joinFailure(s grid.SessionID) error {
	why := l.reasons[s]
	if why.Cause != session.JoinFailed {
		return nil
	}
	return &fault.Error{Code: errJoinFailed.Code, Reason: errJoinFailed.Reason,
		Message: cmp.Or(why.Result, errJoinFailed.Message)}
}

// kickWith is Kick with a reason. A session that has been kicked already keeps its reason.
func (l *loop) kickWith(s grid.SessionID, why session.Ending) {
	_, wasKicked := l.kicked[s]
	l.Kick(s)
	if _, isKicked := l.kicked[s]; wasKicked || !isKicked {
		return
	}
	if l.reasons == nil {
		l.reasons = make(map[grid.SessionID]session.Ending)
	}
	l.reasons[s] = why
}

func (l *loop) hasOtherSession(p Player) bool {
	for _, other := range l.present {
		if other.User == p.User && other.Session != p.Session {
			return true
		}
	}
	return false
}

func (l *loop) kick(p Player) {
	l.kicked[p.Session] = p
	l.unsaved = true
	l.resendKicks()
	l.syncViewer(p)
}

// resendKicks makes the next updates remove all of the kicked sessions.
func (l *loop) resendKicks() {
	l.kicks = len(l.kicked) > 0
	l.sentReasons = nil
}

// nextKicks returns the players that the next update removes. An update has one reason for all of
// them, so l.kicks stays set until each reason has had its turn.
func (l *loop) nextKicks() (leave []Player, why session.Ending) {
	l.kicks = false
	for _, p := range sorted(l.kicked) {
		reason := l.reasons[p.Session]
		switch {
		case slices.Contains(l.sentReasons, reason):
		case len(leave) == 0 || reason == why:
			leave = append(leave, p)
			why = reason
		default:
			l.kicks = true
		}
	}
	if l.kicks {
		l.sentReasons = append(l.sentReasons, why)
	} else {
		l.sentReasons = nil
	}
	return leave, why
}
