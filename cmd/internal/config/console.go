package config

import (
	"errors"
	"regexp"
	"strings"
	"unicode"
)

// Console configures how staff reach the console and log in.
type Console struct {
	URL string // empty if browsers use an IP address or localhost

	OIDCIssuer           string // empty disables OpenID Connect
	OIDCClientID         string
	OIDCClientSecretFile string
	OIDCScopes           []string
	OIDCRoleClaim        string
	OIDCRoles            []string
}

func (o *Console) keys() []Key {
	return []Key{{
		Name: "console_url",
		Doc: "`URL` at which browsers reach the HTTP port, such as https://ops.example.com " +
			"(default: only IP addresses and localhost)",
		value: &text{at: &o.URL, check: optional(checkConsoleURL)},
	}, {
		Name:  "oidc_issuer",
		Doc:   "issuer `URL` of an OpenID Connect provider for staff logins (default none)",
		value: &text{at: &o.OIDCIssuer, check: optional(checkIssuer)},
	}, {
		Name:  "oidc_client_id",
		Doc:   "the console's client id at the provider, as `text`",
		value: &text{at: &o.OIDCClientID, check: optional(checkWord)},
	}, {
		Name:   "oidc_client_secret_file",
		Doc:    "`file` with the console's client secret, which is read at each login",
		Secret: true,
		value:  file(&o.OIDCClientSecretFile),
	}, {
		Name:  "oidc_scopes",
		Doc:   "OpenID `scopes` to request in addition to openid and email, such as groups",
		value: &list{at: &o.OIDCScopes, check: checkWord},
	}, {
		Name:  "oidc_role_claim",
		Doc:   "`name` of the ID token's claim that decides the role",
		value: &text{at: &o.OIDCRoleClaim, def: "groups", check: checkWord},
	}, {
		Name: "oidc_roles",
		Doc: "`pairs` of a claim value and a role, such as helpdesk=support; a user without a " +
			"match cannot log in",
		value: &list{at: &o.OIDCRoles, check: checkRolePair},
	}}
}

// Origin returns URL as browsers send it in the Origin header.
func (o *Console) Origin() string {
	origin := strings.ToLower(strings.TrimSuffix(o.URL, "/"))
	if strings.HasPrefix(origin, "https:") {
		return strings.TrimSuffix(origin, ":443")
	}
	return strings.TrimSuffix(origin, ":80")
}

var (
	consoleURL = regexp.MustCompile(`^https?://([\w.-]+|\[[0-9a-fA-F:]+\])(:[0-9]+)?/?$`)
	issuerURL  = regexp.MustCompile(
		`^(https://[\w.-]+|http://(localhost|127\.0\.0\.1|\[::1\]))(:[0-9]+)?(/[^\s?#]*)?$`)
	rolePair = regexp.MustCompile(`^.+=(viewer|support|developer|admin)$`)
)

func checkConsoleURL(text string) error {
	if !consoleURL.MatchString(text) {
		return errors.New("want a URL without a path, such as https://ops.example.com")
	}
	return nil
}

func checkIssuer(text string) error {
	if !issuerURL.MatchString(text) {
		return errors.New("want a URL that begins with https://, or with http://localhost")
	}
	return nil
}

func checkRolePair(text string) error {
	if !rolePair.MatchString(text) {
		return errors.New(
			"want VALUE=ROLE, with the role observer, viewer, support, developer or admin")
	}
	return nil
}

func checkWord(text string) error {
	if text == "" || strings.ContainsFunc(text, unicode.IsSpace) {
		return errors.New("want one word, without spaces")
	}
	return nil
}

func (o *Console) check(c *Config) Mistakes {
	if o.OIDCIssuer == "" || o.URL != "" && o.OIDCClientID != "" && len(o.OIDCRoles) > 0 {
		return nil
	}
	spell := c.origins["oidc_issuer"].spell
	return Mistakes{c.mistake("oidc_issuer", " also needs %s, %s and %s",
		spell("console_url"), spell("oidc_client_id"), spell("oidc_roles"))}
}
