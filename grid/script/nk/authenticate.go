package nk

import (
	"errors"
	"strings"

	"github.com/thronggrid/throng/grid/account"
	"github.com/thronggrid/throng/grid/account/signin"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/nakama/alias"
)

const authenticationFailure = "error authenticating"

// nk.authenticate_custom(id: string, username?: string, create?: boolean): AuthResult - Finds the
// account with a custom ID, and by default creates it if necessary.
// nk.authenticate_device(id: string, username?: string, create?: boolean): AuthResult - Finds the
// account with a device ID, and by default creates it if necessary.
func authenticate(provider string) func(Call) {
	return func(c Call) {
		if proof, ok := signin.OIDC(c.Social, provider, c.CheckString(1)); ok {
			c.authenticateSocial(proof.Provider)
			return
		}
		identity, err := account.NewIdentity(provider, c.CheckString(1))
		c.checkArgument(1, authenticationFailure, err)
		r := account.Registration{Identity: identity, Name: c.newUsername(2)}
		c.returnLogin(c.accounts.Login(c.CallContext(), r, c.OptBool(3, true)))
	}
}

// newUsername returns the username for a new account, or "" to have one generated.
func (c Call) newUsername(n int) string {
	name := c.OptString(n, "")
	if name != "" {
		c.checkArgument(n, authenticationFailure, account.CheckName(name))
	}
	return name
}

func (c Call) returnLogin(a *account.Account, created bool, err error) {
	c.check(authenticationFailure, err)
	c.returnFields(Field{"user_id", alias.IDText(a.User)}, Field{"username", a.Username},
		Field{"created", created})
}

// authenticateEmail logs in with a password and either an email address or a username.
// nk.authenticate_email(email: string, password: string, username?: string,
// create?: boolean): AuthResult - Checks a password, and by default creates the account if
// necessary.
func authenticateEmail(c Call) {
	address, password, name := c.OptString(1, ""), c.CheckString(2), c.newUsername(3)
	c.checkArgument(2, authenticationFailure, account.CheckPassword(password))
	c.expect(address != "" || name != "", 1, "expects username string when email is not supplied")
	c.returnLogin(c.loginWithPassword(address, password, name, c.OptBool(4, true)))
}

func (c Call) loginWithPassword(
	address, password, name string, create bool,
) (a *account.Account, created bool, err error) {
	ctx := c.CallContext()
	if address == "" {
		a, err = c.accounts.Named(ctx, name)
	} else {
		r := account.Registration{Name: name}
		r.Identity, err = account.NewIdentity(account.Email, address)
		c.checkArgument(1, authenticationFailure, err)
		a, err = c.accounts.Of(ctx, r.Identity)
		if fault.CodeOf(err) == fault.NotFound && create {
			r.Secret, err = c.accounts.HashPassword(ctx, password)
			c.check(authenticationFailure, err)
			a, created, err = c.accounts.Login(ctx, r, true)
		}
	}
	if err != nil || created {
		return a, created, err
	}
	err = c.accounts.Authenticate(ctx, a, password)
	if err == nil && a.Banned {
		err = account.ErrBanned
	}
	return a, false, err
}

// link adds a login identity. The label describes the identity type in error messages.
// nk.link_custom(userId: string, id: string): void - Adds a custom ID to an account.
// nk.link_device(userId: string, id: string): void - Adds a device ID to an account.
// nk.link_email(userId: string, email: string, password: string): void - Adds an email login to an
// account.
func link(provider, label string) func(Call) {
	return func(c Call) {
		r := account.LinkRequest{User: c.id(1, "user ID"),
			Identity: account.Identity{Provider: provider, ID: c.CheckString(2)}}
		if proof, ok := signin.OIDC(c.Social, provider, r.Identity.ID); ok {
			c.linkSocial(proof.Provider)
			return
		}
		if provider == account.Email {
			r.Password = c.CheckString(3)
		}
		_, err := try(c, account.Link, &r)
		if fault.CodeOf(err) == fault.AlreadyExists {
			err = errors.New(strings.Replace(fault.Of(err).Message, "It is", label+" is", 1))
		}
		c.check("error linking", err)
	}
}

// unlink cannot remove an account's last identity.
// nk.unlink_custom(userId: string, id?: string): void - Removes an account's custom ID.
// nk.unlink_device(userId: string, id: string): void - Removes a device ID from an account.
// nk.unlink_email(userId: string, email?: string): void - Removes an account's email login.
func unlink(provider string) func(Call) {
	return func(c Call) {
		if proof, ok := signin.OIDC(c.Social, provider, c.OptString(2, "")); ok {
			c.unlinkSocial(proof.Provider)
			return
		}
		must(c, "error unlinking", account.Unlink, &account.UnlinkRequest{User: c.id(1, "user ID"),
			Identity: account.Identity{Provider: provider, ID: c.OptString(2, "")}})
	}
}
