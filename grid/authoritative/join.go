package authoritative

import (
	"cmp"
	"maps"
	"slices"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/pack"
)

// Join attempts are served one at a time, so that they cannot overfill a match. Handlers usually
// count players in Join and check the count in JoinAttempt. Join is called two commits after a
// session is accepted, and until then the count is too low. The next attempt therefore waits for
// that call to Join.

// joinQueue holds pending join attempts. They wait until the most recently accepted session has
// finished joining.
type joinQueue struct {
	waiting  []request
	arriving grid.SessionID // the session that was accepted but has not joined yet, or 0
	deadline int64          // when to stop waiting for the accepted session, in µs
}

var errFull = fault.New(fault.ResourceExhausted,
	"the match has reached the limit of %d sessions", PlayersMax)

// enqueue queues a join attempt. If the session has already joined or been accepted, the attempt is
// served at once instead. askJoined waits only for its own session.
func (l *loop) enqueue(r request) {
	_, joined := l.present[r.joiner]
	isAdmitted := joined || l.expected[r.joiner].accepted
	awaitsArriving := r.awaits && l.arriving == r.joiner
	switch {
	case awaitsArriving && len(l.waiting) < RequestsMax:
		l.waiting = slices.Insert(l.waiting, 0, r) // join answers it from the front
	case r.awaits || isAdmitted:
		l.serve(r)
	case len(l.waiting) >= RequestsMax:
		r.done(nil, errBusy)
	default:
		l.waiting = append(l.waiting, r)
	}
}

// serveJoins serves queued attempts until one is accepted.
func (l *loop) serveJoins() {
	for len(l.waiting) > 0 {
		switch {
		case !l.ready():
			l.retryJoins()
		case len(l.waiting) == 0: // ready has reported a join, which answered the last request
		case l.arriving == 0:
			r := l.waiting[0]
			l.waiting = slices.Delete(l.waiting, 0, 1)
			l.serve(r)
		case l.host.Clock.Micros() >= l.deadline:
			// The accepted session did not join in time, so its gateway may have died. Other queued
			// join attempts may come from that gateway. Discard all queued attempts with a
			// retryable error, so that only live gateways send theirs again.
			l.arriving = 0
			l.changed = true
			l.retryJoins()
		default:
			return
		}
	}
}

// retryJoins fails all queued join attempts with an error that makes their gateways retry.
func (l *loop) retryJoins() {
	for _, r := range l.waiting {
		r.done(nil, errElsewhere)
	}
	l.waiting = nil
}

// stopWaitingFor unblocks the join queue if the queue is waiting for the given session.
func (l *loop) stopWaitingFor(s grid.SessionID) {
	if l.arriving == s {
		l.arriving = 0
	}
}

// attempt asks the handler whether a session may join, unless the session is already accepted.
func (l *loop) attempt(who *Applicant) ([]byte, error) {
	if _, leaves := l.kicked[who.Session]; leaves {
		return nil, errElsewhere // the kick is still in progress; the gateway retries
	}
	l.forgetLate()
	_, joined := l.present[who.Session]
	accepted := l.expected[who.Session].isAccepted(who)
	if !joined && !accepted {
		// The player has reconnected, but the old session has not left the match yet. Make the
		// gateway retry.
		if l.isLeaving(who.User) {
			l.changed = true
			return nil, errElsewhere
		}
		if len(l.present)+len(l.expected) >= PlayersMax {
			return nil, errFull
		}
		if !l.hasSeatFor(who.User) {
			return nil, errNoSeat
		}
		mayGoElsewhere := l.reserved[who.User].stranger // a refusal frees the seat
		var reason string
		accepted, reason = l.decideWithoutAway(who)
		if l.endErr != nil {
			return nil, errRejected
		}
		if !accepted {
			return nil, refusal(reason, mayGoElsewhere)
		}
	}
	l.expect(*who, accepted)
	l.notePaced(who)
	reply := JoinReply{Key: string(l.key), Label: l.Label, Players: sorted(l.present),
		Shares: l.hub != nil, Paced: l.hub != nil && who.paced, Calls: l.rules.Answers}
	answer := appendJoinReply(nil, reply)
	// Throng's SDKs wait for a match's shared state, and so notice a failed join. Without shared
	// state, the gateway has to wait for them.
	isNewSDKSession := who.paced && !joined
	isFromPlay := l.lobby != ""
	if isNewSDKSession && isFromPlay && l.hub == nil {
		answer = pack.AppendBool(answer, true)
	}
	return answer, nil
}

// isAccepted reports whether the handler has accepted this applicant. An early acceptance counts
// only for the metadata that the handler has seen.
func (a arrival) isAccepted(who *Applicant) bool {
	if !a.accepted {
		return false
	}
	return !a.early || maps.Equal(a.Metadata, who.Metadata)
}

// refusal returns the error for a player that the handler has refused. If another match may accept
// the player, it has the reason with which the SDKs call Play again.
func refusal(text string, mayGoElsewhere bool) error {
	e := fault.New(fault.PermissionDenied, "%.1000s", cmp.Or(text, errRejected.Message))
	if mayGoElsewhere {
		e.Reason = errNoSeat.Reason
	}
	return e
}

// decide calls the handler's JoinAttempt. A newly accepted player may take the place of a session
// that was accepted earlier but has not joined yet. Such sessions therefore lose their acceptance,
// and go through JoinAttempt again if they do arrive.
func (l *loop) decide(who *Applicant) (accepted bool, reason string) {
	if l.endErr != nil {
		return false, ""
	}
	l.noteChange()
	accepted, reason, l.endErr = l.handler.JoinAttempt(l.tick, who)
	if !accepted {
		l.turnAway(who.User)
		delete(l.expected, who.Session) // it may have been accepted early, with other metadata
		l.stopWaitingFor(who.Session)
		return false, reason
	}
	for session, a := range l.expected {
		a.accepted = false
		l.expected[session] = a
	}
	return true, reason
}

func (l *loop) expect(who Applicant, accepted bool) {
	now := l.host.Clock.Micros()
	if accepted && !l.expected[who.Session].accepted {
		l.arriving = who.Session
		l.deadline = now + seatHeldMax.Microseconds()
	}
	if accepted {
		l.reserve(who.User)
	}
	l.expected[who.Session] = arrival{Applicant: who, accepted: accepted,
		until: now + arrivalMax.Microseconds()}
}

func (l *loop) forgetLate() {
	now := l.host.Clock.Micros()
	maps.DeleteFunc(l.expected, func(_ grid.SessionID, a arrival) bool { return a.until < now })
}

// join calls the handler's Join for accepted sessions that have appeared on the match's stream.
func (l *loop) join(came ...Player) {
	for _, p := range came {
		l.present[p.Session] = p
		l.release(p.User)
		delete(l.displaced, p.Session)
		delete(l.unwanted, p.User)
		l.syncViewer(p)
		if a, found := l.expected[p.Session]; found {
			l.applied[p.Session] = a.Applicant
		}
		l.founders = nil
		l.noteJoined(p)
		l.expired = slices.DeleteFunc(l.expired, func(x Player) bool { return x.User == p.User })
		delete(l.expected, p.Session)
		l.stopWaitingFor(p.Session)
	}
	if len(came) > 0 {
		l.deliver(callback{kind: joinCallback, players: came})
		l.last = 0 // forces a checkpoint
	}
	// Answer askJoined now, because a failed join may have ended the match.
	for len(l.waiting) > 0 && l.waiting[0].awaits && l.arriving == 0 {
		l.answer(l.waiting[0])
		l.waiting = slices.Delete(l.waiting, 0, 1)
	}
}

// joinIfAccepted calls JoinAttempt for a session that is already on the stream, and then either
// joins or kicks the session. It is needed when a session took too long to join or has returned
// after unseat, and when the match has resumed from a checkpoint that predates the join.
func (l *loop) joinIfAccepted(p Player) {
	if l.endErr != nil {
		return
	}
	if a, found := l.expected[p.Session]; found {
		l.applied[p.Session] = a.Applicant
	}
	who := l.applied[p.Session]
	who.Player = p
	delete(l.expected, p.Session)
	if !l.hasRoomFor(p.User) { // it was accepted before, so it needs no code
		l.kick(p)
	} else if accepted, _ := l.decide(&who); accepted {
		l.join(p)
	} else {
		l.kick(p)
	}
}
