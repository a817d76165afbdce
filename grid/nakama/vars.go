package nakama

import (
	"cmp"
	"maps"
	"slices"
	"sort"
	"strings"

	"github.com/thronggrid/throng/grid/account"
	"github.com/thronggrid/throng/grid/maintenance"
)

// A session's variables come from the client and from a login provider. Server code trusts the
// provider's, so the refresh token lists their names, and the client can change only the others.

// clientClaims returns the claims of a login whose variables are all the client's.
func clientClaims(vars map[string]string) Claims {
	return Claims{Vars: vars, ProviderVars: []string{}}
}

// providerClaims returns the claims of a login with a provider's variables and the client's. If
// they do not fit into a token, it leaves some out and also returns the reason. The client's go
// first, so that a client cannot push out the provider's. The game's version always stays, because
// the gate refuses a session without it.
func providerClaims(t Tokens, provided, fromClient map[string]string) (Claims, error) {
	if len(provided) == 0 {
		return clientClaims(fromClient), nil
	}
	own := maps.Clone(fromClient)
	maps.DeleteFunc(own, func(name, _ string) bool {
		_, isProvided := provided[name]
		return isProvided
	})
	c := Claims{Vars: maps.Clone(provided), ProviderVars: slices.Sorted(maps.Keys(provided))}
	maps.Copy(c.Vars, own)
	tooLarge := c.checkVars(t, c.Vars)
	if tooLarge == nil {
		return c, nil
	}
	// A variable that is left out stays in the list, or the client could supply it.
	version, hasVersion := c.Vars[maintenance.VersionVariable]
	c.Vars = map[string]string{}
	if hasVersion {
		start := version[:min(len(version), versionBytesMax)]
		c.Vars[maintenance.VersionVariable] = strings.ToValidUTF8(start, "")
	}
	c.addWhatFits(t, provided)
	c.addWhatFits(t, own)
	return c, tooLarge
}

// versionBytesMax is the room that a login keeps for the game's version, as in a hello.
const versionBytesMax = 64

// checkVars returns an error unless a token can hold vars, with any version that a refresh may set.
func (c *Claims) checkVars(t Tokens, vars map[string]string) error {
	padded := maps.Clone(vars)
	missing := max(0, versionBytesMax-len(vars[maintenance.VersionVariable]))
	padded[maintenance.VersionVariable] += strings.Repeat("0", missing)
	return t.CheckVars(padded, c.ProviderVars...)
}

// addWhatFits adds as many variables as a token can hold, the shortest first. It leaves the
// game's version as it is.
func (c *Claims) addWhatFits(t Tokens, vars map[string]string) {
	names := slices.SortedFunc(maps.Keys(vars), func(a, b string) int {
		return cmp.Or(len(a)+len(vars[a])-len(b)-len(vars[b]), cmp.Compare(a, b))
	})
	names = slices.DeleteFunc(names,
		func(name string) bool { return name == maintenance.VersionVariable })
	withFirst := func(n int) map[string]string {
		all := maps.Clone(c.Vars)
		for _, name := range names[:n] {
			all[name] = vars[name]
		}
		return all
	}
	fitting := sort.Search(len(names), func(i int) bool {
		return c.checkVars(t, withFirst(i+1)) != nil
	})
	c.Vars = withFirst(fitting)
}

// replaceClientVars replaces the client's variables at a refresh, and keeps the provider's.
func (c *Claims) replaceClientVars(x *account.Account, fromClient map[string]string) {
	if c.ProviderVars == nil {
		c.ProviderVars = guessProviderVars(x, c.Vars)
	}
	vars := maps.Clone(fromClient)
	for _, name := range c.ProviderVars {
		delete(vars, name)
		if value, found := c.Vars[name]; found {
			vars[name] = value
		}
	}
	c.Vars = vars
}

// guessProviderVars returns the variables that a provider may have set, for a token from Nakama or
// from a release that did not record them. The game's version must stay current to pass the gate.
func guessProviderVars(x *account.Account, vars map[string]string) []string {
	names := []string{}
	if !x.HasGameLogin() {
		return names
	}
	for _, name := range slices.Sorted(maps.Keys(vars)) {
		if name != maintenance.VersionVariable {
			names = append(names, name)
		}
	}
	return names
}
