package account

import (
	"cmp"
	"context"
	"slices"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/pack"
)

// This file decides which of a player's credentials are valid. Every protocol asks Account.Accepts,
// and every action that revokes all credentials calls Account.endLogins.

// revokedMax is how many individually revoked logins an account remembers until their tokens
// expire. If the limit is exceeded, all of the account's logins are revoked.
const revokedMax = 16

// revocation records that the tokens of one login are revoked.
type revocation struct {
	login   grid.ID
	refresh bool  // the login's session tokens for the HTTP API stay valid
	until   int64 // logical time by which the tokens have expired
}

// Accepts reports whether a credential or connection with the given grant is still valid.
func (x *Account) Accepts(g grid.Grant) bool {
	// A session renews its own tokens, so it ends with its login's refresh token.
	renews := g.Refresh || g.Opened != 0
	revokes := func(r revocation) bool { return r.login == g.Login && (renews || !r.refresh) }
	switch {
	case x.Banned, slices.ContainsFunc(x.revoked, revokes),
		g.Identity != grid.ID{} && !x.has(idHandle(g.Identity)),
		g.Opened != 0 && g.Opened < int64(x.Version):
		return false
	}
	return g.Version == x.Version || g.Version == 0 && (g.Opened != 0 || g.Identity != grid.ID{})
}

// Accepts implements grid.Users. Enter has already rejected a user whose account was deleted.
//
// A token from before accounts were introduced is accepted although its user has no account. A
// token from Nakama is not: its user was deleted before the import, or has not been imported yet.
func (a *Accounts) Accepts(user grid.ID, g grid.Grant) bool {
	x := a.account(user)
	if x == nil {
		return g.Version == 0 || user.IsDerived()
	}
	return x.Accepts(g)
}

// Authorize returns the account of a credential's user, or grid.ErrRevoked. A user who last logged
// in before accounts were introduced gets an account that has only the user id.
func (c *Client) Authorize(ctx context.Context, user grid.ID, g grid.Grant) (*Account, error) {
	// Only the leader refuses a token, which may be newer than the cached account.
	if x := c.cached(user); x != nil && x.Accepts(g) {
		return c.authorized(ctx, x)
	}
	x, err := c.refresh(ctx, user)
	switch {
	case err == nil && !x.Accepts(g):
		return nil, grid.ErrRevoked
	case err == nil:
		return c.authorized(ctx, x)
	case fault.CodeOf(err) != fault.NotFound:
		return x, err
	case g.Version > 0:
		return nil, grid.ErrRevoked
	}
	if never, err := c.Never(ctx, user); err != nil || !never {
		return nil, cmp.Or[error](err, grid.ErrRevoked)
	}
	return &Account{User: user}, nil
}

// authorized completes Authorize for an account that has accepted the credential.
func (c *Client) authorized(ctx context.Context, x *Account) (*Account, error) {
	err := c.played(ctx, x)
	switch {
	case err == nil:
		return x, nil
	case isRemoved(err):
		return nil, grid.ErrRevoked
	}
	return nil, err
}

// endLogins revokes all tokens issued before the given logical time. Open sessions continue, but
// cannot be resumed, get tokens or change the account's logins.
func (x *Account) endLogins(before int64) { x.Version, x.revoked = uint64(before), nil }

// lockOut revokes all of an account's tokens and ends its sessions. The caller stores the account.
func (x *Account) lockOut(t *grid.Turn, why grid.Ending) {
	x.endLogins(t.Stamp)
	t.Sessions.EndAll(t, x.User, why)
}

// EndLogins revokes the user's tokens issued before the given time. It implements grid.Users.
func (a *Accounts) EndLogins(user grid.ID, before int64) {
	if x := a.account(user); x != nil {
		x.endLogins(before)
		a.setAccount(new(grid.Turn), x) // the caller reports the change on its own Turn
	}
}

// endOthers ends all of a user's sessions and revokes all logins except the one in progress.
func (a *Accounts) endOthers(t *grid.Turn, b, out []byte) ([]byte, error) {
	r, err := decodeBody(new(pack.NewCursor(b)))
	x := a.account(r.user)
	switch {
	case err != nil:
		return out, err
	case x == nil:
		return out, errNone
	case x.Banned:
		return out, ErrBanned
	}
	x.lockOut(t, grid.LoggedInElsewhere)
	a.setAccount(t, x)
	return x.appendReply(out), nil
}

// logout revokes the tokens of one login, identified by r.secret. If r.flag is set, it revokes only
// that login's refresh tokens. If r.secret is empty, it revokes all of the account's tokens.
func (a *Accounts) logout(t *grid.Turn, x *Account, r body) error {
	over := revocation{refresh: r.flag, until: r.until}
	copy(over.login[:], r.secret)
	// A connection can outlive its login's tokens, and would get new ones if the login were
	// forgotten.
	keep := t.FeatureLevel >= grid.GrantLevel && len(x.revoked) < revokedMax &&
		t.Sessions.Attached(x.User)
	x.revoked = slices.DeleteFunc(x.revoked, func(was revocation) bool {
		over.refresh = over.refresh && (was.login != over.login || was.refresh)
		return was.until <= t.Stamp && !keep || was.login == over.login
	})
	if len(r.secret) == 0 || len(x.revoked) == revokedMax {
		x.endLogins(t.Stamp)
	} else {
		x.revoked = append(x.revoked, over)
	}
	a.setAccount(t, x)
	return nil
}
