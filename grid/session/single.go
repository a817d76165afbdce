package session

import (
	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/fault"
)

// In single-login mode, a new login ends all earlier sessions and logins. An automatic reconnect
// does not count as a login, so a device that was offline cannot displace the one that the player
// has switched to.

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
