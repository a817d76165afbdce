package signin

import (
	"context"

	"github.com/thronggrid/throng/grid/account"
	"github.com/thronggrid/throng/grid/fault"
)

// GameProviders gives access to the login providers that the game's modules have registered.
type GameProviders interface {
	// VerifyLogin passes a client's JSON object to the named provider. Its errors are safe to show
	// to players.
	VerifyLogin(ctx context.Context, name, payload string) (Player, error)
}

// ErrNoProvider returns the error for a name that no module has registered.
func ErrNoProvider(name string) error {
	return fault.New(fault.NotFound, "Authentication provider %q is not registered.", name)
}

// GameCredential returns the credential for one of the game's own providers. The payload is a JSON
// object, or "" for Client.Unlink.
func GameCredential(name, payload string) (Credential, error) {
	provider, err := account.GameProvider(name)
	return Credential{Provider: provider, Token: payload}, err
}

func (c Client) verifyWithGame(name, payload string) (Player, error) {
	if c.Game == nil {
		return Player{}, ErrNoProvider(name)
	}
	p, err := c.Game.VerifyLogin(c.Context(), name, payload)
	c.optional(account.GamePrefix+name, "read the provider's result", p.Unusable)
	return p, err
}
