package session

import (
	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/fault"
)

// In single-login mode, a new login ends all earlier sessions and logins. An automatic reconnect
// does not count as a login, so a device that was offline cannot displace the one that the player
// has switched to.

// Only is a set of things of which a player may have one at a time. A session keeps the set that it
// was opened with.
type Only uint8

// The members of an Only.
const (
	OnlySession Only = 1 << iota // the session ends the user's others, but revokes no tokens
	OnlyMatch                    // joining a match leaves the previous one
	OnlyParty                    // joining a party leaves the previous one
	onlyAll     = OnlySession | OnlyMatch | OnlyParty
)

// onlyLevel is the feature level from which OpenRequest.Only applies.
const onlyLevel = 4

// With returns o with the member added if on is true.
func (o Only) With(member Only, on bool) Only {
	if on {
		return o | member
	}
	return o
}

var errJoinedAnother = fault.New(fault.FailedPrecondition,
	"the session has joined another one, and the server allows one at a time")

// leaveOthers takes a session off the matches or parties that a join of the stream replaces, and
// returns the changed session.
func (s *Sessions) leaveOthers(t *grid.Turn, e entry, key []byte) entry {
	kind := grid.StreamKind(key[0])
	if (kind != grid.StreamMatch || e.only&OnlyMatch == 0) &&
		(kind != grid.StreamParty || e.only&OnlyParty == 0) {
		return e
	}
	for other := range e.streams.all {
		if other[0] == key[0] {
			s.removeStream(t, e, other)
			pushMoved(t, e, other, false)
			pushRefused(t, e, other, errJoinedAnother)
			e, _ = s.find(&e.user, e.id)
		}
	}
	return e
}

// EndsOthers reports whether the new session replaces the user's other sessions.
func (r *OpenRequest) EndsOthers() bool { return r.Single || r.Only&OnlySession != 0 }

var errElsewhere = fault.Define(fault.FailedPrecondition, "session.elsewhere",
	"the player has logged in elsewhere, or was logged out: log in again to continue here").
	Formerly("the player has logged in elsewhere since, or was logged out: log in again if the " +
		"player is to go on here")

// checkLogin rejects a client whose login was revoked.
//
// The others argument counts the user's existing sessions. If only one login is allowed, any such
// session means that a reconnecting client has been replaced by a newer login.
//
// Set lost if the client is retrying: its refresh token already opened one of those sessions, but
// the client never confirmed it. The token is then not checked for revocation again.
func (r *OpenRequest) checkLogin(t *grid.Turn, others int, lost bool) error {
	switch {
	case r.Only&OnlySession != 0 && r.Left != 0 && others > 0:
		return errElsewhere
	case t.Users == nil || !r.isOver(t, others, lost):
		return nil
	case r.Single && r.Left != 0:
		return errElsewhere
	}
	return errRevoked
}

// isOver reports whether the client's token or previous session belongs to a revoked login.
func (r *OpenRequest) isOver(t *grid.Turn, others int, lost bool) bool {
	since := t.Users.Since(r.User)
	switch {
	case r.Known == ByLogin:
		return !t.Users.Good(r.User, r.Login.ID, r.Login.Version)
	case r.Single && r.Left != 0 && (others > 0 || r.Left.Opened() < since):
		return true
	case r.Spend != grid.ID{} && !lost:
		return issuedIn(&r.Spend).Opened() < since
	}
	return false
}

// endsLogins reports whether the request is a new login that revokes the user's other logins.
func (r *OpenRequest) endsLogins() bool {
	return r.Single && r.Left == 0 && r.Known != ByLogin
}
