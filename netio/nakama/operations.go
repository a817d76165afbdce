package nakama

import (
	"strings"

	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/script/function"
	"github.com/thronggrid/throng/netio/internal/httpserver"
)

// This file lets backends call any operation as JSON. The routes are not part of Nakama's API, but
// share its port, limits and error format.

var errServerKey = fault.New(fault.Unauthenticated, "This endpoint is for backends: send "+
	"the server key, as in Authorization: Bearer KEY. Player tokens are not accepted.")

// hasServerKey requires the server key or a named key as a bearer token.
func (s *Server) hasServerKey(q *request) error {
	key, is := strings.CutPrefix(q.Header.Get("Authorization"), "Bearer ")
	if !is || !s.serverKeys.Has(key) && !s.takeNamedKey(q, key) {
		return errServerKey
	}
	return nil
}

func (s *Server) callOperation(q *request) (any, error) {
	body, err := q.body()
	if err != nil {
		return nil, err
	}
	ctx, name, once := s.callContext(), q.PathValue("name"), q.Header.Get("Idempotency-Key")
	if name == function.Call.Name {
		c := &functionCall{Context: ctx, list: &s.abandoned}
		stop := httpserver.Watch(q.w, q.Request, c)
		defer stop()
		defer c.finish("", nil)
		ctx = &c.Client
	}
	if q.namedKey == "" {
		reply, err := s.operations.Call(ctx, name, body, once)
		return encoded(reply), err
	}
	var reply []byte
	err = s.withKey(q, "operation.call", func(allow allowFunc) (err error) {
		reply, err = s.operations.CallIf(ctx, name, body, once, allow)
		return err
	})
	return encoded(reply), err
}

func (s *Server) describeOperations(q *request) (any, error) {
	if q.namedKey != "" {
		if err := s.withKey(q, "operation.list", func(allowFunc) error { return nil }); err != nil {
			return nil, err
		}
	}
	return encoded(s.operations.Document()), nil
}
