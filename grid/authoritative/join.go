package authoritative

import (
	"cmp"
	"maps"
	"slices"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/authoritative/roster"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/pack"
	"github.com/thronggrid/throng/grid/session"
)

// joins serves the attempts to join a match, one at a time, so that they cannot overfill it.
// Handlers usually count players in Join and check the count in JoinAttempt. Join is called two
// commits after a session is accepted, and until then the count is too low. The next attempt
// therefore waits for that call to Join.
type joins struct {
	l        *loop
	waiting  []request
	arriving grid.SessionID // the session that was accepted but has not joined yet, or 0
	deadline int64          // when to stop waiting for the accepted session, in µs

	applicant *Applicant // on whom the handler is deciding, or nil
}

var (
	errFull = fault.New(fault.ResourceExhausted,
		"the match has reached the limit of %d sessions", PlayersMax)
	errNoSeat = fault.Define(fault.PermissionDenied, "match.no_seat",
		"the match has no seat for this player: it is full or locked, or needs its code")
	errJoinFailed = session.JoinFailed.Err()
)

// member returns the applicant as the roster records it.
func (a *Applicant) member(role roster.Role, state roster.State) roster.Member {
	return roster.Member{Session: a.Session, User: a.User, Name: a.Username, Role: role,
		State: state, Peer: a.Peer, Metadata: a.Metadata, Party: a.party,
		Paced: a.paced, Movable: a.movable}
}

func applicantOf(m *roster.Member) *Applicant {
	return &Applicant{Player: playerOfMember(m), Peer: m.Peer, Metadata: m.Metadata,
		party: m.Party, paced: m.Paced, movable: m.Movable}
}

// enqueue queues a join attempt. If the session has already joined or been accepted, the attempt is
// served at once instead. askJoined waits only for its own session.
func (j *joins) enqueue(r request) {
	m := j.l.roster.Member(r.joiner)
	isAdmitted := m != nil && m.Role == roster.Player && m.State >= roster.Accepted
	awaitsArriving := r.awaits && j.arriving == r.joiner
	switch {
	case awaitsArriving && len(j.waiting) < RequestsMax:
		j.waiting = slices.Insert(j.waiting, 0, r) // join answers it from the front
	case r.awaits || isAdmitted:
		j.l.serve(r)
	case len(j.waiting) >= RequestsMax:
		r.done(nil, errBusy)
	default:
		j.waiting = append(j.waiting, r)
	}
}

func (j *joins) canContinue() bool { return len(j.waiting) > 0 && j.arriving == 0 }

// serveWaiting serves queued attempts until one is accepted.
func (j *joins) serveWaiting() {
	for len(j.waiting) > 0 {
		switch {
		case !j.l.ready():
			j.retry()
		case len(j.waiting) == 0: // ready has reported a join, which answered the last request
		case j.arriving == 0:
			j.l.serve(j.takeFirst())
		case j.l.host.Clock.Micros() >= j.deadline:
			// The accepted session did not join in time, so its gateway may have died. Other queued
			// join attempts may come from that gateway. Discard all queued attempts with a
			// retryable error, so that only live gateways send theirs again.
			j.arriving = 0
			j.l.attendance.isStale = true
			j.retry()
		default:
			return
		}
	}
}

func (j *joins) takeFirst() request {
	r := j.waiting[0]
	j.waiting = slices.Delete(j.waiting, 0, 1)
	return r
}

// retry fails all queued join attempts with an error that makes their gateways retry.
func (j *joins) retry() {
	for _, r := range j.waiting {
		r.done(nil, errElsewhere)
	}
	j.waiting = nil
}

func (j *joins) waitFor(s grid.SessionID) {
	j.arriving = s
	j.deadline = j.l.host.Clock.Micros() + seatHeldMax.Microseconds()
}

// stopWaitingFor unblocks the join queue if the queue is waiting for the given session.
func (j *joins) stopWaitingFor(s grid.SessionID) {
	if j.arriving == s {
		j.arriving = 0
	}
}

// attempt asks the handler whether a session may join, unless the session is already accepted.
func (j *joins) attempt(who *Applicant) ([]byte, error) {
	l := j.l
	l.attendance.expire(l.clock.now())
	m := l.roster.Member(who.Session)
	if m != nil && m.Kicked {
		return nil, errElsewhere // the kick is still in progress; the gateway retries
	}
	hasJoined := m != nil && m.IsSeated()
	if !hasJoined && !isAccepted(m, who) {
		if err := j.consider(who); err != nil {
			return nil, err
		}
		j.waitFor(who.Session)
	}
	l.roster.Expect(who.member(roster.Player, roster.Accepted), l.clock.running)
	l.inbox.setSpectator(who.Session, false)
	// A paced session that joins again has lost its copy, as in a reload.
	if who.paced || !hasJoined {
		l.sharing.syncViewer(who.Session)
	}
	reply := j.reply(who)
	reply.Calls = l.rules.Answers
	answer := appendJoinReply(nil, reply)
	// Throng's SDKs wait for a match's shared state, and so notice a failed join. Without shared
	// state, the gateway has to wait for them.
	isNewSDKSession := who.paced && !hasJoined
	isFromPlay := l.record.lobby != ""
	if isNewSDKSession && isFromPlay && !l.sharing.isOn() {
		answer = pack.AppendBool(answer, true)
	}
	return answer, nil
}

// reply returns the JoinReply for a player or a spectator.
func (j *joins) reply(who *Applicant) JoinReply {
	l := j.l
	shares := l.sharing.isOn()
	return JoinReply{Key: string(l.key), Label: l.record.Label,
		Players: playersOf(l.roster.Members((*roster.Member).IsSeated)),
		Shares:  shares, Paced: shares && who.paced}
}

// isAccepted reports whether the handler has accepted an applicant. An early acceptance counts only
// for the metadata that the handler has seen.
func isAccepted(m *roster.Member, who *Applicant) bool {
	if m == nil || m.Role != roster.Player || m.State != roster.Accepted {
		return false
	}
	return !m.Early || maps.Equal(m.Metadata, who.Metadata)
}

// consider returns an error unless there is a seat for a new session, and the handler accepts it.
func (j *joins) consider(who *Applicant) error {
	l := j.l
	// The player has reconnected, but the old session has not left the match yet.
	if l.attendance.isLeaving(who.User) {
		l.attendance.isStale = true
		return errElsewhere
	}
	if l.roster.Players()+l.roster.Arriving() >= PlayersMax {
		return errFull
	}
	if !l.offer.hasSeatFor(who.User) {
		return errNoSeat
	}
	mayGoElsewhere := l.roster.IsStranger(who.User) // a refusal frees the seat
	accepted, reason := j.decideWithoutAway(who)
	switch {
	case l.endErr != nil:
		return errRejected
	case !accepted:
		return refusal(reason, mayGoElsewhere)
	}
	return nil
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
func (j *joins) decide(who *Applicant) (accepted bool, reason string) {
	l := j.l
	if l.endErr != nil {
		return false, ""
	}
	l.noteChange()
	j.applicant = who
	leave := l.steps.refusePayments(errPaysInAccept)
	accepted, reason, l.endErr = l.handler.JoinAttempt(l.tick, who)
	leave()
	j.applicant = nil
	if !accepted {
		l.roster.TurnAway(who.User)
		l.roster.Withdraw(who.Session) // it may have been accepted early, with other metadata
		j.stopWaitingFor(who.Session)
		return false, reason
	}
	l.roster.RevokeAcceptances()
	return true, reason
}

// decideWithoutAway is like decide, but does not let away sessions keep the applicant out.
func (j *joins) decideWithoutAway(who *Applicant) (accepted bool, reason string) {
	attendance := &j.l.attendance
	for _, m := range attendance.awayPlayers() {
		if m.User == who.User {
			attendance.unseat(m, true)
		}
	}
	accepted, reason = j.decide(who)
	if accepted || attendance.handlesAway() {
		return accepted, reason
	}
	held := j.l.clock.now() - grid.PlaceHeld.Microseconds()
	if all := attendance.awayPlayers(); len(all) > 0 && all[0].AwaySince <= held {
		attendance.unseat(all[0], false)
		return j.decide(who)
	}
	return false, reason
}

// partyOf returns the party of a session that the handler is deciding on, or has accepted.
func (j *joins) partyOf(s grid.SessionID) grid.ID {
	if j.applicant != nil && j.applicant.Session == s {
		return j.applicant.party
	}
	if m := j.l.roster.Member(s); m != nil {
		return m.Party
	}
	return grid.ID{}
}

// welcome handles the sessions that have appeared on the stream.
func (j *joins) welcome(newcomers []*roster.Member, stream map[grid.SessionID]roster.Listing) {
	var accepted, undecided []*roster.Member
	for _, m := range newcomers {
		switch {
		case m.Role == roster.Spectator:
			j.welcomeSpectator(m)
		case m.State == roster.Accepted:
			accepted = append(accepted, m)
		case !stream[m.Session].Away:
			undecided = append(undecided, m)
		}
	}
	j.join(accepted...)
	for _, m := range undecided {
		j.joinIfAccepted(m)
	}
}

// join calls the handler's Join for accepted sessions.
func (j *joins) join(came ...*roster.Member) {
	l := j.l
	for _, m := range came {
		l.roster.Join(m.Session)
		l.sharing.syncViewer(m.Session)
		l.offer.founders = nil
		l.reseater.noteJoined(applicantOf(m))
		j.stopWaitingFor(m.Session)
	}
	if len(came) > 0 {
		wasEmpty := l.vacancy.isEmpty
		l.deliver(callback{kind: joinCallback, players: playersOf(came)})
		if wasEmpty {
			l.vacancy.endWaitForFriend()
		}
		l.keeper.hurry()
	}
	// Answer askJoined now, because a failed join may have ended the match.
	for j.canContinue() && j.waiting[0].awaits {
		l.output.answer(j.takeFirst())
	}
}

// joinIfAccepted calls JoinAttempt for a session that is already on the stream, and then either
// joins or kicks the session. It is needed when a session took too long to join or has returned
// after unseat, and when the match has resumed from a checkpoint that predates the join.
func (j *joins) joinIfAccepted(m *roster.Member) {
	l := j.l
	if l.endErr != nil || l.roster.Member(m.Session).Kicked { // an earlier join may have kicked it
		return
	}
	accepted := false
	if l.offer.hasRoomFor(m.User) { // it was accepted before, so it needs no code
		accepted, _ = j.decide(applicantOf(m))
	}
	if accepted {
		j.join(m)
	} else {
		l.attendance.kick(m.Session, session.Ending{})
	}
}

// failure returns the error of a session that FailJoin is removing, or else nil.
func (j *joins) failure(s grid.SessionID) error {
	m := j.l.roster.Member(s)
	if m == nil || m.Reason.Cause != session.JoinFailed {
		return nil
	}
	return &fault.Error{Code: errJoinFailed.Code, Reason: errJoinFailed.Reason,
		Message: cmp.Or(m.Reason.Result, errJoinFailed.Message)}
}
