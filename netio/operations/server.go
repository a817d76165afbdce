package operations

import (
	"context"
	"errors"
	"fmt"
	"reflect"
	"sync"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/chat"
	"github.com/thronggrid/throng/grid/core/call"
	"github.com/thronggrid/throng/grid/core/jsonform"
	"github.com/thronggrid/throng/grid/core/push"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/pack"
)

const (
	// Path is the URL prefix of operations. The operation's name follows it.
	Path = "/v2/op/"
	// DocumentPath is the URL path of the OpenAPI document.
	DocumentPath = "/v2/openapi.json"
	// KeyBytesMax is the maximum length of an idempotency key.
	KeyBytesMax = 255
)

// Server runs operations by name, with JSON requests and replies.
type Server struct {
	calls    *call.Client
	gateways grid.Gateways
	byName   map[string]*operation
	document func() []byte
}

// operation is a grid.Op with the JSON codecs for its request and reply. The codecs are nil if the
// operation needs a session, which HTTP callers do not have.
type operation struct {
	jsonform.Operation
	// decode converts the binary reply to q into a Go value that can be encoded as JSON.
	decode func(q grid.Request, in *pack.Cursor) (any, error)
}

// New returns a Server for the operations declared in calls. Messages for streams are delivered
// through gateways, or dropped if gateways is nil.
func New(calls *call.Client, gateways grid.Gateways) (*Server, error) {
	all, err := derive(calls.Ops())
	if err != nil {
		return nil, err
	}
	return &Server{calls: calls, gateways: gateways, byName: all,
		document: sync.OnceValue(func() []byte { return describe(all, Comments()) })}, nil
}

// derive builds the JSON codecs for ops, keyed by operation name.
func derive(ops []grid.Op) (map[string]*operation, error) {
	all := make(map[string]*operation)
	for _, op := range ops {
		o := new(operation)
		o.Op, all[op.Name] = op, o
		if op.OfSession || isBundle(&op) {
			continue
		}
		derived, err := jsonform.OfOperation(op, jsonform.Of)
		if err != nil {
			return nil, err
		}
		o.Operation = *derived
		o.decode = func(_ grid.Request, in *pack.Cursor) (any, error) { return o.Decode(in) }
	}
	deriveBundle(all)
	return all, nil
}

// Document returns the OpenAPI document. The caller must not modify it.
func (s *Server) Document() []byte { return s.document() }

// Call runs an operation with backend rights and returns its JSON reply. An empty body means {}. A
// non-empty idempotency key ensures that a retried write is applied only once.
func (s *Server) Call(ctx context.Context, name string, body []byte, key string) ([]byte, error) {
	return s.CallIf(ctx, name, body, key, func(*grid.Op, grid.Request) error { return nil })
}

// CallIf is like Call, but first passes the decoded request to allow, and stops if that fails.
func (s *Server) CallIf(
	ctx context.Context, name string, body []byte, key string,
	allow func(*grid.Op, grid.Request) error,
) ([]byte, error) {
	o := s.byName[name]
	switch {
	case o == nil:
		return nil, fault.New(fault.NotFound,
			"there is no operation %.64q: %s lists them", name, DocumentPath)
	case o.OfSession:
		return nil, fault.New(fault.FailedPrecondition,
			"%s needs a session, which HTTP requests do not have: use the binary protocol", name)
	case len(key) > KeyBytesMax:
		return nil, fault.New(fault.InvalidArgument,
			"an Idempotency-Key of %d bytes: use up to %d", len(key), KeyBytesMax)
	case key != "" && !o.takesKey():
		return nil, fault.New(fault.InvalidArgument,
			"%s does not deduplicate requests: omit the Idempotency-Key", name)
	}
	tree, err := jsonform.Parse(body)
	if err != nil {
		return nil, err
	}
	q, wrong := o.NewRequest(tree)
	if wrong != nil {
		return nil, wrong.Fault()
	}
	if err := allow(&o.Op, q); err != nil {
		return nil, err
	}
	out, err := s.ask(ctx, o, q, key)
	if err != nil {
		return nil, err
	}
	in := pack.NewCursor(out)
	reply, err := o.decode(q, &in)
	if err != nil { // the operation has already run, so a write may have taken effect
		return nil, &fault.Error{Code: fault.Internal, Unknown: o.Write || o.Changes,
			Message: fmt.Sprintf("decode the reply to %s: %v", name, err)}
	}
	return o.Reply.Append(nil, reflect.ValueOf(reply)), nil
}

// takesKey reports whether an idempotency key makes retrying o safe.
func (o *operation) takesKey() bool { return !o.Changes && o.Relay == 0 }

func (s *Server) ask(
	ctx context.Context, o *operation, q grid.Request, key string,
) ([]byte, error) {
	caller := chat.Speaker(grid.ID{}, grid.Names{})
	switch {
	case o.Relay != 0:
		return pack.AppendArray(nil, 0), s.relay(&caller, o, q)
	case key != "" && o.Write:
		// Derive the client id from the idempotency key, so that the shard recognises retries. The
		// prefix prevents collisions with binary-protocol client ids, which are derived from
		// nonces.
		name := grid.ClientID(caller.User, []byte("idempotency key "+key))
		reply, err := s.calls.CallOnce(ctx, caller, o.Kind, q, name)
		if errors.Is(err, grid.ErrReused) {
			return nil, errKeyReused
		}
		return reply, err
	}
	return s.calls.Call(ctx, caller, o.Kind, q)
}

var errKeyReused = fault.New(fault.InvalidArgument,
	"this Idempotency-Key was already used for a different request: use a new key for each write")

var errAudience = fault.New(fault.InvalidArgument,
	"to: over HTTP a message goes to the whole stream: omit this field, or use the binary protocol")

// relay pushes a message to every session on a stream.
func (s *Server) relay(c *grid.Caller, o *operation, q grid.Request) error {
	c.Limits = s.calls.StateLimits()
	in := pack.NewCursor(q.Append(nil))
	key, body, err := o.Accept(c, &in, q.Fields(), nil)
	if err != nil {
		return err
	}
	if o.Selects {
		var to grid.Audience
		if to, body, err = grid.CutAudience(body); err != nil {
			return err
		}
		if string(to) != string(grid.AllBut(nil, c.Session)) {
			return errAudience
		}
	}
	if s.gateways != nil {
		push.Sender{Gateways: s.gateways}.Stream(key, o.Relay, body)
	}
	return nil
}
