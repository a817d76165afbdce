package nakama

import (
	"errors"
	"fmt"
	"maps"
	"strings"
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

// smallTokens hold 500 bytes of variables.
type smallTokens struct{ Tokens }

func (smallTokens) CheckVars(vars map[string]string, names ...string) error {
	if len(fmt.Sprint(vars, names)) > 500 {
		return errors.New("too large")
	}
	return nil
}

func TestLoginKeepsTheGameVersion(t *testing.T) {
	provided := map[string]string{}
	for i := range 60 {
		provided[fmt.Sprint("k", i)] = "value"
		for _, version := range []string{"1.2", "1.2-" + strings.Repeat("x", 600)} {
			c, _ := providerClaims(smallTokens{}, provided, map[string]string{"game_version": version, "a": "b"})
			if !strings.HasPrefix(c.Vars["game_version"], "1.2") || c.Vars["k0"] != "value" {
				t.Fatalf("with %d variables, the login has %v", i+1, c.Vars)
			}
			c.replaceClientVars(nil, map[string]string{"game_version": "1.10.100-hotfix+build.20270104"})
			if err := (smallTokens{}).CheckVars(c.Vars, c.ProviderVars...); err != nil {
				t.Fatalf("with %d variables, a refresh cannot set a new version: %v", i+1, err)
			}
		}
	}
}
