package admin

import (
	"net/http"
	"slices"

	"github.com/thronggrid/throng/netio/admin/access"
	"github.com/thronggrid/throng/netio/admin/auditlog"
	"github.com/thronggrid/throng/netio/admin/develop"
	"github.com/thronggrid/throng/netio/admin/game"
	"github.com/thronggrid/throng/netio/admin/operator"
	"github.com/thronggrid/throng/netio/admin/period"
	"github.com/thronggrid/throng/netio/admin/route"
)

// Routes is the table of everything that the admin port serves. It must not be modified.
var Routes = slices.Concat(
	probeRoutes,
	route.List(consoleRoute),
	access.Routes,
	auditlog.Routes,
	game.Routes,
	develop.Routes,
	operator.Routes,
	nodeRoutes,
	period.Routes,
	route.List(importRoute, exportRoute),
)

// probeRoutes lists the routes for monitoring systems.
var probeRoutes = route.List(
	pageRoute((*Server).live, route.Spec{Name: "node.live", Pattern: "GET /livez",
		Doc: "Check liveness", Scope: route.Public}),
	pageRoute((*Server).ready, route.Spec{Name: "node.ready", Pattern: "GET /readyz",
		Doc: "Check readiness", Scope: route.Public}),
	pageRoute((*Server).scrape, route.Spec{Name: "node.metrics", Pattern: "GET /metrics",
		Doc: "Read the Prometheus metrics", Scope: route.Public}),
)

const consolePath = "/console/"

var consoleRoute = pageRoute((*Server).console, route.Spec{Name: "console.load",
	Pattern: "GET " + consolePath, Doc: "Load the console's files", Scope: route.Public})

// customRoute serves the handlers that a Go module has registered, at paths of its choice.
var customRoute = route.Raw[route.Empty, route.File](route.Spec{Name: "module.http",
	Pattern: "POST /", Scope: route.FunctionsCall, Changes: true, Slow: true,
}, func(c *route.Call) (any, error) {
	c.Target(c.Request.Method + " " + c.Request.URL.Path)
	serverOf(c).options.Custom(c.Request).ServeHTTP(c.Writer, c.Request)
	return nil, nil
})

// pageRoute declares a route that is served by a plain HTTP handler.
func pageRoute(
	serve func(*Server, http.ResponseWriter, *http.Request), spec route.Spec,
) route.Typed[route.Empty, route.File] {
	return route.Raw[route.Empty, route.File](spec, func(c *route.Call) (any, error) {
		serve(serverOf(c), c.Writer, c.Request)
		return nil, nil
	})
}

func serverOf(c *route.Call) *Server { return route.Service[*Server](c) }

func (s *Server) scrape(w http.ResponseWriter, r *http.Request) { s.metrics.ServeHTTP(w, r) }

func (s *Server) console(w http.ResponseWriter, r *http.Request) {
	if s.options.Console == nil {
		http.NotFound(w, r)
		return
	}
	s.options.Console.ServeHTTP(w, r)
}
