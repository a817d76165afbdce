package nakama

import (
	"maps"
	"testing"

	"github.com/thronggrid/throng/grid/account"
)

// Tokens of earlier releases do not name the provider's variables.
func TestRefreshOfATokenWithoutProviderVars(t *testing.T) {
	type vars = map[string]string
	fromClient := vars{"rank": "forged", "game_version": "2", "new": "b"}
	for provider, want := range map[string]vars{
		account.GamePrefix + "discord": {"rank": "gold", "guild": "a", "game_version": "2", "new": "b"},
		account.Device:                 fromClient,
	} {
		x := &account.Account{Identities: []account.Identity{{Provider: provider, ID: "1"}}}
		c := Claims{Vars: vars{"rank": "gold", "guild": "a", "game_version": "1"}}
		c.replaceClientVars(x, vars{"game_version": "1.5", "new": "a"})
		c.replaceClientVars(x, fromClient)
		if !maps.Equal(c.Vars, want) {
			t.Errorf("%s: got %v, want %v", provider, c.Vars, want)
		}
	}
}
