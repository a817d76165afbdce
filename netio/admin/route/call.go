package route

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"net/http"
	"reflect"
	"slices"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/audit"
	"github.com/thronggrid/throng/grid/core/call"
	"github.com/thronggrid/throng/grid/core/clock"
	"github.com/thronggrid/throng/grid/event"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/nakama"
	"github.com/thronggrid/throng/grid/pack"
	"github.com/thronggrid/throng/grid/record"
)

// Env holds the parts of a node that handlers use.
type Env struct {
	// NotReady is the error for requests while the node starts. The other fields are then zero.
	NotReady error

	Calls    grid.Calls
	Ops      []grid.Op    // the operations that Calls serves
	Records  record.Store // fails every call in a cluster without a database
	Gateways grid.Gateways
	Events   *event.Stream // may be nil
	Services []any         // further values, which handlers find with the function Service
}

// Call is the state of one request. It is also the request's context. Its audit methods are not
// safe for concurrent use.
type Call struct {
	context.Context
	Env
	Actor    Actor
	Action   string // names the request in the audit log
	Request  *http.Request
	Writer   http.ResponseWriter
	Recorder Recorder
	// Backend is set for a request to the client port.
	Backend bool
	// Observe, if set, runs before a change, and can call Concerns, Unchanged and Watch. The cursor
	// has the fields of an operation's request, and is empty for a hand-written route.
	Observe func(*Call, *audit.Entry, *pack.Cursor)

	fields    pack.Cursor // for Observe
	players   []grid.ID   // set by Concerns
	unchanged func() bool

	entry   audit.Entry
	class   audit.Class
	audited bool // the request is recorded even if it is not refused
	refused bool
	begun   bool  // the entry has been stored with an unknown result
	failure error // set by RecordFailure
	sent    bool  // a part of a download has been written
}

// Require returns an error if the caller does not have a scope.
func (c *Call) Require(s Scope) error {
	switch {
	case c.Actor.Has(s):
		return nil
	case s == TokenOnly:
		return c.Refuse(fault.New(fault.PermissionDenied, "%s needs the admin token", c.Action))
	}
	return c.Refuse(fault.New(fault.PermissionDenied,
		"%s needs the scope %s, which %s does not have", c.Action, s, &c.Actor))
}

// Service returns the first value in Env.Services that is a T. It panics if there is none, which is
// a mistake in the node's setup.
func Service[T any](c *Call) T {
	for _, s := range c.Services {
		if found, ok := s.(T); ok {
			return found
		}
	}
	panic(fmt.Sprintf("route.Env.Services has no %v", reflect.TypeFor[T]()))
}

// Do runs an operation with a backend's rights. The route's scope is the only check.
func Do[Q grid.Request, R any](c *Call, op grid.Operation[Q, R], q Q) (R, error) {
	return call.Do(c, c.Calls, grid.Caller{Server: true}, op, q)
}

// Nakama runs the named method of Nakama's API without hooks, as a user, or as a backend if user is
// zero. The request and the reply are converted through JSON.
func Nakama[R any](c *Call, name string, user grid.ID, request any) (reply R, err error) {
	i := slices.IndexFunc(nakama.Methods, func(m nakama.Method) bool { return m.Name == name })
	if i < 0 {
		return reply, fault.New(fault.NotFound, "Nakama's API has no method %.64q", name)
	}
	m := &nakama.Methods[i]
	q := m.NewRequest()
	b, err := json.Marshal(request)
	if err = cmp.Or(err, nakama.DecodeJSON(b, m.Fields, reflect.ValueOf(q).Elem())); err != nil {
		return reply, err
	}
	env := nakama.ScriptEnv{Calls: c.Calls, Now: clock.Nanos()}
	out, err := m.Run(c, env, grid.Caller{User: user, Server: user == grid.ID{}}, q)
	if err != nil {
		return reply, err
	}
	if b, err = nakama.EncodeJSON(nil, out); err == nil {
		err = json.Unmarshal(b, &reply)
	}
	return reply, err
}

func invalid(format string, args ...any) error {
	return fault.New(fault.InvalidArgument, format, args...)
}
