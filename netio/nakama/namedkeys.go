package nakama

import (
	"context"
	"net/http"
	"strings"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/script/function"
	"github.com/thronggrid/throng/netio/credential"
)

// allowFunc returns an error if a named key may not run an operation.
type allowFunc = func(*grid.Op, grid.Request) error

// NamedKeys checks the named API keys that backends can use instead of the server key.
type NamedKeys interface {
	// WithKey calls serve if the key is valid, and records the outcome in the audit log. Serve must
	// pass its operation to allow before running it. The action names a refused request.
	WithKey(
		ctx context.Context, r *http.Request, key, action string, serve func(allow allowFunc) error,
	) error
}

// takeNamedKey reports whether key has the form of a named key, and if so saves it in the request.
// The key is not checked yet, so the handler must do its work inside withKey.
func (s *Server) takeNamedKey(q *request, key string) bool {
	if s.options.NamedKeys != nil && strings.HasPrefix(key, credential.NamedKeyPrefix) {
		q.namedKey = strings.TrimSpace(key)
	}
	return q.namedKey != ""
}

// withKey calls serve within the rights of the request's named key.
func (s *Server) withKey(q *request, action string, serve func(allowFunc) error) error {
	return s.options.NamedKeys.WithKey(s.callContext(), q.Request, q.namedKey, action, serve)
}

// callWithKey runs an RPC function as a backend, if the request's named key allows it.
func (s *Server) callWithKey(q *request, r *function.Request) (result string, err error) {
	err = s.withKey(q, function.Call.Name, func(allow allowFunc) error {
		if err := allow(&function.Call.Op, r); err != nil {
			return err
		}
		q.Caller.Server = true
		result, err = s.callFunction(q, r)
		return err
	})
	return result, err
}
