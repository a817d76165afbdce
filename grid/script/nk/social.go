package nk

import (
	"github.com/thronggrid/throng/grid/account"
	"github.com/thronggrid/throng/grid/account/signin"
)

// social binds a function to one login provider.
func social(run func(Call, string), provider string) func(Call) {
	return func(c Call) { run(c, provider) }
}

func hasFriends(provider string) bool {
	return provider == account.Facebook || provider == account.Steam
}

func hasEmail(provider string) bool {
	return provider == account.Apple || provider == account.Facebook || provider == account.Google
}

// credential reads a provider's credential, starting at argument n. It also returns the number of
// the next argument.
func (c Call) credential(provider string, n int) (_ signin.Credential, next int) {
	if provider != account.GameCenter {
		return signin.Credential{Provider: provider, Token: c.OptString(n, "")}, n + 1
	}
	return signin.Credential{Provider: provider, GameCenter: signin.GameCenterProof{
		PlayerID: c.OptString(n, ""), BundleID: c.OptString(n+1, ""), Timestamp: c.OptInt64(n+2, 0),
		Salt: c.OptString(n+3, ""), Signature: c.OptString(n+4, ""), KeyURL: c.OptString(n+5, ""),
	}}, n + 6
}

// nk.authenticate_apple(token: string, username?: string, create?: boolean, importEmail?: boolean):
// AuthResult - Verifies a credential from Apple, and by default creates the account if necessary.
// nk.authenticate_facebook(token: string, importFriends?: boolean, username?: string, create?:
// boolean, importEmail?: boolean): AuthResult - Verifies a credential from Facebook, and by default
// creates the account if necessary.
// nk.authenticate_facebook_instant_game(signedPlayerInfo: string, username?: string,
// create?: boolean): AuthResult - Verifies a credential from Facebook Instant Games, and by default
// creates the account if necessary.
// nk.authenticate_game_center(playerId: string, bundleId: string, timestamp: number, salt: string,
// signature: string, publicKeyUrl: string, username?: string, create?: boolean): AuthResult -
// Verifies a credential from Game Center, and by default creates the account if necessary.
// nk.authenticate_google(token: string, username?: string, create?: boolean, importEmail?:
// boolean): AuthResult - Verifies a credential from Google, and by default creates the account if
// necessary.
// nk.authenticate_steam(token: string, importFriends?: boolean, username?: string,
// create?: boolean): AuthResult - Verifies a credential from Steam, and by default creates the
// account if necessary.
// Differs: the provider must be configured, and [more is checked](../howto/login.md#social-login)
func (c Call) authenticateSocial(provider string) {
	proof, n := c.credential(provider, 1)
	var o signin.LoginOptions
	if hasFriends(provider) {
		o.Friends = c.OptBool(n, true)
		n++
	}
	o.Username = c.newUsername(n)
	o.Create = c.OptBool(n+1, true)
	o.Email = hasEmail(provider) && c.OptBool(n+2, true)
	c.returnLogin(c.api.AuthenticateSocial(c.CallContext(), proof, o))
}

// nk.link_apple(userId: string, token: string, importEmail?: boolean): void - Verifies a credential
// from Apple and adds that login to an account.
// nk.link_facebook(userId: string, username: string, token: string, importFriends?: boolean,
// importEmail?: boolean): void - Verifies a credential from Facebook and adds that login to an
// account.
// nk.link_facebook_instant_game(userId: string, signedPlayerInfo: string): void - Verifies a
// credential from Facebook Instant Games and adds that login to an account.
// nk.link_gamecenter(userId: string, playerId: string, bundleId: string, timestamp: number,
// salt: string, signature: string, publicKeyUrl: string): void - Verifies a credential from Game
// Center and adds that login to an account.
// nk.link_google(userId: string, token: string, importEmail?: boolean): void - Verifies a
// credential from Google and adds that login to an account.
// nk.link_steam(userId: string, username: string, token: string, importFriends?: boolean): void -
// Verifies a credential from Steam and adds that login to an account.
// Differs: imports an email address only if `importEmail` is true, and never replaces one
func (c Call) linkSocial(provider string) {
	user, n := c.id(1, "user ID"), 2
	if hasFriends(provider) {
		n++ // skip the username, which is read from the account instead
	}
	proof, n := c.credential(provider, n)
	var imports signin.Imports
	if hasFriends(provider) {
		imports.Friends = c.OptBool(n, true)
		n++
	}
	imports.Email = hasEmail(provider) && c.OptBool(n, false)
	c.check("error linking", c.api.LinkSocial(c.CallContext(), user, proof, imports))
}

// nk.unlink_apple(userId: string, token?: string): void - Removes an account's Apple login.
// nk.unlink_facebook(userId: string, token?: string): void - Removes an account's Facebook login.
// nk.unlink_facebook_instant_game(userId: string, signedPlayerInfo?: string): void - Removes an
// account's Facebook Instant Games login.
// nk.unlink_gamecenter(userId: string, playerId?: string, bundleId?: string, timestamp?: number,
// salt?: string, signature?: string, publicKeyUrl?: string): void - Removes an account's Game
// Center login.
// nk.unlink_google(userId: string, token?: string): void - Removes an account's Google login.
// nk.unlink_steam(userId: string, token?: string): void - Removes an account's Steam login.
// Differs: an email address without a password does not count as a remaining login
func (c Call) unlinkSocial(provider string) {
	user := c.id(1, "user ID")
	proof, _ := c.credential(provider, 2)
	c.check("error unlinking", c.api.UnlinkSocial(c.CallContext(), user, proof))
}
