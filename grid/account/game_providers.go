package account

import (
	"slices"
	"strings"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/fault"
)

const (
	// GamePrefix, followed by the name under which a module has registered a login provider, is the
	// provider of its identities. The prefix keeps these public ids apart from all other logins.
	GamePrefix = "game-"
	// gameProviderLevel is the feature level that introduced the game's own providers. Only from
	// then on may a provider exceed providerBytesMax.
	gameProviderLevel = 6
	// GameProviderBytesMax is the maximum length of such a provider's name, and of its ids.
	GameProviderBytesMax = 128
)

// GameProvider returns the provider of the identities that the named provider of the game
// verifies. Names ignore case.
func GameProvider(name string) (string, error) {
	if err := checkID("Provider name", name, 1, GameProviderBytesMax); err != nil {
		return "", err
	}
	if strings.Contains(name, ":") { // grid.UserID puts it between the provider and the id
		return "", fault.New(fault.InvalidArgument, "Provider name invalid, no colon allowed.")
	}
	return GamePrefix + strings.ToLower(name), nil
}

// GameProviderName reverses GameProvider. It reports whether the provider is one of the game's.
func GameProviderName(provider string) (name string, ok bool) {
	name, ok = strings.CutPrefix(provider, GamePrefix)
	if !ok {
		return "", false
	}
	stored, _ := GameProvider(name)
	return name, stored == provider
}

// HasGameLogin reports whether the account has a login with one of the game's own providers.
func (x *Account) HasGameLogin() bool {
	return slices.ContainsFunc(x.Identities,
		func(i Identity) bool { return strings.HasPrefix(i.Provider, GamePrefix) })
}

// NewGameIdentity validates and returns an identity from one of the game's own providers.
func NewGameIdentity(name, id string) (Identity, error) {
	provider, err := GameProvider(name)
	if err != nil {
		return Identity{}, err
	}
	return Identity{provider, id}, checkID("Provider user ID", id, 1, GameProviderBytesMax)
}

// checkLevel refuses an identity that older replicas cannot decode, with the same error as theirs.
func (i Identity) checkLevel(t *grid.Turn) error {
	if len(i.Provider) > providerBytesMax && t.FeatureLevel < gameProviderLevel {
		return i.invalid()
	}
	return nil
}
