package golang

import (
	"cmp"
	"net/http"
	"strings"

	"github.com/gorilla/mux"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/script/nk"
)

type httpFunc = func(http.ResponseWriter, *http.Request)

// The modes of HTTP handlers on the client port and on the admin port.
const clientHTTP, consoleHTTP = "http", "console_http"

func (i *initializer) RegisterHttp(pattern string, fn httpFunc, methods ...string) error {
	return i.registerHTTP(&i.registered.client, clientHTTP, pattern, fn, methods)
}

func (i *initializer) RegisterConsoleHttp(pattern string, fn httpFunc, methods ...string) error {
	return i.registerHTTP(&i.registered.console, consoleHTTP, pattern, fn, methods)
}

// registerHTTP uses Nakama's router, because handlers read their path's variables with mux.Vars.
func (i *initializer) registerHTTP(
	router **mux.Router, mode, pattern string, fn httpFunc, methods []string,
) error {
	k := nk.Key{Mode: mode, Name: strings.TrimSpace(strings.Join(methods, ",") + " " + pattern)}
	err := i.change(func(*registered) error {
		*router = cmp.Or(*router, mux.NewRouter())
		route := (*router).Handle(pattern, endpoint{i.Module, k})
		if len(methods) > 0 {
			route.Methods(methods...)
		}
		return route.GetError()
	})
	if err != nil {
		return err
	}
	return i.register(k.Mode, k.Name, fn, func(c *call) (any, error) {
		x := c.Args[0].(*exchange)
		fn(x, mux.SetURLVars(x.request.Clone(c.ctx), mux.Vars(x.request)))
		return nil, nil
	})
}

// ClientHandler returns the module's handler for a request to the client port, or nil.
func (m *Module) ClientHandler(r *http.Request) http.Handler {
	return m.route(&m.registered.client, r)
}

// ConsoleHandler returns the module's handler for a request to the admin port, or nil.
func (m *Module) ConsoleHandler(r *http.Request) http.Handler {
	return m.route(&m.registered.console, r)
}

func (m *Module) route(router **mux.Router, r *http.Request) http.Handler {
	if !m.loaded.Load() || *router == nil || !(*router).Match(r, new(mux.RouteMatch)) {
		return nil
	}
	return *router
}

// endpoint calls a registered handler within its budget.
type endpoint struct {
	module *Module
	key    nk.Key
}

func (e endpoint) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	x := &exchange{ResponseWriter: w, request: r}
	by := &grid.Caller{Peer: &grid.Peer{Addr: r.RemoteAddr}}
	if err := e.module.node.Load().Invoke(r.Context(), e.key, by, x); err != nil && x.status == 0 {
		http.Error(w, fault.Of(err).Message, fault.CodeOf(err).HTTP())
	}
}

// exchange is a request with its response. It adds the rules of net/http's server that the client
// port's server leaves to its handlers.
type exchange struct {
	http.ResponseWriter
	request *http.Request
	status  int
}

func (x *exchange) WriteHeader(status int) {
	if x.status == 0 && status >= http.StatusOK {
		x.status = status
		x.ResponseWriter.WriteHeader(status)
	}
}

func (x *exchange) Write(b []byte) (int, error) {
	if _, has := x.Header()["Content-Type"]; !has && len(b) > 0 {
		x.Header().Set("Content-Type", http.DetectContentType(b))
	}
	if x.WriteHeader(http.StatusOK); x.status == http.StatusNoContent ||
		x.status == http.StatusNotModified {
		return 0, http.ErrBodyNotAllowed
	}
	return x.ResponseWriter.Write(b)
}
