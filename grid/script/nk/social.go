package nk

import (
	"context"

	"github.com/thronggrid/throng/grid/account"
	"github.com/thronggrid/throng/grid/account/signin"
)

// socialFunctions returns the functions that log in with, link and unlink each social provider.
func socialFunctions() (all []Function) {
	for _, p := range []struct{ provider, login, link string }{
		{account.Apple, "apple", "apple"},
		{account.Facebook, "facebook", "facebook"},
		{account.FacebookInstant, "facebook_instant_game", "facebook_instant_game"},
		{account.GameCenter, "game_center", "gamecenter"},
		{account.Google, "google", "google"},
		{account.Steam, "steam", "steam"},
	} {
		all = append(all,
			Function{"authenticate_" + p.login, func(c Call) { c.authenticateSocial(p.provider) }},
			Function{"link_" + p.link, func(c Call) { c.linkSocial(p.provider) }},
			Function{"unlink_" + p.link, func(c Call) { c.unlinkSocial(p.provider) }})
	}
	return all
}

func hasFriends(provider string) bool {
	return provider == account.Facebook || provider == account.Steam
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

// withSignin runs f while other scripts continue. f must not use script values.
func (c Call) withSignin(f func(signin.Client) error) (err error) {
	ctx := c.CallContext()
	client := signin.Client{Providers: c.Social, Accounts: &account.Client{Calls: c.Calls},
		Level: c.Level(), Context: func() context.Context { return ctx }}
	c.Wait(func() { err = f(client) })
	return err
}

func (c Call) authenticateSocial(provider string) {
	proof, n := c.credential(provider, 1)
	var o signin.LoginOptions
	if hasFriends(provider) {
		o.ImportFriends = c.OptBool(n, true)
		n++
	}
	o.Username, o.Create = c.newUsername(n), c.OptBool(n+1, true)
	var a *account.Account
	var created bool
	err := c.withSignin(func(s signin.Client) (err error) {
		a, created, err = s.Login(proof, o)
		return err
	})
	c.returnLogin(a, created, err)
}

func (c Call) linkSocial(provider string) {
	user, n := c.id(1, "user ID"), 2
	if hasFriends(provider) {
		n++ // skip the username, which is read from the account instead
	}
	proof, n := c.credential(provider, n)
	importFriends := hasFriends(provider) && c.OptBool(n, true)
	c.check("error linking",
		c.withSignin(func(s signin.Client) error { return s.Link(user, proof, importFriends) }))
}

func (c Call) unlinkSocial(provider string) {
	user := c.id(1, "user ID")
	proof, _ := c.credential(provider, 2)
	c.check("error unlinking",
		c.withSignin(func(s signin.Client) error { return s.Unlink(user, proof) }))
}
