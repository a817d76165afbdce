package nakama

import (
	"context"
	"reflect"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/account"
)

// Method is one call of Nakama's API.
type Method struct {
	// Name is the method's name in Nakama's gRPC service. Modules register hooks under it.
	Name string
	// Route is the HTTP method and path, as an http.ServeMux pattern. Wildcards name request
	// fields. Fields that are in neither the path nor the body are query parameters.
	Route string
	// Aliases are additional routes.
	Aliases []string
	// Body names the request field that the HTTP body holds. "*" means all fields that are not in
	// the path. If Body is empty, the body is not read.
	Body string
	// Login marks a method that needs the API key instead of a session token.
	Login bool
	// Large marks a method whose reply can be megabytes long. Transports limit its concurrency.
	Large bool
	// Priority determines when a node that is short of CPU time refuses the method. See
	// EffectivePriority for the default. Only an ordinary method's routes may have wildcards.
	Priority grid.Priority
	Handler
}

// EffectivePriority returns m.Priority or its default.
func (m *Method) EffectivePriority() grid.Priority {
	switch {
	case m.Priority != 0:
		return m.Priority
	case m.Login:
		return grid.NewPlayer
	}
	return grid.Ordinary
}

// Handler is a method's implementation, wrapped so that it can be called without knowing its
// request and reply types.
type Handler struct {
	Request, Reply reflect.Type // the types of the request and reply structs
	Fields         []Field      // the fields of Request
	// Handle serves a request created by NewRequest, without running hooks.
	Handle func(c *Call, request any) (reply any, err error)
}

// Handle wraps a typed handler function for the method table.
func Handle[Q, R any](f func(*Call, *Q) (R, error)) Handler {
	request := reflect.TypeFor[Q]()
	return Handler{request, reflect.TypeFor[R](), FieldsOf(request),
		func(c *Call, q any) (any, error) { return f(c, q.(*Q)) }}
}

// NewRequest returns a pointer to an empty request struct.
func (h *Handler) NewRequest() any { return reflect.New(h.Request).Interface() }

// ScriptEnv holds the node services that Handler.Run needs. All fields are required.
type ScriptEnv struct {
	Calls grid.Calls
	Now   func() int64 // returns monotonic time in nanoseconds
}

// Run serves a request from within the node, with the caller's rights and without hooks. It does
// not support methods that issue or revoke tokens.
func (h *Handler) Run(
	ctx context.Context, env ScriptEnv, caller grid.Caller, request any,
) (reply any, err error) {
	caller.Script = true
	c := &Call{Calls: env.Calls, Caller: caller, Account: &account.Account{User: caller.User},
		Service: &Service{
			Accounts: account.Client{Calls: env.Calls},
			Context:  func() context.Context { return ctx },
			Now:      env.Now,
		}}
	if !caller.Server {
		x, err := c.Accounts.Get(ctx, caller.User)
		if err != nil {
			return nil, err
		}
		c.setAccount(x)
	}
	return h.Handle(c, request)
}

// Empty is a request or reply without fields.
type Empty struct{}
