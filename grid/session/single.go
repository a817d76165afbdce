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
	"the player has logged in elsewhere, or was logged out: log in again to continue here")

// endsLogins reports whether the request is a new login that revokes the user's other logins. A
// session token continues its login, and would otherwise revoke itself.
func (r *OpenRequest) endsLogins() bool {
	sessionToken := r.Known == ByLogin || r.Grant.Opened != 0 && r.Spend == grid.ID{}
	return r.Single && r.Left == 0 && !sessionToken
}
