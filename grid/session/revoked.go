package session

import "github.com/thronggrid/throng/grid"

// checkLogin rejects a client whose login was revoked.
//
// The others argument counts the user's existing sessions. If only one login is allowed, any such
// session means that a reconnecting client has been replaced by a newer login.
//
// If the client is retrying, lost is the session that its refresh token has already opened, and
// that it never confirmed. Otherwise lost is 0.
func (r *OpenRequest) checkLogin(t *grid.Turn, others int, lost grid.SessionID) error {
	switch {
	case r.Only&OnlySession != 0 && r.Left != 0 && others > 0:
		return errElsewhere
	case t.Users == nil || !r.isRevoked(t, others, lost):
		return nil
	case r.Single && r.Left != 0:
		return errElsewhere
	}
	return grid.ErrRevoked
}

// isRevoked reports whether the client's token or previous session belongs to a revoked login.
func (r *OpenRequest) isRevoked(t *grid.Turn, others int, lost grid.SessionID) bool {
	g := r.Grant
	switch {
	case r.Known == ByLogin:
		g = grid.Grant{Login: r.Login.ID, Version: r.Login.Version}
	case r.Single && r.Left != 0 && (others > 0 || !survives(t, r.User, r.Left)):
		return true
	case lost != 0 && t.FeatureLevel < grid.GrantLevel:
		return false
	case lost != 0: // in single-login mode, the first attempt has revoked the token
		g.Opened = lost.Opened()
	case r.Spend != grid.ID{}:
		g.Opened = IssuedIn(&r.Spend).Opened()
	case g.Opened == 0 && g.Version == 0: // not a token
		return false
	}
	return !t.Users.Accepts(r.User, g)
}

// lostIdentity reports whether the client's login identity has left the account. The identity's
// slot, which named the account, learns of that later.
func (r *OpenRequest) lostIdentity(t *grid.Turn) bool {
	g := r.Grant
	if r.Known == ByIdentity && t.FeatureLevel >= grid.GrantLevel {
		g.Identity = r.User
	}
	return g.Identity != grid.ID{} && !t.Users.Accepts(r.User, g)
}

// isRevoked reports whether the resume token, or the credential beside it, has been revoked.
func (r *ResumeRequest) isRevoked(t *grid.Turn) bool {
	return t.FeatureLevel >= grid.GrantLevel && (!survives(t, r.User, r.Session) ||
		r.Grant != grid.Grant{} && !t.Users.Accepts(r.User, r.Grant))
}

// survives reports whether a session was opened after the user's logins were last revoked.
func survives(t *grid.Turn, user grid.ID, id grid.SessionID) bool {
	return t.Users.Accepts(user, grid.Grant{Opened: id.Opened()})
}
