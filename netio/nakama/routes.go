package nakama

import (
	"net/http"
	"net/url"
	"path"
	"strings"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/fault"
	api "github.com/thronggrid/throng/grid/nakama"
	"github.com/thronggrid/throng/netio/operations"
)

var (
	errNotFound = fault.New(fault.NotFound, "Not Found")
	errMethod   = fault.New(fault.Unimplemented, "Method Not Allowed")
)

const (
	healthPath = "/healthcheck"
	apiPath    = "/v2/"
)

// Prefixes returns the API's path prefixes, for netio.Options.HTTPPaths.
func Prefixes() []string { return []string{healthPath, apiPath} }

// Priorities returns the priorities of the REST and gRPC paths that are not ordinary, for
// netio.Options.HTTPPriorities.
func Priorities() map[string]grid.Priority {
	all := make(map[string]grid.Priority)
	for _, m := range api.Methods {
		p := m.EffectivePriority()
		if p == grid.Ordinary {
			continue
		}
		all["/"+grpcService+"/"+m.Name] = p
		for _, route := range append([]string{m.Route}, m.Aliases...) {
			_, path, _ := strings.Cut(route, " ")
			all[path] = p
		}
	}
	return all
}

// handler serves an authorized request. A REST reply is encoded as JSON; nil means an empty body.
type handler func(*request) (reply any, err error)

func constant(reply any, err error) handler {
	return func(*request) (any, error) { return reply, err }
}

// protectedPaths lists the subtrees of apiPath that require a session token even for unknown paths.
// As in Nakama, the token is checked before 404 is returned.
var protectedPaths = []string{
	"account", "channel", "friend", "group", "iap", "leaderboard", "match", "matchmaker",
	"notification", "party", "session", "storage", "tournament", "user",
}

// newRoutes builds the router. A request that matches no route goes to a second mux, which ignores
// the HTTP method and returns the error that Nakama gives for that path.
func (s *Server) newRoutes(methods []api.Method) *http.ServeMux {
	mux, unmatched := http.NewServeMux(), http.NewServeMux()
	notFound := constant(nil, errNotFound)
	fallbacks := map[string]http.Handler{
		"/":                               s.serve(anyone, notFound),
		apiPath + "account/authenticate/": s.serve(s.hasKey, notFound),
	}
	protected := s.serve(s.hasToken, notFound)
	for _, name := range protectedPaths {
		fallbacks[apiPath+name], fallbacks[apiPath+name+"/"] = protected, protected
	}
	add := func(route string, auth authorize, h handler) {
		mux.Handle(route, s.serve(auth, h))
		_, pattern, _ := strings.Cut(api.NormalizeRoute(route), " ")
		fallbacks[pattern] = http.HandlerFunc(s.serveWrongMethod)
	}
	for _, m := range methods {
		for _, route := range append([]string{m.Route}, m.Aliases...) {
			auth, h := s.protect(&m, s.methodHandler(m, route))
			add(route, auth, h)
		}
	}
	// ServeHTTP answers health checks itself, so only other methods get here.
	mux.HandleFunc("/{$}", s.serveWrongMethod)
	mux.HandleFunc(healthPath, s.serveWrongMethod)
	// The event loops handle WebSocket upgrades, so this route sees only plain HTTP requests.
	add("GET "+socketPath, anyone, constant(nil, errNoUpgrade))
	add("POST "+operations.Path+"{name}", s.hasServerKey, s.callOperation)
	add("GET "+operations.DocumentPath, s.hasServerKey, s.describeOperations)
	mux.HandleFunc(apiPath+"rpc/{id...}", s.serveRPC)
	mux.Handle(apiPath+"rpc", protected)
	mux.Handle(apiPath+"rpc/{$}", protected)
	if h := s.options.StoreNotifications; h != nil {
		mux.Handle("POST "+apiPath+"console/", h)
	}
	mux.Handle("/", unmatched)
	for pattern, h := range fallbacks {
		unmatched.Handle(pattern, h)
	}
	return mux
}

// protect returns the authorization check and the handler that serve a method on any transport.
func (s *Server) protect(m *api.Method, h handler) (authorize, handler) {
	if m.Login {
		return anyone, s.login(h)
	}
	return s.hasToken, h
}

// run calls the handler if the request is authorized.
func (q *request) run(auth authorize, h handler) (reply any, err error) {
	if err := auth(q); err != nil {
		return nil, err
	}
	return h(q)
}

func (s *Server) methodHandler(m api.Method, route string) handler {
	b := newBinding(m, route)
	if m.Large {
		b.Handle = func(c *api.Call, request any) (any, error) {
			return s.encodeLarge(&m, c, request)
		}
	}
	return func(q *request) (any, error) { return b.serve(q, s.options.Calls.HookNamed(m.Name)) }
}

func (s *Server) serve(auth authorize, h handler) http.HandlerFunc {
	return func(w http.ResponseWriter, r *http.Request) {
		if reply, err := s.newRequest(w, r).run(auth, h); err != nil {
			s.fail(w, r, err)
		} else {
			s.answer(w, r, http.StatusOK, reply)
		}
	}
}

// isClean reports whether a path is canonical. ServeMux redirects other paths.
func isClean(u *url.URL) bool {
	p := u.Path
	if u.RawPath != "" { // escaped slashes and dots do not count
		p = u.EscapedPath()
	}
	clean := path.Clean(p)
	return p == clean || p == clean+"/"
}
