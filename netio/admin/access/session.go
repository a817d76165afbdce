package access

import (
	"cmp"
	"net/http"
	"slices"
	"strings"
	"time"

	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/netio/admin/route"
)

const (
	// SessionsMax is the maximum number of sessions of one staff account.
	SessionsMax = 16
	// SessionLifeMax is the time after a login at which a staff session ends.
	SessionLifeMax = 12 * time.Hour

	sessionCookie = "throng_session"
)

// member is the stored form of a staff account.
type member struct {
	Name      string     `json:"name"`
	Kind      string     `json:"kind"` // route.ByPassword, route.ByOIDC or route.ByLink
	Role      route.Role `json:"role"`
	Disabled  bool       `json:"disabled,omitempty"`
	Created   time.Time  `json:"created"`
	LastLogin time.Time  `json:"last_login,omitzero"`
	Sessions  []session  `json:"sessions,omitempty"` // oldest first
	Browsers  []string   `json:"browsers,omitempty"` // hashes of browserCookie values

	Scopes []route.Scope `json:"scopes,omitempty"` // see StaffAccount.Scopes

	Password []byte `json:"password,omitempty"` // an Argon2id hash
	// Throttle grows by attemptInterval with each failed login; see chargeAttempt.
	Throttle time.Time `json:"throttle,omitzero"`
	Codes    codes     `json:"codes,omitzero"`

	Subject string    `json:"subject,omitempty"` // the hash of the OpenID issuer and subject
	Link    string    `json:"link,omitempty"`    // the hash of the login link, until it is used
	Expires time.Time `json:"expires,omitzero"`  // when the account of a login link ends
}

type session struct {
	Hash    string    `json:"hash"`
	Expires time.Time `json:"expires"`
}

func (m *member) actor() route.Actor {
	scopes := slices.DeleteFunc(m.Role.Scopes(),
		func(s route.Scope) bool { return len(m.Scopes) > 0 && !slices.Contains(m.Scopes, s) })
	return route.Actor{Kind: m.Kind, Name: m.Name, Role: m.Role, Scopes: scopes}
}

// SessionOf returns the secret in a request's session cookie, or "" if there is none.
func SessionOf(r *http.Request) string { return cookieOf(r, sessionCookie) }

// isCallers reports whether the request was sent in this session.
func (s session) isCallers(c *route.Call) bool { return s.Hash == hashOf(SessionOf(c.Request)) }

// endOtherSessions ends all of the account's sessions except the caller's.
func (m *member) endOtherSessions(c *route.Call) {
	m.Sessions = slices.DeleteFunc(m.Sessions, func(s session) bool { return !s.isCallers(c) })
}

var errSession = fault.New(fault.Unauthenticated, "the session has ended: log in again")

// IdentifySession sets c.Actor from the request's session cookie. An account that must still set up
// one-time codes gets no scopes.
func IdentifySession(c *route.Call) error {
	m, _, err := members.get(c, nameIn(SessionOf(c.Request)))
	if err != nil {
		return err
	}
	if !slices.ContainsFunc(m.Sessions, func(s session) bool {
		return s.isCallers(c) && now(c).Before(s.Expires)
	}) {
		c.Target(m.Name)
		return c.Refuse(errSession)
	}
	actor := m.actor()
	if m.Kind == route.ByPassword && !m.Codes.enabled() {
		if policy, _, err := policies.get(c, ""); err != nil {
			return err
		} else if policy.RequireCodes {
			actor.Scopes = nil
		}
	}
	c.Actor = actor
	return nil
}

// startSession logs the caller in to an account if admit returns nil. Admit may change the account,
// which is zero if it does not exist.
func startSession(c *route.Call, name string, admit func(*member) error) error {
	secret := newSecret(name)
	var actor route.Actor
	var browser string
	err := members.put(c, name, func(m *member, _ bool) error {
		if err := admit(m); err != nil {
			return c.Refuse(err)
		}
		if m.Disabled {
			return c.Refuse(fault.New(fault.Unauthenticated, "this account is disabled"))
		}
		actor, browser, m.LastLogin = m.actor(), m.rememberBrowser(c), now(c)
		m.Sessions = append(m.Sessions[max(0, len(m.Sessions)-SessionsMax+1):],
			session{hashOf(secret), now(c).Add(SessionLifeMax)})
		return nil
	})
	if err != nil {
		return err
	}
	c.Actor = actor
	setCookie(c, sessionCookie, secret, SessionLifeMax, http.SameSiteStrictMode)
	if browser != "" { // Lax, so that it is also sent when an OpenID provider redirects back
		setCookie(c, browserCookie, browser, browserLife, http.SameSiteLaxMode)
	}
	return nil
}

// setCookie sets a cookie that scripts cannot read. A negative life deletes the cookie. Browsers
// send cookies to every port of a host, so the path keeps it away from the game API and its hooks.
func setCookie(c *route.Call, name, value string, life time.Duration, site http.SameSite) {
	// A proxy may have replaced the Host header, so only the Origin header shows that the browser
	// uses plain HTTP, for example through an SSH tunnel.
	origin := cmp.Or(c.Request.Header.Get("Origin"), serviceOf(c).options.URL)
	http.SetCookie(c.Writer, &http.Cookie{Name: name, Value: value, Path: "/admin",
		MaxAge: int(life.Seconds()), HttpOnly: true, SameSite: site,
		Secure: strings.HasPrefix(origin, "https:")})
}
