package account

import (
	"context"
	"slices"
	"strings"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/call"
	"github.com/thronggrid/throng/grid/fault"
)

// The social login providers. Only the server links their identities, after the provider has
// confirmed the player's credential.
const (
	Apple           = "apple"
	Facebook        = "facebook"
	FacebookInstant = "facebookinstant" // Facebook Instant Games
	GameCenter      = "gamecenter"
	Google          = "google" // a Google account or a Play Games player
	Steam           = "steam"

	// OIDCPrefix, followed by the configured name of an OpenID Connect issuer, is the provider of
	// that issuer's identities.
	OIDCPrefix = "oidc-"
)

// IsSocial reports whether provider is a social login provider, an OpenID Connect issuer, or one of
// the game's own providers.
func IsSocial(provider string) bool {
	if _, isGame := GameProviderName(provider); isGame {
		return true
	}
	name, isOIDC := strings.CutPrefix(provider, OIDCPrefix)
	return isOIDC && name != "" && len(provider) <= providerBytesMax ||
		new(SocialIDs).field(provider) != nil
}

// SocialIDs holds a player's ID with each social login provider. An ID is empty if the provider is
// not linked. As in Nakama, other players can see these IDs.
type SocialIDs struct{ Apple, Facebook, FacebookInstant, GameCenter, Google, Steam string }

// SocialIDsOf picks the social IDs out of an account's identities.
func SocialIDsOf(identities []Identity) (s SocialIDs) {
	for _, i := range identities {
		if id := s.field(i.Provider); id != nil {
			*id = i.ID
		}
	}
	return s
}

// field returns the field that holds a provider's ID, or nil if there is none.
func (s *SocialIDs) field(provider string) *string {
	switch provider {
	case Apple:
		return &s.Apple
	case Facebook:
		return &s.Facebook
	case FacebookInstant:
		return &s.FacebookInstant
	case GameCenter:
		return &s.GameCenter
	case Google:
		return &s.Google
	case Steam:
		return &s.Steam
	}
	return nil
}

// UsersOf returns the users who have the given IDs with a provider. It omits unknown IDs.
func (c *Client) UsersOf(ctx context.Context, provider string, ids []string) ([]grid.ID, error) {
	users := make([]grid.ID, len(ids))
	err := call.Each(len(ids), func(i int) error {
		x, err := c.Of(ctx, Identity{provider, ids[i]})
		if err == nil {
			users[i] = x.User
		} else if fault.CodeOf(err) != fault.NotFound {
			return err
		}
		return nil
	})
	return slices.DeleteFunc(users, func(id grid.ID) bool { return id == nobody }), err
}
