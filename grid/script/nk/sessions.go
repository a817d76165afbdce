package nk

import (
	"cmp"
	"context"
	"encoding/binary"
	"slices"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/account"
	"github.com/thronggrid/throng/grid/nakama/alias"
	"github.com/thronggrid/throng/grid/session"
)

// Logins issues and revokes the players' HTTP session tokens. It is safe for concurrent use.
type Logins interface {
	// Token issues a session token for an account, with name as the username. It also returns the
	// token's expiry in Unix seconds. The until argument is the requested expiry, or zero for the
	// default lifetime.
	Token(a *account.Account, name string, vars map[string]string, until int64) (
		token string, expires int64, err error)
	// Logout revokes the given tokens, or all of the user's tokens if both are empty.
	Logout(ctx context.Context, user grid.ID, session, refresh string) error
}

// nk.authenticate_token_generate(userId: string, username?: string, expires?: number,
// vars?: Strings): TokenGenerateResult - Issues a session token.
// Differs: the account must exist; its username is used if none is given
func tokenGenerate(c Call) {
	const failure = "error generating a token"
	user, name := c.id(1, "user ID"), c.OptString(2, "")
	vars := c.stringMap(4, "vars keys must be strings", "vars values must be strings")
	a := c.account(failure, user)
	token, expires, err := c.Logins.Token(a, cmp.Or(name, a.Username), vars, c.lenientInt(3))
	c.check(failure, err)
	c.returnFields(Field{"token", token}, Field{"exp", expires})
}

// nk.session_logout(userId: string, token?: string, refreshToken?: string): void - Revokes the
// given tokens, or all of the player's tokens.
func sessionLogout(c Call) {
	ctx, user := c.CallContext(), c.id(1, "user ID")
	token, refresh := c.OptString(2, ""), c.OptString(3, "")
	var err error
	c.Wait(func() { err = c.Logins.Logout(ctx, user, token, refresh) })
	c.check("failed to logout", err)
}

// sessionDisconnect ends a session, if it exists.
// nk.session_disconnect(sessionId: string, reason?: PresenceReason): void - Closes a session's
// connection.
// Differs: the reason has no effect
func sessionDisconnect(c Call) {
	const failure = "failed to disconnect"
	name := c.id(1, "session ID")
	c.intBetween(2, 0, 0, 4, "invalid disconnect reason, must be a value 0-4")
	id := grid.SessionID(binary.BigEndian.Uint64(name[8:]))
	for _, u := range c.usersInSlot(failure, id.Slot()) {
		r := must(c, failure, session.List, &session.ListRequest{User: u.ID, After: id - 1})
		if len(r.Sessions) > 0 && r.Sessions[0].ID == id && u.ID != (grid.ID{}) {
			must(c, failure, session.End, &session.EndRequest{Session: id, User: u.ID})
			return
		}
	}
}

// usersInSlot returns a slot's online users and their sessions. Sessions are indexed only by user,
// so finding a session by ID requires this scan. A slot holds about 1/4,096 of all sessions.
func (c Call) usersInSlot(failure string, slot grid.Slot) (all []session.User) {
	c.check(failure, session.EachUsers(c.CallContext(), c.backend.Calls, slot,
		func(page []session.User) error {
			all = append(all, page...)
			return nil
		}))
	return all
}

// follow subscribes a session to a status stream, as a hidden member.
func (c Call) follow(s seat, key []byte) {
	find(c, "failed to follow", session.Join, // ignore NotFound, as the session may have ended
		&session.JoinRequest{User: s.user, Session: s.session, Key: string(key), Hidden: true})
}

// statusChange implements status_follow and status_unfollow. The returned function calls the
// callback with the status stream of each listed user. It does nothing if the session is not
// connected.
// nk.status_follow(sessionId: string, userIds: string[]): void - Subscribes a session to players'
// status changes.
// nk.status_unfollow(sessionId: string, userIds: string[]): void - Unsubscribes a session from
// players' status changes.
// Differs: the session must be connected, and cannot follow its own user
func statusChange(change func(Call, seat, []byte)) func(Call) {
	return func(c Call) {
		s := seat{session: alias.Session(c.id(1, "session id"))}
		users := c.requiredIDs(2, "user id")
		if s.session == 0 || len(users) == 0 {
			return
		}
		isSession := func(a grid.Address) bool { return a.Session == s.session }
		for _, u := range c.usersInSlot("failed to find the session", s.session.Slot()) {
			if slices.ContainsFunc(u.At, isSession) {
				s.user = u.ID
			}
		}
		for _, user := range users {
			// Skip the session's own user. Following joins the stream as a hidden member, which on
			// the user's own status stream would make the user appear offline.
			if s.user != (grid.ID{}) && user != s.user {
				change(c, s, grid.StatusKey(nil, user))
			}
		}
	}
}
