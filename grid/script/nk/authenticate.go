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

// authenticate returns a script function that finds or creates an account by one type of login ID,
// such as a device ID.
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

// link returns a script function that adds a login identity to an account. The label describes the
// identity type in error messages.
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

// unlink returns a script function that removes a login identity from an account. The account's
// last identity cannot be removed.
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
