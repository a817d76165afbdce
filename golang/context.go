package golang

import (
	"context"
	"maps"
	"net/http"
	"sync/atomic"

	"github.com/heroiclabs/nakama-common/runtime"

	gonk "github.com/thronggrid/throng/golang/nk"
	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/script"
	"github.com/thronggrid/throng/grid/script/backend"
	"github.com/thronggrid/throng/grid/script/nk"
)

// callContext has the values that Nakama's context has, such as runtime.RUNTIME_CTX_USER_ID. It
// computes each when it is asked for.
type callContext struct {
	context.Context
	env        *environment
	origin     script.Origin
	caller     grid.Caller
	peer       grid.Peer
	recipients backend.Recipients
}

// newContext copies the origin's caller and headers, because the server reuses them.
func (m *Module) newContext(parent context.Context, o script.Origin) *callContext {
	c := &callContext{Context: parent, env: m.env.Load(), origin: o, caller: *o.Caller}
	if c.origin.Caller = &c.caller; o.Caller.Peer != nil {
		c.peer, c.caller.Peer = *o.Caller.Peer, &c.peer
		if c.peer.Header = nil; o.Mode == nk.RPC {
			c.peer.Header = http.Header(o.Caller.Peer.Header).Clone()
		}
	}
	if !c.caller.Server {
		c.recipients.Player = c.caller.User
	}
	return c
}

// callerKey is the context key of a function's *grid.Caller.
type callerKey struct{}

func (c *callContext) Value(key any) any {
	name, isName := key.(string)
	switch {
	case key == gonk.RecipientsKey{}:
		return &c.recipients
	case key == gonk.FunctionKey{}:
		return nk.Key{Mode: c.origin.Mode, Name: c.origin.Name}.Function()
	case key == callerKey{}:
		return &c.caller
	case !isName:
		return c.Context.Value(key)
	case name == runtime.RUNTIME_CTX_ENV:
		return c.env.variables
	case name == runtime.RUNTIME_CTX_NODE:
		return c.env.node
	case name == runtime.RUNTIME_CTX_VERSION:
		return c.env.Site.Version
	}
	found := lookup{name: name}
	if script.WriteContext(&found, c.origin); found.value != nil {
		return found.value
	}
	return c.Context.Value(key)
}

// lookup is a script.ContextWriter that keeps one field.
type lookup struct {
	name  string
	value any
}

func (l *lookup) Wants(name string) bool      { return name == l.name }
func (l *lookup) SetText(_, v string)         { l.value = v }
func (l *lookup) SetNumber(_ string, v int64) { l.value = v }

func (l *lookup) SetStrings(_ string, all map[string]string) { l.value = maps.Clone(all) }
func (l *lookup) SetLists(_ string, all map[string][]string) { l.value = all }

// lentContext has the values of the server's context only until the function returns. They belong
// to one request or job, such as the record of the job's writes.
type lentContext struct {
	context.Context
	returned atomic.Bool
}

func (c *lentContext) Value(key any) any {
	if c.returned.Load() {
		return nil
	}
	return c.Context.Value(key)
}
