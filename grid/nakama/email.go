package nakama

import (
	"cmp"
	"context"
	"net/netip"
	"time"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/account"
	"github.com/thronggrid/throng/grid/core/rate"
	"github.com/thronggrid/throng/grid/fault"
)

// authenticateEmail logs a player in with a password and either an email address or a username.
func authenticateEmail(c *Call, q *loginRequest[emailCredential]) (out Session, err error) {
	if err := c.Tokens.CheckVars(q.Account.Vars); err != nil {
		return out, err
	}
	ctx := c.Context()
	x, created, err := c.Rules.LogIn(c.versionOf(q.Account.Vars), valueOr(q.Create, true),
		func(create bool) (*account.Account, bool, error) {
			return findEmailAccount(ctx, c, q, create)
		})
	if err == nil && !created {
		err = checkPassword(ctx, c, x, q.Account.Password)
	}
	if err != nil {
		return out, err
	}
	return startSession(c, x, clientClaims(q.Account.Vars), created)
}

// findEmailAccount looks up or creates the account for a login. It does not verify the password.
func findEmailAccount(
	ctx context.Context, c *Call, q *loginRequest[emailCredential], create bool,
) (x *account.Account, created bool, err error) {
	password := q.Account.Password
	if q.Account.Email == "" {
		if q.Username == "" {
			return nil, false, invalid("Username is required when email address is not supplied.")
		}
		if err = account.CheckPassword(password); err == nil {
			x, err = c.Accounts.Named(ctx, q.Username)
		}
		return x, false, err
	}
	id, err := account.NewIdentity(account.Email, q.Account.Email)
	if err := cmp.Or(err, account.CheckPassword(password), q.checkUsername()); err != nil {
		return nil, false, err
	}
	x, err = c.Accounts.Of(ctx, id)
	if fault.CodeOf(err) == fault.NotFound && create {
		r := account.Registration{Identity: id, Name: q.Username}
		if r.Secret, err = c.Accounts.HashPassword(ctx, password); err == nil {
			return c.Accounts.Login(ctx, r, true)
		}
	}
	return x, false, err
}

// checkPassword verifies an account's password. It reveals that the account is banned only if the
// password is correct.
func checkPassword(ctx context.Context, c *Call, x *account.Account, password string) error {
	c.Caller.User = x.User
	if err := c.AdmitPassword(c.Peer.Addr, x.User, c.Now()); err != nil {
		return err
	}
	if err := c.Accounts.Authenticate(ctx, x, password); err != nil {
		if fault.CodeOf(err) == fault.Unavailable { // the password was not checked
			c.passwordAttempts.Refund(attemptKey(c.Peer.Addr, x.User), &passwordRate)
		}
		return err
	}
	if x.Banned {
		return account.ErrBanned
	}
	return nil
}

// passwordRate allows a burst of 20 password attempts, and 900 an hour.
var passwordRate = rate.Every(4*time.Second, 20, "")

// AdmitPassword counts a password attempt and rejects it if it exceeds the rate limit. The limit
// applies per account and client network, so an attacker elsewhere cannot lock the owner out.
func (s *Service) AdmitPassword(addr string, user grid.ID, now int64) error {
	err := s.passwordAttempts.Take(attemptKey(addr, user), &passwordRate, now)
	if err == nil {
		return nil
	}
	return &fault.Error{Code: fault.ResourceExhausted, Retry: fault.Of(err).Retry,
		Message: "Too many passwords were tried for this account: wait a while."}
}

func attemptKey(addr string, user grid.ID) rate.Key {
	from, _ := netip.ParseAddrPort(addr) // the transport supplies a valid address
	network := rate.Network(from.Addr())
	return rate.Key(grid.ClientID(user, network[:]))
}
