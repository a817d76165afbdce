package access

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"time"

	"github.com/coreos/go-oidc/v3/oidc"
	"golang.org/x/oauth2"

	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/netio/admin/route"
)

// CallbackPath is the path to which the OpenID provider sends the browser back.
const CallbackPath = "/admin/login/oidc/callback"

var oidcRoutes = route.List(
	route.Raw[route.Empty, route.File](route.Spec{
		Name: "login.start_oidc", Pattern: "GET /admin/login/oidc",
		Doc: "Go to the OpenID provider", Scope: route.Public}, redirecting(startOIDC)),
	route.Raw[route.Empty, route.File](route.Spec{
		Name: "login.oidc", Pattern: "GET " + CallbackPath, Changes: true,
		Doc: "Log in with OpenID Connect", Scope: route.Public}, redirecting(finishOIDC)),
)

// OIDCOptions configures logins with OpenID Connect. They are off if Issuer is empty.
type OIDCOptions struct {
	Issuer, ClientID string
	ClientSecret     func() (string, error) // called for each login
	Scopes           []string               // requested in addition to openid and email
	// RoleClaim names the claim of the ID token that holds a string or a list of strings.
	RoleClaim string
	// Roles maps the claim's values to roles, as "value=role". The highest matching role applies.
	Roles []string
}

const (
	// flowCookie holds the PKCE verifier during a login. The state and the nonce are derived from
	// the verifier, so any node can finish the login and anonymous callers make us store nothing.
	flowCookie = "throng_oidc"
	flowLife   = 10 * time.Minute

	providerTimeout = 7 * time.Second
)

// redirecting adapts a step of the login, which returns the browser's next URL. After an error, the
// browser goes to the login page and the cause goes to the audit log.
func redirecting(step func(*route.Call) (string, error)) func(*route.Call) (any, error) {
	return func(c *route.Call) (any, error) {
		if serviceOf(c).options.OIDC.Issuer == "" {
			return nil, fault.New(fault.NotFound, "OpenID Connect is off: set oidc_issuer")
		}
		// The client's timeout also covers the provider's keys, which are fetched without ctx.
		ctx, cancel := context.WithTimeout(
			oidc.ClientContext(c.Context, &http.Client{Timeout: providerTimeout}), providerTimeout)
		defer cancel()
		c.Context = ctx
		var next string
		refund, err := throttleAddress(c)
		if err == nil {
			next, err = step(c)
		}
		if err == nil {
			refund()
		} else {
			next = "/console/login?error=sso"
			c.Detail("cause", c.Refuse(err).Error())
		}
		http.Redirect(c.Writer, c.Request, next, http.StatusSeeOther)
		return nil, nil
	}
}

// oauthConfig returns the client's settings. The first call discovers the provider's endpoints, so
// that a node can start while the provider is down.
func (s *Service) oauthConfig(ctx context.Context) (*oauth2.Config, error) {
	o := &s.options.OIDC
	if s.provider.Load() == nil {
		provider, err := oidc.NewProvider(ctx, o.Issuer)
		if err != nil {
			return nil, fmt.Errorf("discover oidc_issuer: %w", err)
		}
		s.provider.Store(provider)
	}
	secret, err := o.ClientSecret()
	return &oauth2.Config{ClientID: o.ClientID, ClientSecret: secret,
		Endpoint: s.provider.Load().Endpoint(), RedirectURL: s.options.URL + CallbackPath,
		Scopes: append([]string{oidc.ScopeOpenID, "email"}, o.Scopes...)}, err
}

func startOIDC(c *route.Call) (string, error) {
	client, err := serviceOf(c).oauthConfig(c)
	if err != nil {
		return "", err
	}
	verifier := oauth2.GenerateVerifier()
	setCookie(c, flowCookie, verifier, flowLife, http.SameSiteLaxMode)
	return client.AuthCodeURL(hashOf("state "+verifier), oidc.Nonce(hashOf("nonce "+verifier)),
		oauth2.S256ChallengeOption(verifier)), nil
}

func finishOIDC(c *route.Call) (string, error) {
	token, err := fetchIDToken(c)
	if err != nil {
		return "", err
	}
	var claims map[string]any
	if err := token.Claims(&claims); err != nil {
		return "", err
	}
	if claims["email_verified"] != true {
		delete(claims, "email") // the user may have typed in anybody's address
	}
	subject := hashOf(token.Issuer + " " + token.Subject)
	name := accountName(claims, subject)
	c.Target(name)
	c.Detail("subject", token.Subject)
	role := serviceOf(c).options.OIDC.roleOf(claims)
	if role == "" {
		return "", errors.New("oidc_roles has no role for this user")
	}
	return "/console/", startSession(c, name, func(m *member) error {
		if m.Name == "" {
			*m = member{Name: name, Kind: route.ByOIDC, Subject: subject, Created: now(c)}
		}
		if m.Role = role; m.Subject != subject {
			return errors.New("another staff account has this name")
		}
		return nil
	})
}

// accountName returns the user's e-mail address, or else a name that ends in a part of the subject.
func accountName(claims map[string]any, subject string) string {
	email, _ := claims["email"].(string)
	username, _ := claims["preferred_username"].(string)
	for _, name := range []string{email, username + "+" + subject[:8]} {
		if name = strings.ToLower(name); checkName(name) == nil {
			return name
		}
	}
	return "user+" + subject[:8]
}

// fetchIDToken exchanges the code in the provider's callback for a verified ID token.
func fetchIDToken(c *route.Call) (*oidc.IDToken, error) {
	s, query := serviceOf(c), c.Request.URL.Query()
	flow, err := c.Request.Cookie(flowCookie)
	if err != nil || query.Get("state") != hashOf("state "+flow.Value) {
		return nil, errors.New("the login has expired, or was not started at console_url")
	}
	setCookie(c, flowCookie, "", -time.Second, http.SameSiteLaxMode)
	if query.Has("error") {
		return nil, fmt.Errorf("the provider refused the login: %.64s", query.Get("error"))
	}
	client, err := s.oauthConfig(c)
	if err != nil {
		return nil, err
	}
	reply, err := client.Exchange(c, query.Get("code"), oauth2.VerifierOption(flow.Value))
	if refusal, ok := errors.AsType[*oauth2.RetrieveError](err); ok {
		// The response's body may quote the code or the client secret.
		err = fmt.Errorf("status %d %s", refusal.Response.StatusCode, refusal.ErrorCode)
	}
	if err != nil {
		return nil, fmt.Errorf("exchange the code: %w", err)
	}
	raw, _ := reply.Extra("id_token").(string)
	token, err := s.provider.Load().Verifier(&oidc.Config{ClientID: client.ClientID}).Verify(c, raw)
	if err == nil && (token.Nonce != hashOf("nonce "+flow.Value) || token.Subject == "") {
		return nil, errors.New("the ID token has a wrong nonce or no subject")
	}
	return token, err
}

// roleOf returns the highest role that the claims map to, or "" if there is none.
func (o *OIDCOptions) roleOf(claims map[string]any) route.Role {
	values, isList := claims[o.RoleClaim].([]any)
	if !isList {
		values = []any{claims[o.RoleClaim]}
	}
	for _, role := range slices.Backward(route.Roles) {
		for _, value := range values {
			if text, ok := value.(string); ok && slices.Contains(o.Roles, text+"="+string(role)) {
				return role
			}
		}
	}
	return ""
}
