package nk

import (
	"cmp"
	"context"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/account"
	"github.com/thronggrid/throng/grid/nakama/alias"
)

// Logins issues and revokes the players' HTTP session tokens. It is safe for concurrent use.
type Logins interface {
	// Token issues a session token for an account, with name as the username. It also returns the
	// token's expiry in Unix seconds. The until argument is the requested expiry, or zero for the
	// default lifetime.
	Token(a *account.Account, name string, vars map[string]string, until int64) (
		token string, expires int64, err error)
	// LogoutWith revokes the given tokens, or all of the user's tokens if both are empty. It writes
	// through the given client, so that a step records that.
	LogoutWith(ctx context.Context, c *account.Client, user grid.ID, session, refresh string) error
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
	c.check("failed to logout", c.Logins.LogoutWith(ctx, c.api.Accounts(), user, token, refresh))
}

// sessionDisconnect ends a session, if it exists.
// nk.session_disconnect(sessionId: string, reason?: PresenceReason): void - Closes a session's
// connection.
// Differs: the reason has no effect
func sessionDisconnect(c Call) {
	id := c.sessionID(1, "session ID")
	c.intBetween(2, 0, 0, 4, "invalid disconnect reason, must be a value 0-4")
	c.check("failed to disconnect", c.api.Disconnect(c.CallContext(), id))
}

// nk.status_follow(sessionId: string, userIds: string[]): void - Subscribes a session to players'
// status changes.
// nk.status_unfollow(sessionId: string, userIds: string[]): void - Unsubscribes a session from
// players' status changes.
// Differs: the session must be connected, and cannot follow its own user
func statusChange(follow bool) func(Call) {
	return func(c Call) {
		id, users := alias.Session(c.sessionID(1, "session id")), c.requiredIDs(2, "user id")
		c.check("failed to change the followed users",
			c.api.Follow(c.CallContext(), id, users, follow))
	}
}

// sessionID reads a session id in any of its forms from argument n.
func (c Call) sessionID(n int, what string) grid.ID {
	return c.idFrom(n, alias.SessionText(c.CheckString(n)),
		"expects "+what+" to be a valid identifier")
}
