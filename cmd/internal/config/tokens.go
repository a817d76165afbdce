package config

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/thronggrid/throng/netio/credential"
)

// Tokens configures the player tokens that the node issues and the external JWTs that it accepts.
type Tokens struct {
	KeysFile    string
	SessionLife time.Duration
	RefreshLife time.Duration

	NakamaSessionKeyFile string
	NakamaRefreshKeyFile string
	NakamaKeysVerifyOnly bool

	JWTKeyFile      string
	ExtraJWTKeyFile string
	JWTAlgorithms   []string
	JWTIssuer       string
	JWTAudience     string
}

func (t *Tokens) keys() []Key {
	lives := credential.DefaultLifetimes()
	return []Key{{
		Name: "token_keys_file",
		Doc: "`file` with the keys that sign player tokens (default <data_dir>/token.keys, " +
			"generated on first start)",
		Secret: true,
		value:  file(&t.KeysFile),
	}, {
		Name: "session_token_life",
		Doc:  "`lifetime` of a session token",
		value: span(&t.SessionLife, lives.Session,
			credential.SessionLifeMin, credential.SessionLifeMax, ""),
	}, {
		Name: "refresh_token_life",
		Doc: "`lifetime` of a refresh token, at least session_token_life; the token is " +
			"single-use on the binary protocol and reusable over HTTP",
		value: span(&t.RefreshLife, lives.Refresh,
			credential.RefreshLifeMin, credential.RefreshLifeMax, ""),
	}, {
		Name: "nakama_session_key_file",
		Doc: "`file` with Nakama's session.encryption_key, to share session tokens " +
			"with Nakama and your own servers",
		Secret: true, Reloadable: true,
		value: file(&t.NakamaSessionKeyFile),
	}, {
		Name: "nakama_refresh_key_file",
		Doc: "`file` with Nakama's session.refresh_encryption_key, to share refresh " +
			"tokens with Nakama",
		Secret: true, Reloadable: true,
		value: file(&t.NakamaRefreshKeyFile),
	}, {
		Name: "nakama_keys_verify_only",
		Doc: "stop signing new tokens with Nakama's keys, so that the keys can be removed " +
			"after refresh_token_life",
		Reloadable: true,
		value:      &yesNo{at: &t.NakamaKeysVerifyOnly},
	}, {
		Name: "jwt_key_file",
		Doc: "`file` with the key that verifies JWTs from your account service: a PEM public key " +
			"or an HMAC secret",
		value: file(&t.JWTKeyFile),
	}, {
		Name:       "extra_jwt_key_file",
		Doc:        "`file` with a second key like jwt_key_file, accepted during a rotation",
		Reloadable: true,
		value:      file(&t.ExtraJWTKeyFile),
	}, {
		Name: "jwt_algorithms",
		Doc: "`names` of the accepted JWT algorithms, such as RS256,PS256 (default all that " +
			"match the key)",
		Reloadable: true,
		value:      &list{at: &t.JWTAlgorithms, check: checkAlgorithm},
	}, {
		Name:  "jwt_issuer",
		Doc:   "required `value` of a JWT's iss claim",
		value: &text{at: &t.JWTIssuer},
	}, {
		Name:  "jwt_audience",
		Doc:   "`value` that a JWT's aud claim must contain; without it, a JWT must have no aud",
		value: &text{at: &t.JWTAudience},
	}}
}

func checkAlgorithm(name string) error {
	if !slices.Contains(credential.Algorithms(), name) {
		return fmt.Errorf("unknown algorithm %q: want one of %s",
			shortened(name), strings.Join(credential.Algorithms(), ", "))
	}
	return nil
}

// check reports token settings that are invalid in combination, such as refresh tokens that expire
// before session tokens.
func (t *Tokens) check(c *Config) (wrong Mistakes) {
	if t.RefreshLife < t.SessionLife {
		wrong = append(wrong, c.mistake("refresh_token_life",
			" %s: session tokens live %s: want refresh tokens to live longer",
			formatDuration(int64(t.RefreshLife)), formatDuration(int64(t.SessionLife))))
	}
	if t.JWTKeyFile != "" {
		return wrong
	}
	for key, set := range map[string]bool{
		"extra_jwt_key_file": t.ExtraJWTKeyFile != "",
		"jwt_algorithms":     len(t.JWTAlgorithms) > 0,
		"jwt_issuer":         t.JWTIssuer != "",
		"jwt_audience":       t.JWTAudience != "",
	} {
		if set {
			wrong = append(wrong, c.mistake(key, " requires a verification key: set %s",
				c.origins[key].spell("jwt_key_file")))
		}
	}
	return wrong
}
