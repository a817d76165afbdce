package nk

import (
	"cmp"

	"github.com/thronggrid/throng/grid/account"
	"github.com/thronggrid/throng/grid/account/signin"
	"github.com/thronggrid/throng/grid/script/backend"
)

// usernameOf validates the username for a new account, which may be empty.
func usernameOf(name string) string {
	if name != "" {
		check(account.CheckName(name))
	}
	return name
}

func loggedIn(l backend.Login, err error) (userID, username string, created bool) {
	check(err)
	return l.User.String(), l.Username, l.Created
}

func (c *call) authenticateCustom(id, name string, create bool) (string, string, bool) {
	return loggedIn(c.api.Authenticate(c.ctx, account.Custom, id, usernameOf(name), create))
}

func (c *call) authenticateDevice(id, name string, create bool) (string, string, bool) {
	return loggedIn(c.api.Authenticate(c.ctx, account.Device, id, usernameOf(name), create))
}

func (c *call) authenticateEmail(email, password, name string, create bool) (string, string, bool) {
	check(account.CheckPassword(password))
	expect(email != "" || name != "", "expects username string when email is not supplied")
	return loggedIn(c.api.AuthenticateEmail(c.ctx, email, password, usernameOf(name), create))
}

func tokenOf(provider, token string) signin.Credential {
	return signin.Credential{Provider: provider, Token: token}
}

func gameCenter(player, bundle string, at int64, salt, signature, url string) signin.Credential {
	return signin.Credential{Provider: account.GameCenter, GameCenter: signin.GameCenterProof{
		PlayerID: player, BundleID: bundle, Timestamp: at, Salt: salt, Signature: signature,
		KeyURL: url}}
}

func (c *call) social(
	proof signin.Credential, name string, create bool, imports signin.Imports,
) (string, string, bool) {
	return loggedIn(c.api.AuthenticateSocial(c.ctx, proof,
		signin.LoginOptions{Username: usernameOf(name), Create: create, Imports: imports}))
}

func (c *call) authenticateApple(token, name string, create, email bool) (string, string, bool) {
	return c.social(tokenOf(account.Apple, token), name, create, signin.Imports{Email: email})
}

func (c *call) authenticateGoogle(token, name string, create, email bool) (string, string, bool) {
	return c.social(tokenOf(account.Google, token), name, create, signin.Imports{Email: email})
}

func (c *call) authenticateSteam(token, name string, create bool) (string, string, bool) {
	return c.social(tokenOf(account.Steam, token), name, create, signin.Imports{})
}

func (c *call) authenticateFacebookInstantGame(
	info, name string, create bool,
) (string, string, bool) {
	return c.social(tokenOf(account.FacebookInstant, info), name, create, signin.Imports{})
}

func (c *call) authenticateFacebook(
	token string, friends bool, name string, create, email bool,
) (string, string, bool) {
	imports := signin.Imports{Friends: friends, Email: email}
	return c.social(tokenOf(account.Facebook, token), name, create, imports)
}

func (c *call) authenticateGameCenter(
	player, bundle string, at int64, salt, signature, url, name string, create bool,
) (string, string, bool) {
	proof := gameCenter(player, bundle, at, salt, signature, url)
	return c.social(proof, name, create, signin.Imports{})
}

func (c *call) authenticateTokenGenerate(
	userID, name string, expires int64, vars map[string]string,
) (string, int64) {
	x := ok(c.api.FindAccount(c.ctx, parseID(userID, "expects valid user id")))
	token, expires, err := c.Host.Logins.Token(x, cmp.Or(name, x.Username), vars, expires)
	return token, ok(expires, err)
}

func (c *call) sessionLogout(userID, token, refresh string) {
	user := parseID(userID, "expects valid user id")
	check(c.Host.Logins.LogoutWith(c.ctx, c.api.Accounts(), user, token, refresh))
}

func (c *call) linkID(userID, provider, id, password string) {
	check(c.api.Link(c.ctx, &account.LinkRequest{User: idOf(userID, "user"), Password: password,
		Identity: account.Identity{Provider: provider, ID: id}}))
}

func (c *call) unlinkID(userID, provider, id string) {
	check(c.api.Unlink(c.ctx, idOf(userID, "user"), account.Identity{Provider: provider, ID: id}))
}

func (c *call) linkCustom(user, id string)        { c.linkID(user, account.Custom, id, "") }
func (c *call) linkDevice(user, id string)        { c.linkID(user, account.Device, id, "") }
func (c *call) linkEmail(user, id, secret string) { c.linkID(user, account.Email, id, secret) }
func (c *call) unlinkCustom(user, id string)      { c.unlinkID(user, account.Custom, id) }
func (c *call) unlinkDevice(user, id string)      { c.unlinkID(user, account.Device, id) }
func (c *call) unlinkEmail(user, email string)    { c.unlinkID(user, account.Email, email) }

func (c *call) linkSocial(user string, proof signin.Credential, imports signin.Imports) {
	check(c.api.LinkSocial(c.ctx, idOf(user, "user"), proof, imports))
}

func (c *call) linkApple(user, token string, email bool) {
	c.linkSocial(user, tokenOf(account.Apple, token), signin.Imports{Email: email})
}

func (c *call) linkGoogle(user, token string, email bool) {
	c.linkSocial(user, tokenOf(account.Google, token), signin.Imports{Email: email})
}

func (c *call) linkFacebookInstantGame(user, token string) {
	c.linkSocial(user, tokenOf(account.FacebookInstant, token), signin.Imports{})
}

func (c *call) linkFacebook(user, _, token string, friends, email bool) {
	imports := signin.Imports{Friends: friends, Email: email}
	c.linkSocial(user, tokenOf(account.Facebook, token), imports)
}

func (c *call) linkSteam(user, _, token string, friends bool) {
	c.linkSocial(user, tokenOf(account.Steam, token), signin.Imports{Friends: friends})
}

func (c *call) linkGameCenter(user, player, bundle string, at int64, salt, signature, url string) {
	c.linkSocial(user, gameCenter(player, bundle, at, salt, signature, url), signin.Imports{})
}

func (c *call) unlinkSocial(user string, proof signin.Credential) {
	check(c.api.UnlinkSocial(c.ctx, idOf(user, "user"), proof))
}

func (c *call) unlinkApple(user, token string) {
	c.unlinkSocial(user, tokenOf(account.Apple, token))
}

func (c *call) unlinkGoogle(user, token string) {
	c.unlinkSocial(user, tokenOf(account.Google, token))
}

func (c *call) unlinkFacebook(user, token string) {
	c.unlinkSocial(user, tokenOf(account.Facebook, token))
}

func (c *call) unlinkSteam(user, token string) {
	c.unlinkSocial(user, tokenOf(account.Steam, token))
}

func (c *call) unlinkFacebookInstantGame(user, token string) {
	c.unlinkSocial(user, tokenOf(account.FacebookInstant, token))
}

func (c *call) unlinkGameCenter(user, player, bundle string, at int64, salt, sign, url string) {
	c.unlinkSocial(user, gameCenter(player, bundle, at, salt, sign, url))
}
