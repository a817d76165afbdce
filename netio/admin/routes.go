package admin

import (
	"fmt"
	"net/http"
	"net/http/pprof"
	"os"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/thronggrid/throng/grid/fault"
)

// route describes how one path is served.
type route struct {
	open    bool     // served without the admin token
	slow    bool     // use the longer WriteTimeout instead of AnswerTimeout
	methods []string // allowed HTTP methods; includes HEAD if it includes GET
	serve   handler
	bytes   int64 // if set, replaces BodyBytesMax
}

type handler func(*Server, http.ResponseWriter, *http.Request)

// asJSON returns a handler that sends the result or the error of serve as a JSON response.
func asJSON(serve func(*Server, *http.Request) (any, error)) handler {
	return func(s *Server, w http.ResponseWriter, r *http.Request) {
		if body, err := serve(s, r); err != nil {
			fail(w, err)
		} else {
			answer(w, http.StatusOK, body)
		}
	}
}

var (
	get     = []string{http.MethodGet, http.MethodHead}
	getPost = []string{http.MethodGet, http.MethodHead, http.MethodPost}
	getPut  = []string{http.MethodGet, http.MethodHead, http.MethodPut}
	post    = []string{http.MethodPost}
)

var routes = map[string]route{
	"/livez":            {methods: get, serve: (*Server).live, open: true},
	"/readyz":           {methods: get, serve: (*Server).ready, open: true},
	"/metrics":          {methods: get, serve: (*Server).scrape, open: true},
	"/admin/backup":     {methods: post, serve: (*Server).backup, slow: true},
	"/admin/call":       {methods: post, serve: (*Server).call},
	"/admin/checkpoint": {methods: getPost, serve: asJSON((*Server).checkpoint)},
	"/admin/cluster":    {methods: getPost, serve: asJSON((*Server).cluster)},
	"/admin/drain":      {methods: post, serve: asJSON((*Server).drain)},
	"/admin/finalise":   {methods: post, serve: asJSON((*Server).finalise)},
	"/admin/forget":     {methods: post, serve: asJSON((*Server).forget)},
	"/admin/hot":        {methods: get, serve: asJSON((*Server).hot), slow: true},
	"/admin/import": {methods: post, serve: (*Server).importBatch, slow: true,
		bytes: ImportBytesMax},
	"/admin/log-level": {methods: getPut, serve: asJSON((*Server).logLevel)},
	"/admin/lua":       {methods: getPost, serve: asJSON((*Server).modules), slow: true},
	"/admin/moves":     {methods: post, serve: asJSON((*Server).moves)},
	"/admin/recover":   {methods: getPost, serve: asJSON((*Server).recovery)},
	"/admin/reshard":   {methods: getPost, serve: asJSON((*Server).resharding)},
	"/admin/transfer":  {methods: post, serve: asJSON((*Server).transfer)},
	"/admin/verify":    {methods: get, serve: asJSON((*Server).verify)},
}

// routeOf returns the route for path and reports whether it exists.
func routeOf(path string) (route, bool) {
	if profile, ok := strings.CutPrefix(path, "/debug/pprof/"); ok {
		return route{slow: true, methods: get, serve: profiler(profile)}, true
	}
	r, found := routes[path]
	return r, found
}

// profiler returns the HTTP handler for the named pprof profile.
func profiler(name string) handler {
	serve := pprof.Index // serves the index page and every profile not listed below
	switch name {
	case "cmdline":
		// Return only the program name. The arguments may contain passwords, and profiles are often
		// shared.
		serve = func(w http.ResponseWriter, _ *http.Request) { _, _ = w.Write([]byte(os.Args[0])) }
	case "profile":
		serve = pprof.Profile
	case "symbol":
		serve = pprof.Symbol
	case "trace":
		serve = pprof.Trace
	}
	return func(_ *Server, w http.ResponseWriter, r *http.Request) {
		if err := checkSeconds(r.URL.Query().Get("seconds")); err != nil {
			fail(w, err)
			return
		}
		serve(w, r)
	}
}

// checkSeconds validates a profile duration, because pprof accepts any value. An empty string
// selects pprof's default.
func checkSeconds(text string) error {
	seconds, err := strconv.ParseFloat(text, 64)
	if text == "" || err == nil && seconds > 0 && seconds <= ProfileSecondsMax {
		return nil
	}
	return fault.New(fault.InvalidArgument, "?seconds= must be a positive number of at most %d",
		ProfileSecondsMax)
}

// ServeHTTP checks a request's admin token and method, and passes the request to its path's
// handler.
func (s *Server) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	if c := connOf(r.Context()); c != nil {
		c.answering(1)
		defer c.answering(-1)
	}
	head := w.Header()
	head.Set("Cache-Control", "no-store")
	head.Set("X-Content-Type-Options", "nosniff")
	to, found := routeOf(r.URL.Path)
	r.Body = http.MaxBytesReader(w, r.Body, max(to.bytes, BodyBytesMax))
	if !to.slow {
		// If setting the deadline fails, the server's default deadline applies.
		_ = http.NewResponseController(w).SetWriteDeadline(time.Now().Add(AnswerTimeout))
	}
	switch {
	case !found && isGame(r):
		fail(w, fault.New(fault.NotFound, "this port, http_addr, is for operators: "+
			"games connect to client_addr"))
	case !to.open && !s.authorized(r):
		s.refuseUnauthorized(w)
	case !found:
		fail(w, fault.New(fault.NotFound, "nothing is served under this path: "+
			"there are /livez, /readyz, /metrics, /admin/call, /admin/checkpoint, /admin/cluster, "+
			"/admin/drain, /admin/finalise, /admin/forget, /admin/lua, /admin/moves, "+
			"/admin/recover, /admin/reshard, /admin/transfer, /admin/verify, /admin/log-level, "+
			"/admin/hot, /admin/import, /admin/backup and /debug/pprof/"))
	case !slices.Contains(to.methods, r.Method):
		head.Set("Allow", strings.Join(to.methods, ", "))
		failAs(w, http.StatusMethodNotAllowed, fault.New(fault.Unimplemented,
			"this path takes %s", strings.Join(to.methods, ", ")))
	default:
		to.serve(s, w, r)
	}
}

// isGame reports whether r looks like a Nakama SDK or WebSocket request meant for the client port.
// Such callers should not be asked for the admin token.
func isGame(r *http.Request) bool {
	return strings.HasPrefix(r.URL.Path, "/v2/") || r.URL.Path == "/ws" ||
		strings.EqualFold(r.Header.Get("Upgrade"), "websocket")
}

// refuseUnauthorized responds with status 401, naming the file that holds the admin token.
func (s *Server) refuseUnauthorized(w http.ResponseWriter) {
	w.Header().Set("WWW-Authenticate", `Bearer realm="throng admin"`)
	var out failure
	out.Error.Code, out.Error.TokenFile = fault.Unauthenticated.String(), s.options.TokenFile
	out.Error.Message = fmt.Sprintf("this path needs the admin token: send the header "+
		"'Authorization: Bearer TOKEN' with the text of %s, a file on the node",
		s.options.TokenFile)
	answer(w, statusOf(fault.Unauthenticated), out)
}

// authorized reports whether a request carries a valid admin token. The comparison takes constant
// time.
func (s *Server) authorized(r *http.Request) bool {
	scheme, shown, _ := strings.Cut(r.Header.Get("Authorization"), " ")
	return strings.EqualFold(scheme, "Bearer") && s.tokens.Has(shown)
}

func (s *Server) scrape(w http.ResponseWriter, r *http.Request) { s.metrics.ServeHTTP(w, r) }
