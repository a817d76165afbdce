package access

import (
	"bytes"
	"cmp"
	"crypto/rand"
	"strings"
	"time"

	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/netio/admin/route"
)

var loginRoutes = route.List(
	route.New(route.Spec{Name: "login.options", Pattern: "GET /admin/login",
		Doc: "List the ways to log in", Scope: route.Public}, loginOptions),
	Login, CreateLink, UseLink,
)

// The routes that start a session.
var (
	Login = route.New(route.Spec{Name: "login.password", Pattern: "POST /admin/login",
		Doc: "Log in with a password", Scope: route.Public, Changes: true}, login)
	CreateLink = route.New(route.Spec{Name: "login.create_link", Pattern: "POST /admin/login/links",
		Doc: "Create a login link", Scope: route.TokenOnly, Changes: true}, createLink)
	UseLink = route.New(route.Spec{Name: "login.link", Pattern: "POST /admin/login/link",
		Doc: "Log in with a link", Scope: route.Public, Changes: true}, useLink)
)

// LinkLifeMax is the time within which a login link must be used.
const LinkLifeMax = 15 * time.Minute

// linkLength is the length of a link's secret. It keeps 100 random bits, and lets a link to a local
// node fit on one line of a terminal.
const linkLength = 36

// LoginOptions lists the optional ways to log in.
type LoginOptions struct {
	OIDC bool `json:"oidc"`
}

func loginOptions(c *route.Call, _ *route.Empty) (LoginOptions, error) {
	return LoginOptions{serviceOf(c).options.OIDC.Issuer != ""}, nil
}

// LoginRequest holds a staff member's credentials.
type LoginRequest struct {
	Name     string `json:"name"`
	Password string `json:"password"`
	Code     string `json:"code,omitempty"` // a one-time code or a recovery code
}

// LoginReply reports whether the login must be repeated with a one-time code.
type LoginReply struct {
	CodeRequired bool `json:"code_required"`
}

func login(c *route.Call, q *LoginRequest) (LoginReply, error) {
	name := strings.ToLower(strings.TrimSpace(q.Name))
	verified, err := verifyPassword(c, name, q.Password)
	if err != nil {
		return LoginReply{}, err
	}
	if verified.Codes.enabled() && q.Code == "" {
		c.Detail("code_required", true)
		err := members.update(c, name, func(m *member) error {
			m.refundAttempt()
			return nil
		})
		return LoginReply{CodeRequired: true}, c.Refuse(err)
	}
	return LoginReply{}, startSession(c, name, func(m *member) error {
		if !bytes.Equal(m.Password, verified.Password) {
			return errPassword
		}
		if m.Codes.enabled() && !m.Codes.use(q.Code, now(c)) {
			return fault.New(fault.Unauthenticated, wrongCode)
		}
		m.refundAttempt()
		return nil
	})
}

// CreateLinkRequest selects the role of a login link. The default is admin.
type CreateLinkRequest struct {
	Role route.Role `json:"role,omitempty" audit:"detail"`
}

// LoginLink is a URL that logs a browser in once.
type LoginLink struct {
	URL     string    `json:"url"`
	Expires time.Time `json:"expires"`
}

// createLink creates a temporary account. The secret is in the URL's fragment, which browsers do
// not send, so it appears in no proxy's log.
func createLink(c *route.Call, q *CreateLinkRequest) (LoginLink, error) {
	name := "link-" + strings.ToLower(rand.Text()[:6])
	secret := newSecret(name)[:linkLength]
	m := member{Name: name, Kind: route.ByLink, Role: cmp.Or(q.Role, route.Admin),
		Created: now(c), Link: hashOf(secret), Expires: now(c).Add(LinkLifeMax)}
	if err := m.Role.Check(); err != nil {
		return LoginLink{}, err
	}
	c.Target(name)
	origin := cmp.Or(serviceOf(c).options.URL, "http://"+c.Request.Host)
	return LoginLink{origin + "/console/login#link=" + secret, m.Expires},
		members.create(c, name, m)
}

// UseLinkRequest holds the secret from a login link.
type UseLinkRequest struct {
	Link string `json:"link"`
}

func useLink(c *route.Call, q *UseLinkRequest) (route.Empty, error) {
	return route.Empty{}, startSession(c, nameIn(q.Link), func(m *member) error {
		if m.Link != hashOf(q.Link) || !now(c).Before(m.Expires) {
			return fault.New(fault.Unauthenticated, "this login link was already used or has "+
				"expired: run 'throng admin console' for a new one")
		}
		m.Link, m.Expires = "", now(c).Add(SessionLifeMax)
		return nil
	})
}
