// Package signin logs players in with social providers, links those providers to accounts, and
// imports friends from them. API calls and script functions share it. Package netio/social verifies
// the credentials.
//
// A single-use credential counts as used only when its login or link has succeeded. A client can
// therefore send it again after an error, such as "account not found" or "already in use".
package signin

import (
	"cmp"
	"context"

	"github.com/thronggrid/throng/grid/account"
	"github.com/thronggrid/throng/grid/fault"
)

// Providers gives access to the configured login providers. Its errors are safe to show to players.
type Providers interface {
	// Configured reports whether a provider, such as account.Apple, is enabled.
	Configured(provider string) bool
	// IssuerOf returns the OpenID Connect provider that a token claims to come from, or "".
	IssuerOf(token string) string
	// Verify checks a credential. The error is UNAUTHENTICATED for an invalid credential, and
	// UNAVAILABLE if the provider cannot be reached.
	Verify(ctx context.Context, c Credential) (Player, error)
	// Replayed counts a valid credential that was refused because it had been used before.
	Replayed(provider string)
	// Skipped reports that an optional step of a login or link has failed.
	Skipped(provider, step string, err error)
}

// Credential is a client's proof that the player is signed in with a provider.
type Credential struct {
	Provider   string
	Token      string // not for Game Center; for the game's own providers, a JSON object
	GameCenter GameCenterProof
}

// GameCenterProof is an identity signature from Apple's GameKit, with the values that it covers.
type GameCenterProof struct {
	PlayerID, BundleID      string
	Timestamp               int64
	Salt, Signature, KeyURL string
}

// Player is a provider's description of the owner of a valid credential. Only ID is always set.
type Player struct {
	ID            string
	PreviousID    string // an ID that the provider has replaced
	Name, Picture string
	Email         string            // set only if the provider has verified it
	Use           account.SingleUse // zero if the credential may be reused
	// Friends fetches the provider's IDs of the player's friends, if the provider has them.
	Friends func(context.Context) ([]string, error)

	// Only the game's own providers set these.
	Username     string            // for a new account; not validated
	Vars         map[string]string // for the session
	ResetFriends bool              // an import of friends ends all other friendships
	Unusable     error             // why optional parts of the provider's result were left out
}

var labels = map[string]string{account.Apple: "Apple", account.Facebook: "Facebook",
	account.FacebookInstant: "Facebook Instant Game", account.GameCenter: "GameCenter",
	account.Google: "Google", account.Steam: "Steam"}

// Label returns a provider's name as Nakama's error messages spell it.
func Label(provider string) string {
	if name, isGame := account.GameProviderName(provider); isGame {
		return name
	}
	return cmp.Or(labels[provider], "OpenID Connect")
}

// missing returns Nakama's name for the first required field that is empty, or "" if all are set.
func (c Credential) missing() string {
	switch {
	case c.Provider == account.GameCenter:
		return c.GameCenter.missing()
	case c.Token != "":
		return ""
	case c.Provider == account.Apple:
		return "Apple ID token"
	case c.Provider == account.FacebookInstant:
		return "Signed Player Info for a Facebook Instant Game"
	}
	return Label(c.Provider) + " access token"
}

func (p GameCenterProof) missing() string {
	for _, field := range [][2]string{{"bundle ID", p.BundleID}, {"player ID", p.PlayerID},
		{"public key URL", p.KeyURL}, {"salt", p.Salt}, {"signature", p.Signature}} {
		if field[1] == "" {
			return "GameCenter " + field[0]
		}
	}
	if p.Timestamp == 0 {
		return "GameCenter timestamp"
	}
	return ""
}

// explain puts Nakama's message in front of the reason for which a credential was refused. It
// returns other errors unchanged.
func explain(provider string, err error) error {
	if fault.CodeOf(err) != fault.Unauthenticated {
		return err
	}
	return fault.New(fault.Unauthenticated, "Could not authenticate %s profile. Reason: %s.",
		Label(provider), fault.Of(err).Message)
}
