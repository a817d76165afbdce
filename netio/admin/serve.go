package admin

import (
	"context"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"time"

	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/netio/admin/access"
	"github.com/thronggrid/throng/netio/admin/game"
	"github.com/thronggrid/throng/netio/admin/route"
	"github.com/thronggrid/throng/netio/credential"
)

// ServeHTTP checks a request's origin, credentials and rights, runs its route's handler, and
// records the outcome in the audit log.
func (s *Server) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	head := w.Header()
	head.Set("Cache-Control", "no-store")
	head.Set("X-Content-Type-Options", "nosniff")
	head.Set("Content-Security-Policy", "default-src 'none'; frame-ancestors 'none'")
	head.Set("Cross-Origin-Resource-Policy", "same-origin")
	head.Set("Referrer-Policy", "same-origin")
	to, methods := findRoute(r)
	if to == nil && s.options.Custom != nil && s.options.Custom(r) != nil {
		to = customRoute.Route
	}
	if to == nil {
		s.serveUnrouted(w, r, methods)
		return
	}
	r.RemoteAddr = s.options.Guard.clientAddr(r)
	timeout := slowCallTimeout
	if !to.Slow {
		timeout = CallTimeout
		limitWrite(w)
	}
	ctx, cancel := context.WithTimeout(r.Context(), timeout)
	defer cancel()
	c := s.options.Guard.newCall(ctx, r, to.Name)
	c.Writer, c.Services, c.Observe = w, append(c.Services, s), game.Observe
	var reply any
	err := s.admit(c, to)
	if c.Actor.Kind != "" && c.Actor.Kind != route.ByToken {
		defer s.staffRequests.Add(-1)
		if s.staffRequests.Add(1) > staffRequestsMax {
			err = c.Refuse(errBusy)
		}
	}
	// A request that is logging in or waiting to be identified counts as idle, so that such
	// requests cannot use up the connections that health checks and operators need.
	protected := c.Actor.Kind != "" || slices.Contains(probeRoutes, to)
	if conn := connOf(ctx); conn != nil && protected && err == nil {
		conn.answering(1)
		defer conn.answering(-1)
	}
	if err == nil {
		limitBody(c, to)
		reply, err = to.Serve(c)
	}
	c.Finish(err)
	switch {
	case err != nil && c.Sent():
		panic(http.ErrAbortHandler) // abort the connection so that the client notices
	case err != nil:
		s.fail(w, err)
	case reply != nil:
		limitWrite(w) // the audit log may have used up the time
		answer(w, http.StatusOK, reply)
	}
}

var errBusy = fault.New(fault.Unavailable,
	"staff and API keys have %d requests in progress on this node: retry", staffRequestsMax)

// limitBody limits the size of the request's body. The body of a refused request is also decoded,
// for the audit log, so only a caller with the route's scope gets the route's higher limit.
func limitBody(c *route.Call, to *route.Route) {
	limit := int64(BodyBytesMax)
	if to.BodyBytes != 0 && c.Actor.Has(to.Scope) {
		limit = to.BodyBytes
		if deadline, _ := c.Deadline(); to.Slow { // an upload can take longer than ReadTimeout
			_ = http.NewResponseController(c.Writer).SetReadDeadline(deadline)
		}
	}
	c.Request.Body = http.MaxBytesReader(c.Writer, c.Request.Body, limit)
}

// limitWrite gives the response AnswerTimeout. If that fails, the server's WriteTimeout applies.
func limitWrite(w http.ResponseWriter) {
	_ = http.NewResponseController(w).SetWriteDeadline(time.Now().Add(AnswerTimeout))
}

// findRoute returns the route for a request. If there is none, it returns the methods that the path
// supports. A route whose path ends in a slash serves every path below it.
func findRoute(r *http.Request) (_ *route.Route, methods []string) {
	for _, to := range Routes {
		rest, below := strings.CutPrefix(r.URL.Path, to.Path())
		if !below || rest != "" && !strings.HasSuffix(to.Pattern, "/") {
			continue
		}
		if methods = append(methods, to.Method()); to.Method() == http.MethodGet {
			methods = append(methods, http.MethodHead)
		}
		if slices.Contains(methods, r.Method) {
			return to, nil
		}
	}
	return nil, methods
}

// admit checks where a request comes from and, unless the route is public, who sent it.
func (s *Server) admit(c *route.Call, to *route.Route) error {
	g, r := s.options.Guard, c.Request
	probe := slices.Contains(probeRoutes, to)
	linkable := probe || to.Path() == consolePath || to.Path() == access.CallbackPath
	if err := g.checkOrigin(r, linkable); err != nil {
		return c.Refuse(err)
	}
	if to.Scope != route.Public {
		return s.identify(c)
	}
	if err := g.checkHost(r); err != nil && !probe { // monitoring systems use any host name
		return c.Refuse(err)
	}
	return nil
}

// errNoToken marks a request without a valid credential. Server.fail adds the token's location.
var errNoToken = fault.New(fault.Unauthenticated, "the admin token is missing or wrong")

// identify sets c.Actor from the admin token, a named key or a session cookie. A web page cannot
// know a token or key, so those work under any host name.
func (s *Server) identify(c *route.Call) error {
	scheme, secret, _ := strings.Cut(c.Request.Header.Get("Authorization"), " ")
	switch bearer := strings.EqualFold(scheme, "Bearer"); {
	case bearer && s.tokens.Has(secret):
		c.Actor = route.Actor{Kind: route.ByToken, Role: route.Admin, Scopes: route.Admin.Scopes()}
		return nil
	case bearer && strings.HasPrefix(secret, credential.NamedKeyPrefix):
		return access.IdentifyKey(c, secret)
	case access.SessionOf(c.Request) != "":
		if err := s.options.Guard.checkHost(c.Request); err != nil {
			return c.Refuse(err)
		}
		return access.IdentifySession(c)
	case scheme == "" && c.Action == access.GetMe.Name:
		return errNoToken // not audited: this is how clients find out that they must log in
	}
	return c.Refuse(errNoToken)
}

// serveUnrouted responds to a request that matches no route. The methods come from findRoute.
func (s *Server) serveUnrouted(w http.ResponseWriter, r *http.Request, methods []string) {
	limitWrite(w)
	ctx, cancel := context.WithTimeout(r.Context(), CallTimeout)
	defer cancel()
	var unidentified error
	samePath := func(p *route.Route) bool { return p.Path() == r.URL.Path }
	if !slices.ContainsFunc(probeRoutes, samePath) {
		unidentified = s.identify(s.options.Guard.newCall(ctx, r, ""))
	}
	switch allowed := strings.Join(methods, ", "); {
	case methods == nil && isGame(r):
		fail(w, fault.New(fault.NotFound, "this port, http_addr, is for operators: "+
			"games connect to client_addr"))
	case r.URL.Path+"/" == consolePath,
		r.URL.Path == "/" && strings.Contains(r.Header.Get("Accept"), "text/html"):
		http.Redirect(w, r, consolePath, http.StatusFound)
	case unidentified != nil:
		s.fail(w, unidentified)
	case methods == nil:
		fail(w, ErrNoRoute)
	default:
		w.Header().Set("Allow", allowed)
		failAs(w, http.StatusMethodNotAllowed,
			fault.New(fault.Unimplemented, "this path takes %s", allowed))
	}
}

// isGame reports whether r looks like a Nakama SDK or WebSocket request meant for the client port.
// Such callers should not be asked for the admin token.
func isGame(r *http.Request) bool {
	return strings.HasPrefix(r.URL.Path, "/v2/") || r.URL.Path == "/ws" ||
		strings.EqualFold(r.Header.Get("Upgrade"), "websocket")
}

// fail sends an error response. For errNoToken it names the file that holds the admin token.
func (s *Server) fail(w http.ResponseWriter, err error) {
	limitWrite(w)
	if fault.Of(err) != errNoToken {
		fail(w, err)
		return
	}
	w.Header().Set("WWW-Authenticate", `Bearer realm="throng admin"`)
	var out failure
	out.Error.Code, out.Error.TokenFile = fault.Unauthenticated.String(), s.options.TokenFile
	out.Error.Message = fmt.Sprintf("this path needs the admin token: send the header "+
		"'Authorization: Bearer TOKEN' with the text of %s, a file on the node",
		s.options.TokenFile)
	answer(w, statusOf(fault.Unauthenticated), out)
}
