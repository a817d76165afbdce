package authoritative

import (
	"cmp"
	"context"
	"maps"
	"slices"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/call"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/presence"
)

// players are those of a loop. It compares them with the stream whenever that may have changed,
// and so needs no event of who came and went, which would be lost with a leader.
type players struct {
	present  map[grid.SessionID]Player  // as the handler was told
	expected map[grid.SessionID]arrival // whom it has accepted, and who are not there yet
	changed  bool                       // the stream may have
}

type arrival struct {
	Player
	until int64
}

// sorted returns players in the order of their sessions.
func sorted(all map[grid.SessionID]Player) []Player {
	return slices.SortedFunc(maps.Values(all),
		func(a, b Player) int { return cmp.Compare(a.Session, b.Session) })
}

// onStream returns who is on the match's stream.
func (l *loop) onStream() (map[grid.SessionID]Player, error) {
	ctx, cancel := context.WithTimeout(l.host.ctx, handOverMax)
	defer cancel()
	all := make(map[grid.SessionID]Player)
	for r := (presence.ListRequest{Key: l.key}); ; {
		page, err := call.Do(ctx, l.host.slots(), grid.Caller{Server: true, Script: true},
			presence.List, &r)
		for _, m := range page.Members {
			all[m.Session] = Player{m.Session, m.User, m.Username}
		}
		if r.After = page.Next; err != nil || r.After == 0 {
			return all, err
		}
	}
}

// follow tells the handler who has left, and who has come.
func (l *loop) follow() {
	now, err := l.onStream()
	if l.changed = err != nil; l.changed {
		return
	}
	left, came := maps.Clone(l.present), maps.Clone(now)
	for session := range now {
		delete(left, session)
		delete(l.expected, session)
	}
	for session := range l.present {
		delete(came, session)
	}
	l.forgetLate()
	if l.present, l.Size = now, len(now); len(left) > 0 && l.over == nil {
		l.over = l.handler.Leave(l.tick, sorted(left))
	}
	if len(came) > 0 && l.over == nil {
		l.over = l.handler.Join(l.tick, sorted(came))
	}
}

func (l *loop) forgetLate() {
	now := l.host.Clock.Micros()
	maps.DeleteFunc(l.expected, func(_ grid.SessionID, a arrival) bool { return a.until < now })
}

var errFull = fault.New(fault.ResourceExhausted,
	"%d sessions are in the match, the most there may be", PlayersMax)

// attempt asks the handler whether a session may join, unless it has said so.
func (l *loop) attempt(who *Applicant) ([]byte, error) {
	l.forgetLate()
	_, plays := l.present[who.Session]
	if _, comes := l.expected[who.Session]; !plays && !comes {
		if len(l.present)+len(l.expected) >= PlayersMax {
			return nil, errFull
		}
		accepted, reason, err := l.handler.JoinAttempt(l.tick, who)
		switch l.over = err; {
		case err != nil || !accepted && reason == "":
			return nil, errRejected
		case !accepted:
			return nil, fault.New(fault.PermissionDenied, "%.1000s", reason)
		case l.expected == nil:
			l.expected = make(map[grid.SessionID]arrival)
		}
		l.expected[who.Session] = arrival{who.Player,
			l.host.Clock.Micros() + arrivalMax.Microseconds()}
	}
	return appendJoinReply(nil, JoinReply{string(l.key), l.Label, sorted(l.present)}), nil
}

// Kick implements Dispatcher.
func (l *loop) Kick(session grid.SessionID) {
	if p, plays := l.present[session]; plays && !slices.Contains(l.kicked, p) {
		l.kicked = append(l.kicked, p)
	}
}
