package nakama

import (
	"cmp"
	"slices"
	"strings"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/account"
	"github.com/thronggrid/throng/grid/account/signin"
)

var socialMethods = slices.Concat(
	emailProviderMethods(account.Apple, "Apple"),
	emailProviderMethods(account.Google, "Google"),
	providerMethods[instantCredential](account.FacebookInstant, "FacebookInstantGame"),
	providerMethods[gameCenterCredential](account.GameCenter, "GameCenter"),
	facebookMethods(),
	steamMethods(),
)

// socialCredential is a request message that holds a provider's credential.
type socialCredential interface {
	proof(provider string) signin.Credential
	vars() map[string]string
}

type tokenCredential struct {
	Token string            `json:"token" pb:"1" text:"credential"`
	Vars  map[string]string `json:"vars" pb:"2"`
}

type instantCredential struct {
	SignedPlayerInfo string            `json:"signed_player_info" pb:"1" text:"credential"`
	Vars             map[string]string `json:"vars" pb:"2"`
}

type gameCenterCredential struct {
	PlayerID  string            `json:"player_id" pb:"1" text:"credential"`
	BundleID  string            `json:"bundle_id" pb:"2" text:"credential"`
	Timestamp int64             `json:"timestamp_seconds,string" pb:"3"`
	Salt      string            `json:"salt" pb:"4" text:"credential"`
	Signature string            `json:"signature" pb:"5" text:"credential"`
	KeyURL    string            `json:"public_key_url" pb:"6" text:"credential"`
	Vars      map[string]string `json:"vars" pb:"7"`
}

func (q tokenCredential) vars() map[string]string      { return q.Vars }
func (q instantCredential) vars() map[string]string    { return q.Vars }
func (q gameCenterCredential) vars() map[string]string { return q.Vars }

func (q tokenCredential) proof(provider string) signin.Credential {
	return signin.Credential{Provider: provider, Token: q.Token}
}

func (q instantCredential) proof(provider string) signin.Credential {
	return signin.Credential{Provider: provider, Token: q.SignedPlayerInfo}
}

func (q gameCenterCredential) proof(provider string) signin.Credential {
	return signin.Credential{Provider: provider, GameCenter: signin.GameCenterProof{
		PlayerID: q.PlayerID, BundleID: q.BundleID, Timestamp: q.Timestamp, Salt: q.Salt,
		Signature: q.Signature, KeyURL: q.KeyURL}}
}

type syncLoginRequest struct {
	loginRequest[tokenCredential]
	Sync *bool `json:"sync" pb:"4,value"`
}

type syncLinkRequest struct {
	Account tokenCredential `json:"account" pb:"1"`
	Sync    *bool           `json:"sync" pb:"2,value"`
}

type emailLoginRequest struct {
	loginRequest[tokenCredential]
	ImportEmail *bool `json:"import_email" pb:"4,value"`
}

// emailLinkRequest keeps the message of Nakama 3.40, which later versions wrap in another.
type emailLinkRequest struct {
	tokenCredential
	ImportEmail *bool `json:"import_email" pb:"-" query:"only"`
}

type facebookLoginRequest struct {
	syncLoginRequest
	ImportEmail *bool `json:"import_email" pb:"5,value"`
}

type facebookLinkRequest struct {
	syncLinkRequest
	ImportEmail *bool `json:"import_email" pb:"3,value"`
}

type importFriendsRequest struct {
	Account tokenCredential `json:"account" pb:"1"`
	Reset   *bool           `json:"reset" pb:"2,value"`
}

// providerMethods returns a provider's methods to log in, link and unlink, in that order.
func providerMethods[C socialCredential](provider, name string) []Method {
	end := strings.ToLower(name)
	return []Method{{
		Name: "Authenticate" + name, Route: "POST /v2/account/authenticate/" + end,
		Body: "account", Login: true,
		Handler: Handle(func(c *Call, q *loginRequest[C]) (Session, error) {
			return q.signIn(c, q.Account.proof(provider), q.Account.vars(), signin.Imports{})
		}),
	}, {
		Name: "Link" + name, Route: "POST /v2/account/link/" + end, Body: "*",
		Handler: Handle(func(c *Call, q *C) (Empty, error) {
			return Empty{}, c.signin().Link(c.Caller.User, (*q).proof(provider), signin.Imports{})
		}),
	}, {
		Name: "Unlink" + name, Route: "POST /v2/account/unlink/" + end, Body: "*",
		Handler: Handle(func(c *Call, q *C) (Empty, error) {
			return Empty{}, c.signin().Unlink(c.Caller.User, (*q).proof(provider))
		}),
	}}
}

// emailProviderMethods returns the methods of a provider that also has email addresses. A link
// imports the address only on request, because it did not before that field existed.
func emailProviderMethods(provider, name string) []Method {
	all := providerMethods[tokenCredential](provider, name)
	login, link := &all[0], &all[1]
	login.Handler = Handle(func(c *Call, q *emailLoginRequest) (Session, error) {
		imports := signin.Imports{Email: valueOr(q.ImportEmail, true)}
		return q.signIn(c, q.Account.proof(provider), q.Account.Vars, imports)
	})
	link.Handler = Handle(func(c *Call, q *emailLinkRequest) (Empty, error) {
		imports := signin.Imports{Email: valueOr(q.ImportEmail, false)}
		return Empty{}, c.signin().Link(c.Caller.User, q.proof(provider), imports)
	})
	return all
}

func facebookMethods() []Method {
	const provider = account.Facebook
	all := providerMethods[tokenCredential](provider, "Facebook")
	login, link := &all[0], &all[1]
	login.Handler = Handle(func(c *Call, q *facebookLoginRequest) (Session, error) {
		imports := signin.Imports{Friends: valueOr(q.Sync, false),
			Email: valueOr(q.ImportEmail, true)}
		return q.signIn(c, q.Account.proof(provider), q.Account.Vars, imports)
	})
	link.Body = "account"
	link.Handler = Handle(func(c *Call, q *facebookLinkRequest) (Empty, error) {
		imports := signin.Imports{Friends: valueOr(q.Sync, true),
			Email: valueOr(q.ImportEmail, false)}
		return Empty{}, c.signin().Link(c.Caller.User, q.Account.proof(provider), imports)
	})
	return append(all, importFriendsMethod(provider, "Facebook"))
}

func steamMethods() []Method {
	const provider = account.Steam
	all := providerMethods[tokenCredential](provider, "Steam")
	login, link := &all[0], &all[1]
	login.Handler = Handle(func(c *Call, q *syncLoginRequest) (Session, error) {
		imports := signin.Imports{Friends: valueOr(q.Sync, false)}
		return q.signIn(c, q.Account.proof(provider), q.Account.Vars, imports)
	})
	link.Handler = Handle(func(c *Call, q *syncLinkRequest) (Empty, error) {
		imports := signin.Imports{Friends: valueOr(q.Sync, true)}
		return Empty{}, c.signin().Link(c.Caller.User, q.Account.proof(provider), imports)
	})
	return append(all, importFriendsMethod(provider, "Steam"))
}

func importFriendsMethod(provider, name string) Method {
	return Method{
		Name: "Import" + name + "Friends", Route: "POST /v2/friend/" + provider, Body: "account",
		Handler: Handle(func(c *Call, q *importFriendsRequest) (Empty, error) {
			proof := q.Account.proof(provider)
			return Empty{}, c.signin().ImportFriends(c.Caller.User, proof, valueOr(q.Reset, false))
		}),
	}
}

func (c *Call) signin() signin.Client {
	return signin.Client{Providers: c.Social, Game: c.GameLogins, Accounts: &c.Accounts,
		Context: c.Context, Grant: c.Peer.Grant}
}

// signIn serves a login with a provider's credential.
func (q *loginRequest[_]) signIn(
	c *Call, proof signin.Credential, vars map[string]string, imports signin.Imports,
) (out Session, err error) {
	if err := cmp.Or(c.Tokens.CheckVars(vars), q.checkUsername()); err != nil {
		return out, err
	}
	imports.Friends = imports.Friends && c.CheckGate(grid.ID{}, vars) == nil
	var added map[string]string
	x, created, err := c.Rules.LogIn(c.versionOf(vars), valueOr(q.Create, true),
		func(create bool) (*account.Account, bool, error) {
			l, err := c.signin().Login(proof, signin.LoginOptions{
				Create: create, Username: q.Username, Imports: imports})
			added = l.Vars
			return l.Account, l.Created, err
		})
	if err != nil {
		return out, err
	}
	claims, err := providerClaims(c.Tokens, added, vars)
	if err != nil && c.Social != nil {
		c.Social.Skipped(proof.Provider, "keep all session variables", err)
	}
	c.Caller.User = x.User
	return startSession(c, x, claims, created)
}
