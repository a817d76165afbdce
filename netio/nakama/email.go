package nakama

import (
	"context"

	"github.com/thronggrid/throng/grid/account"
	"github.com/thronggrid/throng/grid/fault"
)

// authenticateEmail lets a player in who knows a password, and the e-mail address or the name of
// the account.
func (s *Server) authenticateEmail(q *request) (any, error) {
	var address, password string
	e, err := s.readLogin(q, fields{"email": &address, "password": &password})
	if err != nil {
		return nil, err
	}
	if !s.hasAccounts() {
		return nil, errNoAccounts
	}
	ctx := q.callContext()
	var x *account.Account
	created := false
	if address == "" {
		x, err = s.byName(ctx, q, e.username, password)
	} else {
		x, created, err = s.byEmail(ctx, q, &e, address, password)
	}
	if err != nil {
		return nil, err
	}
	return s.enter(q, x, e, created)
}

func (s *Server) byName(
	ctx context.Context, q *request, name, password string,
) (*account.Account, error) {
	if name == "" {
		return nil, fault.New(fault.InvalidArgument,
			"Username is required when email address is not supplied.")
	}
	if err := account.CheckPassword(password); err != nil {
		return nil, err
	}
	x, err := s.accounts.Named(ctx, name)
	if err != nil {
		return nil, err
	}
	return x, s.checkPassword(ctx, q, x, password)
}

func (s *Server) byEmail(
	ctx context.Context, q *request, e *entry, address, password string,
) (x *account.Account, created bool, err error) {
	i, err := account.NewIdentity(account.Email, address)
	if err == nil {
		err = account.CheckPassword(password)
	}
	if err == nil && e.username != "" {
		err = account.CheckName(e.username)
	}
	if err != nil {
		return nil, false, err
	}
	x, err = s.accounts.Of(ctx, i)
	if fault.CodeOf(err) == fault.NotFound && e.create {
		r := account.Registration{Identity: i, Name: e.username}
		if r.Secret, err = s.accounts.HashPassword(ctx, password); err == nil {
			x, created, err = s.accounts.Login(ctx, r, true)
		}
	}
	if err == nil && !created {
		err = s.checkPassword(ctx, q, x, password)
	}
	return x, created, err
}

// checkPassword refuses a wrong password, and then who is banned.
func (s *Server) checkPassword(
	ctx context.Context, q *request, x *account.Account, password string,
) error {
	q.player.User = x.User
	if err := s.guesses.admit(q, x.User, s.options.Calls.Now()); err != nil {
		return err
	}
	if err := s.accounts.VerifyPassword(ctx, password, x.Secret); err != nil {
		return err
	}
	if x.Banned {
		return account.ErrBanned
	}
	return nil
}
