package session

import (
	"time"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/call"
	"github.com/thronggrid/throng/grid/event"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/pack"
	"github.com/thronggrid/throng/grid/presence"
)

var (
	errDead = fault.Define(fault.Aborted, "session.gateway_dead",
		"the cluster has declared this connection's server dead: reconnect")
	errUserFull = fault.Define(fault.ResourceExhausted, "session.too_many",
		"the user has too many connections: close one of them, or end its session with "+
			"session.end")
	errSlotFull = &fault.Error{Code: fault.ResourceExhausted, Retry: time.Minute,
		Message: "too many sessions share this user's slot: connect again in a minute"}
	errUnknown = fault.Define(fault.NotFound, "session.not_found",
		"the resume token is invalid or has expired: open a new session")
)

func (s *Sessions) open(t *grid.Turn, body, out []byte) ([]byte, error) {
	r := new(OpenRequest)
	if err := r.decode(body); err != nil {
		return out, err
	}
	if t.Fences.Dead(r.Origin) {
		return out, errDead
	}
	if t.Users == nil { // replicas without account support ignore single-login mode, so do the same
		r.Single = false
	}
	if t.FeatureLevel < onlyLevel {
		r.Only = 0
	}
	if t.FeatureLevel < grid.GrantLevel {
		r.Grant = grid.Grant{}
	}
	var called calledAs
	if r.Known != ByNothing && t.Users != nil {
		user, names, err := t.Users.Enter(r.User, r.Known == ByIdentity)
		if err != nil || user != r.User {
			return appendOpened(out, 0, user, called), err
		}
		if r.lostIdentity(t) {
			return appendOpened(out, 0, grid.ID{}, called), nil
		}
		called = newCalledAs(t.Users, user, names)
	}
	if r.endsLogins() {
		t.AccountChanged(r.User) // also in a retry, which must not be answered sooner
	}
	own, oldest, count := s.survey(r)
	if own.id != 0 {
		return appendOpened(out, own.id, r.User, called), nil
	}
	spends := r.Spend != grid.ID{}
	var lost entry
	if spends {
		var err error
		if lost, err = s.checkToken(&r.User, &r.Spend, r.SpendUntil, t.Stamp); err != nil {
			return out, err
		}
		if err = s.spent.room(&r.User, t.Stamp); err != nil && lost.id == 0 {
			return out, err
		}
	}
	if err := r.checkLogin(t, count, lost.id); err != nil {
		return out, err
	}
	full := count >= SessionsPerUserMax && !r.Server || count >= SessionsOfServersMax
	switch {
	case r.EndsOthers() && count > 0:
		s.EndAll(t, r.User, grid.LoggedInElsewhere)
	case lost.id != 0:
		s.end(t, lost, Replaced, Superseded)
	case full && oldest.id == 0:
		return out, errUserFull
	case full:
		s.end(t, oldest, MadeRoom, Expired)
	case s.rows.Len() >= SessionsPerSlotMax:
		return out, errSlotFull
	}
	if count > 0 && !r.Server && t.FeatureLevel >= 3 {
		s.releaseAt(t, r.User, t.Fences, t.Stamp)
	}
	if r.endsLogins() {
		t.Users.EndLogins(r.User, t.Stamp)
	}
	id := grid.SessionIDOf(t.Stamp, t.Slot)
	if spends {
		s.spent.use(token{r.User, r.SpendUntil, r.Spend, id}, t.Stamp)
		s.spent.confirm(&r.User, IssuedIn(&r.Spend))
	}
	s.add(t, r, id)
	seen(t, r.User)
	t.Events().Add(sessionStarted, event.ID(r.User), id.InEvent(), event.Bool(r.Server))
	return appendOpened(out, id, r.User, called), nil
}

// seen records the day on the user's account. A session does so when it opens, loses its connection
// and ends, because it may last for weeks.
func seen(t *grid.Turn, user grid.ID) {
	if t.Users != nil {
		t.Users.Seen(t, user)
	}
}

// add stores a new session, and puts it on its user's status stream if the request asks for that.
func (s *Sessions) add(t *grid.Turn, r *OpenRequest, id grid.SessionID) {
	e := entry{user: r.User, id: id, secret: r.Secret, origin: r.Origin, conn: r.Conn, only: r.Only}
	if r.Status == NoStatus {
		s.put(e)
		return
	}
	key := grid.StatusKey(make([]byte, 0, 1+len(r.User)), r.User)
	e.streams = e.streams.with(make([]byte, 0, 2+len(r.User)), key)
	s.put(e)
	s.enter(t, e, presence.EnterRequest{Key: key, HasStatus: true, Hidden: r.Status != Shown,
		Mode: presence.Opening})
}

// appendOpened appends the reply to a request to open a session.
func appendOpened(out []byte, id grid.SessionID, user grid.ID, n calledAs) []byte {
	if n == (calledAs{}) && id != 0 {
		return grid.AppendSession(pack.AppendArray(out, 1), id)
	}
	return appendOpenedAs(out, opened{id, user, n})
}

// checkToken returns an error if a refresh token has expired or been consumed. The token can be
// reused if it opened a session that the client never confirmed. In that case checkToken returns
// that session, so that a new session can replace it.
func (s *Sessions) checkToken(
	user, id *grid.ID, until, stamp int64,
) (lost entry, err error) {
	if until <= stamp {
		return lost, errExpired
	}
	t, used := s.spent.find(user, func(x token) bool { return x.id == *id })
	if !used {
		return lost, nil
	}
	lost, again := s.find(user, t.opened)
	if !again {
		return lost, errSpent
	}
	return lost, nil
}

// survey scans a user's sessions and returns three results: the session already opened from r's
// connection (own), the disconnected session that will expire first (oldest), and the number of
// sessions (count).
func (s *Sessions) survey(r *OpenRequest) (own, oldest entry, count int) {
	s.each(&r.User, 0, func(e entry) bool {
		count++
		if e.isOf(r.Origin, r.Conn) {
			own = e
			return false
		}
		if e.ends != 0 && (oldest.id == 0 || e.ends < oldest.ends) {
			oldest = e
		}
		return true
	})
	return own, oldest, count
}

func (s *Sessions) resume(t *grid.Turn, body, out []byte) ([]byte, error) {
	r, err := decodeResumeRequest(new(pack.NewCursor(body)))
	if err != nil {
		return out, err
	}
	if t.Fences.Dead(r.Origin) {
		return out, errDead
	}
	e, ok := s.find(&r.User, r.Session)
	// This lookup also fails if the client's login identity is linked to an account with a
	// different user id.
	if !ok {
		return out, errUnknown
	}
	var called calledAs
	if t.Users != nil {
		if _, called.Names, err = t.Users.Enter(r.User, false); err != nil {
			return out, err
		}
		if r.isRevoked(t) { // the gateway then tries to open a session with the credential
			return out, errUnknown
		}
		called = newCalledAs(t.Users, r.User, called.Names)
	}
	switch {
	case e.isOf(r.Origin, r.Conn) && e.secret == r.Next:
		// The gateway is retrying a resume that already succeeded, so change nothing. If the
		// connection has closed since, the session stays detached.
	case r.Move != 0 && t.FeatureLevel >= moveLevel:
		if err := s.move(t, e, &r); err != nil {
			return out, err
		}
	case e.secret == r.Secret, e.hasPrior && e.prior == r.Secret:
		if r.Refresh != (grid.ID{}) {
			if _, err := s.checkToken(&r.User, &r.Refresh, r.RefreshUntil, t.Stamp); err != nil {
				return out, err
			}
			s.spent.confirm(&r.User, IssuedIn(&r.Refresh))
		}
		s.bind(t, e, &r)
	default:
		return out, errUnknown
	}
	return appendResumed(out, resumed{e.streams, called}), nil
}

// bind binds a session to another connection.
func (s *Sessions) bind(t *grid.Turn, e entry, r *ResumeRequest) {
	s.spent.confirm(&e.user, e.id)
	now := e
	now.secret, now.prior, now.hasPrior = r.Next, r.Secret, true
	now.origin, now.conn, now.ends = r.Origin, r.Conn, 0
	now.rejoins = r.Rejoins && t.FeatureLevel >= rejoinsLevel
	s.put(now)
	if e.ends == 0 && !e.isOf(r.Origin, r.Conn) {
		pushEnded(t, e, Replaced)
		// The client has missed match data, although its old connection still looks alive.
		e.ends = never
		s.tellSeats(t, e)
	}
	if t.Tickets != nil {
		t.Tickets.Resumed(t, e.user, now.address())
	}
	if e.origin == r.Origin {
		s.tellSeats(t, now)
		return
	}
	for key := range now.streams.all {
		s.enter(t, now, presence.EnterRequest{Key: key})
	}
}

func (s *Sessions) confirm(_ *grid.Turn, r ConfirmRequest) error {
	e, err := s.bound(&r)
	if err != nil {
		return err
	}
	s.spent.confirm(&e.user, e.id)
	if e.hasPrior {
		e.hasPrior = false
		s.put(e)
	}
	return nil
}

// onConnection returns the user's session on a connection. Its id is 0 if there is none.
func (s *Sessions) onConnection(user *grid.ID, origin grid.Origin, conn uint64) (found entry) {
	s.each(user, 0, func(e entry) bool {
		if e.isBound(origin, conn) {
			found = e
		}
		return found.id == 0
	})
	return found
}

func (s *Sessions) detachOne(t *grid.Turn, r DetachRequest) (call.BoolReply, error) {
	found := s.onConnection(&r.User, r.Origin, r.Conn)
	switch {
	case found.id == 0:
	case !found.resumable() && t.FeatureLevel >= grid.StatusLevel:
		cause := Closed
		if r.Stops {
			cause = Expired
		}
		s.end(t, found, Ended, cause)
	default:
		s.detach(t, found, r.Grace)
	}
	return call.BoolReply{Yes: found.id != 0}, nil
}

// Tick ends sessions whose grace period is over, in deadline order. It also drops expired refresh
// tokens and expired rights to rejoin a match or party.
//
// It does up to TickMax units of work. Each ended session, each of its streams and each dropped
// token costs one unit. The first expired session is always ended, whatever its cost.
func (s *Sessions) Tick(t *grid.Turn) {
	expired := func(l link) bool { return l.until <= t.Stamp }
	s.lostSeats, s.endings = s.lostSeats.without(expired), s.endings.without(expired)
	s.unfollows = s.unfollows.without(func(u keptUnfollow) bool { return u.until() <= t.Stamp })
	budget := TickMax
	for {
		d, ok := s.waiting.Min()
		if !ok || d.at > t.Stamp {
			break
		}
		e, _ := s.find(&d.user, d.id)
		cost := 1 + e.streams.count()
		if cost > budget && budget < TickMax {
			return
		}
		budget = max(0, budget-cost)
		s.end(t, e, Ended, Expired)
	}
	s.spent.expire(t.Stamp, budget)
}
