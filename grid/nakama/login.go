package nakama

import (
	"cmp"
	"strings"

	"github.com/thronggrid/throng/grid/account"
	"github.com/thronggrid/throng/grid/account/signin"
)

var loginMethods = []Method{
	{Name: "AuthenticateCustom", Route: "POST /v2/account/authenticate/custom", Body: "account",
		Login: true, Handler: authenticateID(account.Custom)},
	{Name: "AuthenticateDevice", Route: "POST /v2/account/authenticate/device", Body: "account",
		Login: true, Handler: authenticateID(account.Device)},
	{Name: "AuthenticateEmail", Route: "POST /v2/account/authenticate/email", Body: "account",
		Login: true, Handler: Handle(authenticateEmail)},
}

type loginRequest[Credential any] struct {
	Account  Credential `json:"account" pb:"1"`
	Create   *bool      `json:"create" pb:"2,value"`
	Username string     `json:"username" pb:"3"`
}

type idCredential struct {
	ID   string            `json:"id" pb:"1" text:"credential"`
	Vars map[string]string `json:"vars" pb:"2"`
}

type emailCredential struct {
	Email    string            `json:"email" pb:"1" text:"credential"`
	Password string            `json:"password" pb:"2" text:"credential"`
	Vars     map[string]string `json:"vars" pb:"3"`
}

// authenticateID returns the handler for logins with a custom ID or a device ID.
func authenticateID(provider string) Handler {
	return Handle(func(c *Call, q *loginRequest[idCredential]) (out Session, err error) {
		if proof, ok := signin.OIDC(c.Social, provider, q.Account.ID); ok {
			return q.signIn(c, proof, q.Account.Vars, signin.Imports{Email: true})
		}
		id, err := identityOf(c, provider, q.Account.ID)
		if err := cmp.Or(c.Tokens.CheckVars(q.Account.Vars), err, q.checkUsername()); err != nil {
			return out, err
		}
		c.Caller.User = id.User()
		r := account.Registration{Identity: id, Name: q.Username}
		x, created, err := c.Rules.LogIn(c.versionOf(q.Account.Vars), valueOr(q.Create, true),
			func(create bool) (*account.Account, bool, error) {
				return c.Accounts.Login(c.Context(), r, create)
			})
		if err != nil {
			return out, err
		}
		return startSession(c, x, clientClaims(q.Account.Vars), created)
	})
}

func (q *loginRequest[_]) checkUsername() error {
	if q.Username == "" {
		return nil
	}
	return account.CheckName(q.Username)
}

// identityOf validates a login ID. A custom ID may be a token from the game's own account service,
// because Nakama's clients have no other way to send one.
func identityOf(c *Call, provider, id string) (account.Identity, error) {
	isToken := strings.HasPrefix(id, "eyJ") && strings.Count(id, ".") == 2
	if provider == account.Custom && isToken && c.VerifyExternal != nil {
		return c.VerifyExternal(id)
	}
	return account.NewIdentity(provider, id)
}

// startSession issues tokens to an authenticated player.
func startSession(
	c *Call, x *account.Account, claims Claims, created bool,
) (out Session, err error) {
	// In single-session mode, end the player's other sessions. Skip this for a new account or a
	// temporary one (version 0), which has no recorded sessions.
	if c.SingleSession && !created && x.Version > 0 {
		if x, err = c.Accounts.LoginAlone(c.Context(), x); err != nil {
			return out, err
		}
	}
	out, err = issueTokens(c, x, claims)
	out.Created = created
	return out, err
}
