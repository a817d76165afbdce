package nk

import (
	"github.com/thronggrid/throng/grid/account"
	"github.com/thronggrid/throng/grid/nakama/alias"
	"github.com/thronggrid/throng/grid/script/backend"
)

const authenticationFailure = "error authenticating"

// nk.authenticate_custom(id: string, username?: string, create?: boolean): AuthResult - Finds the
// account with a custom ID, and by default creates it if necessary.
// nk.authenticate_device(id: string, username?: string, create?: boolean): AuthResult - Finds the
// account with a device ID, and by default creates it if necessary.
func authenticate(provider string) func(Call) {
	return func(c Call) {
		c.returnLogin(c.api.Authenticate(c.CallContext(), provider, c.CheckString(1),
			c.newUsername(2), c.OptBool(3, true)))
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

func (c Call) returnLogin(l backend.Login, err error) {
	c.checkFirst(authenticationFailure, err)
	c.returnFields(Field{"user_id", alias.IDText(l.User)}, Field{"username", l.Username},
		Field{"created", l.Created})
}

// authenticateEmail logs in with a password and either an email address or a username.
// nk.authenticate_email(email: string, password: string, username?: string,
// create?: boolean): AuthResult - Checks a password, and by default creates the account if
// necessary.
func authenticateEmail(c Call) {
	address, password, name := c.OptString(1, ""), c.CheckString(2), c.newUsername(3)
	c.checkArgument(2, authenticationFailure, account.CheckPassword(password))
	c.expect(address != "" || name != "", 1, "expects username string when email is not supplied")
	c.returnLogin(c.api.AuthenticateEmail(c.CallContext(), address, password, name,
		c.OptBool(4, true)))
}

// nk.link_custom(userId: string, id: string): void - Adds a custom ID to an account.
// nk.link_device(userId: string, id: string): void - Adds a device ID to an account.
// nk.link_email(userId: string, email: string, password: string): void - Adds an email login to an
// account.
func link(provider string) func(Call) {
	return func(c Call) {
		r := account.LinkRequest{User: c.id(1, "user ID"),
			Identity: account.Identity{Provider: provider, ID: c.CheckString(2)}}
		if provider == account.Email {
			r.Password = c.CheckString(3)
		}
		c.check("error linking", c.api.Link(c.CallContext(), &r))
	}
}

// unlink cannot remove an account's last identity.
// nk.unlink_custom(userId: string, id?: string): void - Removes an account's custom ID.
// nk.unlink_device(userId: string, id: string): void - Removes a device ID from an account.
// nk.unlink_email(userId: string, email?: string): void - Removes an account's email login.
func unlink(provider string) func(Call) {
	return func(c Call) {
		c.check("error unlinking", c.api.Unlink(c.CallContext(), c.id(1, "user ID"),
			account.Identity{Provider: provider, ID: c.OptString(2, "")}))
	}
}
