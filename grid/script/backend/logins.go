package backend

import (
	"context"
	"strings"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/account"
	"github.com/thronggrid/throng/grid/account/signin"
	"github.com/thronggrid/throng/grid/fault"
)

// Login is the result of an authentication.
type Login struct {
	*account.Account
	Created bool
}

// Authenticate finds the account with a custom ID or a device ID. If create is set, it creates a
// missing account with the given username, or with a generated one if that is empty.
func (a *API) Authenticate(
	ctx context.Context, provider, id, name string, create bool,
) (l Login, err error) {
	if proof, ok := signin.OIDC(a.node.Social, provider, id); ok {
		o := signin.LoginOptions{Username: name, Create: create,
			Email: true}
		return a.AuthenticateSocial(ctx, proof, o)
	}
	r := account.Registration{Name: name}
	if r.Identity, err = account.NewIdentity(provider, id); err != nil {
		return l, ArgumentError{err}
	}
	l.Account, l.Created, err = a.Accounts().Login(ctx, r, create)
	return l, err
}

// AuthenticateEmail logs in with a password and an email address, or with the username if the
// address is empty.
func (a *API) AuthenticateEmail(
	ctx context.Context, address, password, name string, create bool,
) (l Login, err error) {
	accounts, r := a.Accounts(), account.Registration{Name: name}
	if address == "" {
		l.Account, err = accounts.Named(ctx, name)
	} else if r.Identity, err = account.NewIdentity(account.Email, address); err != nil {
		return l, ArgumentError{err}
	} else if l.Account, err = accounts.Of(ctx, r.Identity); create &&
		fault.CodeOf(err) == fault.NotFound {
		if r.Secret, err = accounts.HashPassword(ctx, password); err == nil {
			l.Account, l.Created, err = accounts.Login(ctx, r, true)
		}
	}
	if err != nil || l.Created {
		return l, err
	}
	if err = accounts.Authenticate(ctx, l.Account, password); err == nil && l.Banned {
		err = account.ErrBanned
	}
	return l, err
}

// withSignin runs f while other scripts continue.
func (a *API) withSignin(ctx context.Context, f func(signin.Client) error) (err error) {
	s := signin.Client{Providers: a.node.Social, Accounts: &account.Client{Calls: a.node.Calls},
		Game: a.node.GameLogins, Context: func() context.Context { return ctx }}
	a.vm.Wait(func() { err = f(s) })
	return err
}

// AuthenticateSocial verifies a provider's credential and finds its account.
func (a *API) AuthenticateSocial(
	ctx context.Context, proof signin.Credential, o signin.LoginOptions,
) (l Login, err error) {
	err = a.withSignin(ctx, func(s signin.Client) error {
		found, err := s.Login(proof, o)
		l = Login{found.Account, found.Created}
		return err
	})
	return l, err
}

// LinkSocial verifies a provider's credential and adds that login to an account.
func (a *API) LinkSocial(
	ctx context.Context, user grid.ID, proof signin.Credential, imports signin.Imports,
) error {
	return a.withSignin(ctx,
		func(s signin.Client) error { return s.Link(user, proof, imports) })
}

// UnlinkSocial removes a provider's login from an account.
func (a *API) UnlinkSocial(ctx context.Context, user grid.ID, proof signin.Credential) error {
	return a.withSignin(ctx, func(s signin.Client) error { return s.Unlink(user, proof) })
}

// identityNames holds Nakama's words for the kinds of login.
var identityNames = map[string]string{
	account.Custom: "Custom ID", account.Device: "Device ID", account.Email: "Email"}

// Link adds a custom ID, a device ID or an email address to an account.
func (a *API) Link(ctx context.Context, r *account.LinkRequest) error {
	if proof, ok := signin.OIDC(a.node.Social, r.Identity.Provider, r.Identity.ID); ok {
		return a.LinkSocial(ctx, r.User, proof, signin.Imports{})
	}
	err := run(ctx, a, account.Link, r)
	if fault.CodeOf(err) == fault.AlreadyExists {
		e := *fault.Of(err)
		e.Message = strings.Replace(e.Message, "It is", identityNames[r.Identity.Provider]+" is", 1)
		return &e
	}
	return err
}

// Unlink reverses Link. It cannot remove an account's last login.
func (a *API) Unlink(ctx context.Context, user grid.ID, x account.Identity) error {
	if proof, ok := signin.OIDC(a.node.Social, x.Provider, x.ID); ok {
		return a.UnlinkSocial(ctx, user, proof)
	}
	return run(ctx, a, account.Unlink, &account.UnlinkRequest{User: user, Identity: x})
}
