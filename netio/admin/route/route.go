// Package route declares the routes of the admin API. A route is declared once. Its role check,
// audit entry, limits, Go and TypeScript clients and row in the roles page are derived from that.
//
// # Requests and replies
//
// Requests and replies are structs with json tags. A GET request has its fields in the query, and
// other requests have them in a JSON body. Unknown fields are refused. A string or ID field must
// not be empty, unless its tag has omitempty or omitzero. Paths have no wildcards, because a name
// can be ".." or contain a slash.
//
// JavaScript rounds large numbers, so 64-bit integers and stored JSON travel as strings: use the
// tag option "string" or the type Int64. Nil slices and maps are sent as [] and {}.
//
// Only request fields with the tag `audit:"target"` or `audit:"detail"` reach the audit log.
//
// # Invariants
//
//	I1  A handler runs only if the caller has the route's scope.
//	I2  The handler of a change or export runs only after the Recorder has accepted its entry.
//	I3  Every refusal is passed to the Recorder.
package route

import (
	"cmp"
	"net/http"
	"reflect"
	"strings"

	"github.com/thronggrid/throng/grid/core/audit"
	"github.com/thronggrid/throng/grid/core/jsonform"
)

// Spec describes a route.
type Spec struct {
	Name    string // such as "player.ban"; names the audit action and the TypeScript function
	Pattern string // the method and path, such as "POST /admin/players/ban"
	Doc     string // a few words for the roles page
	Scope   Scope  // the right that a caller needs
	Changes bool   // the route changes something, so it is audited
	Export  bool   // the route only reads, but hands out so much data that it is audited
	Slow    bool   // the handler may take 70 seconds instead of 8
	// BodyBytes, if not zero, replaces the default size limit of the request body.
	BodyBytes int64
	// Query puts the request's fields into the query even though the method is not GET.
	Query bool
}

// Method returns the route's HTTP method.
func (s *Spec) Method() string { return s.Pattern[:strings.IndexByte(s.Pattern, ' ')] }

// Path returns the route's URL path.
func (s *Spec) Path() string { return s.Pattern[len(s.Method())+1:] }

// InQuery reports whether the request's fields are in the query instead of the body.
func (s *Spec) InQuery() bool { return s.Query || s.Method() == http.MethodGet }

// Route is an entry of the route table.
type Route struct {
	Spec
	Request, Reply reflect.Type
	Raw            bool // the route was declared with the function Raw
	// Operation is set if the route was derived from it; see Of.
	Operation *jsonform.Operation

	decode func(*Call) (request any, err error)
	handle func(c *Call, request any) (reply any, err error)
}

// Typed is a route with its request type Q and reply type R, which clients use.
type Typed[Q, R any] struct{ *Route }

func (r *Route) untyped() *Route { return r }

// List collects routes of different types for the route table.
func List(routes ...interface{ untyped() *Route }) []*Route {
	all := make([]*Route, len(routes))
	for i, r := range routes {
		all[i] = r.untyped()
	}
	return all
}

// New declares a route with a JSON reply.
func New[Q, R any](spec Spec, handle func(*Call, *Q) (R, error)) Typed[Q, R] {
	return Typed[Q, R]{&Route{
		Spec: spec, Request: reflect.TypeFor[Q](), Reply: reflect.TypeFor[R](),
		decode: func(c *Call) (any, error) {
			q := new(Q)
			err := decodeRequest(c.Request, spec.InQuery(), q)
			c.describe(reflect.ValueOf(q).Elem())
			return q, err
		},
		handle: func(c *Call, q any) (any, error) {
			reply, err := handle(c, q.(*Q))
			if _, written := any(reply).(File); written || err != nil {
				return nil, err
			}
			replaceNils(reflect.ValueOf(&reply).Elem())
			return reply, nil
		},
	}}
}

// Download declares a route whose handler writes the response itself, usually with Call.Attach.
func Download[Q any](spec Spec, handle func(*Call, *Q) error) Typed[Q, File] {
	return New(spec, func(c *Call, q *Q) (File, error) { return File{}, handle(c, q) })
}

// Raw declares a route whose handler parses the HTTP request itself. Q and R only describe the
// route to clients and to the audit log. The handler returns a JSON reply, or nil if it has written
// the response. It also runs while the node starts (see Env.NotReady).
func Raw[Q, R any](spec Spec, handle func(*Call) (any, error)) Typed[Q, R] {
	return Typed[Q, R]{&Route{
		Spec: spec, Request: reflect.TypeFor[Q](), Reply: reflect.TypeFor[R](), Raw: true,
		decode: func(c *Call) (any, error) {
			query := c.Request.URL.Query()
			for _, f := range FieldsOf(reflect.TypeFor[Q]()) {
				if query.Has(f.Name) {
					c.describeTagged(f.audit, f.Name, query.Get(f.Name))
				}
			}
			return nil, nil
		},
		handle: func(c *Call, _ any) (any, error) { return handle(c) },
	}}
}

// Serve checks the caller's rights and runs the handler. The reply is nil if the handler has
// written the response. The caller must call c.Finish afterwards.
func (r *Route) Serve(c *Call) (reply any, err error) {
	request, invalid := r.decode(c) // first, so that the entry for a refusal names the target
	c.audited = r.Changes || r.Export
	if r.Scope == Public || r.Scope == Self {
		c.class = audit.Logins
	}
	if err := cmp.Or(c.Require(r.Scope), invalid); err != nil {
		return nil, err
	}
	if !r.Raw && c.NotReady != nil {
		return nil, c.NotReady
	}
	if c.audited && c.class == audit.Changes {
		if err := c.BeginChange(); err != nil {
			return nil, err
		}
	}
	return r.handle(c, request)
}
