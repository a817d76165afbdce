package nakama

import (
	"encoding/json"

	"github.com/thronggrid/throng/grid/account/signin"
)

// gameProviderMethods serve the login providers that the game's modules register.
var gameProviderMethods = []Method{
	{Name: "Authenticate", Route: "POST /v2/account/authenticate", Body: "account", Login: true,
		Handler: Handle(authenticateWithProvider)},
	{Name: "Link", Route: "POST /v2/account/link", Body: "*", Handler: Handle(linkProvider)},
	{Name: "Unlink", Route: "POST /v2/account/unlink", Body: "*", Handler: Handle(unlinkProvider)},
}

// ProviderIdentity is a player's login with one of the game's own providers.
type ProviderIdentity struct {
	Provider string `json:"provider" pb:"1"`
	UserID   string `json:"provider_user_id" pb:"2"`
}

type providerCredential struct {
	Provider string            `json:"provider" pb:"1" text:"credential"`
	Payload  Object            `json:"payload" pb:"2"`
	Vars     map[string]string `json:"vars" pb:"3"`
}

func (q *providerCredential) proof() (signin.Credential, error) {
	if q.Payload == nil {
		return signin.GameCredential(q.Provider, "{}")
	}
	payload, err := json.Marshal(q.Payload)
	if err != nil {
		return signin.Credential{}, invalid("invalid payload: %v", err)
	}
	return signin.GameCredential(q.Provider, string(payload))
}

func authenticateWithProvider(c *Call, q *loginRequest[providerCredential]) (Session, error) {
	proof, err := q.Account.proof()
	if err != nil {
		return Session{}, err
	}
	return q.signIn(c, proof, q.Account.Vars, signin.Imports{Friends: true})
}

func linkProvider(c *Call, q *providerCredential) (Empty, error) {
	proof, err := q.proof()
	if err != nil {
		return Empty{}, err
	}
	return Empty{}, c.signin().Link(c.Caller.User, proof, signin.Imports{Friends: true})
}

// unlinkProvider ignores the payload, so that a player can remove a login that no longer works.
func unlinkProvider(c *Call, q *providerCredential) (Empty, error) {
	proof, err := signin.GameCredential(q.Provider, "")
	if err != nil {
		return Empty{}, err
	}
	return Empty{}, c.signin().Unlink(c.Caller.User, proof)
}
