package access

import (
	"net/http"
	"slices"
	"time"

	"github.com/thronggrid/throng/netio/admin/route"
)

// Throttling alone would let anyone lock staff out by sending wrong passwords. A browser therefore
// gets a cookie when it logs in, and later logins with that cookie have attempts in reserve that
// strangers cannot use up. The cookie gives no other rights.
const (
	browserCookie = "throng_browser"
	browserLife   = 365 * 24 * time.Hour
	browsersMax   = 8 // per account; the oldest browser is forgotten first
)

// knowsBrowser reports whether the caller's browser has logged in to this account before.
func (m *member) knowsBrowser(c *route.Call) bool {
	return slices.Contains(m.Browsers, hashOf(cookieOf(c.Request, browserCookie)))
}

// rememberBrowser adds the caller's browser to the account, and returns the value for its cookie.
// It returns "" if no new cookie is needed.
func (m *member) rememberBrowser(c *route.Call) string {
	if m.Kind == route.ByLink || m.knowsBrowser(c) {
		return ""
	}
	secret := newSecret(m.Name)
	m.Browsers = append(m.Browsers[max(0, len(m.Browsers)-browsersMax+1):], hashOf(secret))
	return secret
}

// browserAccount returns the name of the account that knows the caller's browser, or "".
func browserAccount(c *route.Call) string {
	if name := nameIn(cookieOf(c.Request, browserCookie)); name != "" {
		if m, _, err := members.get(c, name); err == nil && m.knowsBrowser(c) {
			return name
		}
	}
	return ""
}

// cookieOf returns the value of a request's cookie, or "" if there is none.
func cookieOf(r *http.Request, name string) string {
	if cookie, err := r.Cookie(name); err == nil {
		return cookie.Value
	}
	return ""
}
