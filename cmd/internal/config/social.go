package config

import (
	"errors"
	"math"
	"time"

	"github.com/thronggrid/throng/grid/account"
	"github.com/thronggrid/throng/netio/social"
)

// Social configures logins with social providers and OpenID Connect issuers.
type Social struct {
	AppleClientIDs        []string
	GoogleClientIDs       []string
	GoogleCredentialsFile string
	FacebookAppIDs        []string
	FacebookSecretFile    string
	InstantSecretFile     string
	GameCenterBundleIDs   []string
	SteamAppID            int64
	SteamKeyFile          string
	SteamIdentity         string
	Issuers               []string

	SignatureAgeMax time.Duration
	SingleUse       []string
	RetryWindow     time.Duration
}

func (s *Social) keys() []Key {
	keys := append(s.providerKeys(), Key{
		Name:  "social_signature_age_max",
		Doc:   "maximum `age` of a signature from Game Center or Facebook Instant Games",
		value: span(&s.SignatureAgeMax, 10*time.Minute, time.Second, 30*24*time.Hour, ""),
	}, Key{
		Name: "social_single_use",
		Doc: "`providers` whose credentials are refused once they have been used, or none " +
			"(default apple,facebookinstant,gamecenter,steam)",
		value: &list{at: &s.SingleUse, check: checkSingleUse},
	}, Key{
		Name: "social_retry_window",
		Doc: "`time` for which a single-use credential stays valid after its first use, so that " +
			"clients can retry",
		value: span(&s.RetryWindow, time.Minute, 0, time.Hour, ""),
	})
	for i := range keys {
		keys[i].Reloadable, keys[i].Secret = true, keys[i].File()
	}
	return keys
}

func (s *Social) providerKeys() []Key {
	return []Key{{
		Name:  "apple_client_ids",
		Doc:   "bundle `IDs` and Services IDs whose Sign in with Apple tokens are accepted",
		value: &list{at: &s.AppleClientIDs},
	}, {
		Name:  "google_client_ids",
		Doc:   "OAuth client `IDs` whose Google ID tokens are accepted",
		value: &list{at: &s.GoogleClientIDs},
	}, {
		Name: "google_credentials_file",
		Doc: "JSON `file` of the OAuth client that redeems Play Games codes; ID tokens for this " +
			"client are accepted too",
		value: file(&s.GoogleCredentialsFile),
	}, {
		Name:  "facebook_app_ids",
		Doc:   "app `IDs` whose Facebook access tokens and Limited Login tokens are accepted",
		value: &list{at: &s.FacebookAppIDs},
	}, {
		Name:  "facebook_app_secret_file",
		Doc:   "`file` with the Facebook app's secret, if the app requires it for API calls",
		value: file(&s.FacebookSecretFile),
	}, {
		Name:  "facebook_instant_secret_file",
		Doc:   "`file` with the app secrets that verify Instant Games logins, one per line",
		value: file(&s.InstantSecretFile),
	}, {
		Name:  "gamecenter_bundle_ids",
		Doc:   "bundle `IDs` whose Game Center signatures are accepted",
		value: &list{at: &s.GameCenterBundleIDs},
	}, {
		Name:  "steam_app_id",
		Doc:   "app `ID` whose Steam tickets are accepted",
		value: whole(&s.SteamAppID, 0, 0, math.MaxUint32, ""),
	}, {
		Name:  "steam_publisher_key_file",
		Doc:   "`file` with the publisher key for Steam's Web API",
		value: file(&s.SteamKeyFile),
	}, {
		Name:  "steam_identity",
		Doc:   "`identity` that the game passes to Steam's GetAuthTicketForWebApi, if any",
		value: &text{at: &s.SteamIdentity},
	}, {
		Name: "oidc_issuers",
		Doc: "OpenID Connect `issuers` whose ID tokens are accepted as custom IDs; each is a " +
			"name, a URL and client IDs, separated by spaces",
		value: &list{at: &s.Issuers, check: func(text string) error {
			_, err := social.ParseIssuer(text)
			return err
		}},
	}}
}

func checkSingleUse(provider string) error {
	_, isGame := account.GameProviderName(provider)
	if provider != "none" && (isGame || !account.IsSocial(provider)) {
		return errors.New("want apple, facebook, facebookinstant, gamecenter, google, steam, " +
			"oidc-NAME or none")
	}
	return nil
}

// check reports incomplete providers and duplicate issuers.
func (s *Social) check(c *Config) (wrong Mistakes) {
	require := func(missing bool, key, other string) {
		if missing {
			wrong = append(wrong, c.mistake(key, " requires %s", c.origins[key].spell(other)))
		}
	}
	require(s.SteamAppID != 0 && s.SteamKeyFile == "", "steam_app_id", "steam_publisher_key_file")
	require(s.SteamAppID == 0 && s.SteamKeyFile != "", "steam_publisher_key_file", "steam_app_id")
	require(s.FacebookSecretFile != "" && len(s.FacebookAppIDs) == 0,
		"facebook_app_secret_file", "facebook_app_ids")
	seen := map[string]bool{}
	for _, text := range s.Issuers {
		i, _ := social.ParseIssuer(text) // validated when the key was set
		if seen[i.Provider] || seen[i.URL] {
			wrong = append(wrong, c.mistake("oidc_issuers", ": %q repeats a name or URL", text))
		}
		seen[i.Provider], seen[i.URL] = true, true
	}
	return wrong
}
