package nk

import (
	"cmp"
	"strings"

	"github.com/thronggrid/throng/grid/account"
	"github.com/thronggrid/throng/grid/account/signin"
)

// nk.register_authenticate_provider
// Differs: `(function, name)` adds [a login provider](../howto/login.md#your-own-provider)
func registerLoginProvider(c Call) {
	fn := c.function(1)
	name := c.CheckString(2)
	_, err := account.GameProvider(name)
	c.check("error registering the provider", err)
	c.register(LoginProvider, strings.ToLower(name), fn)
}

// gameCredential reads a provider's name at argument n, and its payload after that.
func (c Call) gameCredential(n int) signin.Credential {
	proof, err := signin.GameCredential(c.CheckString(n), cmp.Or(c.metadata(n+1), "{}"))
	c.check("invalid provider", err)
	return proof
}

// nk.authenticate(provider: string, payload?: Data, userId?: string, username?: string,
// create?: boolean): AuthResult - Verifies a credential with one of the game's own providers, and
// by default creates the account if necessary.
// Differs: the user id must be empty, because Throng chooses it
func authenticateWithProvider(c Call) {
	proof := c.gameCredential(1)
	c.expect(c.OptString(3, "") == "", 3, "expects no user id, because Throng chooses it")
	o := signin.LoginOptions{Username: c.newUsername(4), Create: c.OptBool(5, true),
		Friends: true}
	c.returnLogin(c.api.AuthenticateSocial(c.CallContext(), proof, o))
}

// nk.link(userId: string, username: string, provider: string, payload?: Data): void - Verifies a
// credential with one of the game's own providers, and adds that login to an account.
func linkProvider(c Call) {
	user := c.id(1, "user ID")
	proof := c.gameCredential(3)
	err := c.api.LinkSocial(c.CallContext(), user, proof, signin.Imports{Friends: true})
	c.check("error linking", err)
}

// nk.unlink(userId: string, provider: string): void - Removes an account's login with one of the
// game's own providers.
func unlinkProvider(c Call) {
	user := c.id(1, "user ID")
	proof, err := signin.GameCredential(c.CheckString(2), "")
	c.check("invalid provider", err)
	c.check("error unlinking", c.api.UnlinkSocial(c.CallContext(), user, proof))
}
