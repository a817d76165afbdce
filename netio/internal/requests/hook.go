package requests

import (
	"bytes"
	"cmp"
	"context"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/call"
	"github.com/thronggrid/throng/grid/core/telemetry"
	"github.com/thronggrid/throng/grid/pack"
	"github.com/thronggrid/throng/netio/internal/conns"
	"github.com/thronggrid/throng/netio/wire"
)

// hooked is a request that has a script hook. Workers run the hook, but the event loop serves the
// request itself, so the request keeps its order and can relay messages or join streams. Later
// requests wait until the hooks finish.
type hooked struct {
	*call.Hook
	caller  grid.Caller
	op      *grid.Op
	q       telemetry.Request
	flags   wire.Flags
	id      grid.RequestID // deduplicates retries; set only for writes
	request []byte         // the request body without the request id
	// refuses is set while a later request is being rejected. That error reply may have the same
	// kind and frame id, and must not be mistaken for this request's reply.
	refuses bool
	// owed is set from the start of the request until its reply, if it has an after-hook.
	owed bool
}

// hookOf pairs a request with its script hook. It returns nil if there is no hook, the request is
// malformed or the client is a backend. It also returns nil for Nakama clients, whose hooks run
// through callNamed.
func (l *Loop) hookOf(
	k *Conn, op *grid.Op, f *wire.Frame, pick func(*grid.Caller, []byte) *call.Hook,
) *hooked {
	if op == nil || k.Is(conns.IsServer) || k.Protocol() != nil {
		return nil
	}
	request, id := f.Body, grid.RequestID{}
	if op.Write {
		in := pack.NewCursor(f.Body)
		n := in.Array()
		id = grid.RequestID{Client: k.ID, Seq: in.Uint(), Low: in.Uint()}
		if n < 2 || in.Err() != nil {
			return nil
		}
		id.Mark = grid.MarkOf(in.Rest())
		l.scratch = append(pack.AppendArray(l.scratch[:0], n-2), in.Rest()...)
		request = l.scratch
	}
	caller := l.Caller(&k.Client)
	hook := pick(caller, request)
	if hook == nil {
		return nil
	}
	if id.Seq != 0 && !op.Idempotent {
		hook = l.server.options.Calls.Once(hook, op.Kind, id, request)
	}
	return &hooked{Hook: hook, caller: *caller, op: op, flags: f.Flags, id: id,
		request: bytes.Clone(request)}
}

// awaitEarlier defers f until all earlier requests are answered. The after-hook runs on the reply
// that has f's kind and frame id. A client may reuse both, so an earlier request's reply could
// otherwise trigger the hook.
func (l *Loop) awaitEarlier(k *Conn, f wire.Frame, waiting int) bool {
	l.flushLingering(k)
	k.Watch(func(wire.Frame) bool {
		if !k.inFlight() {
			k.Watch(nil)
			k.Resume()
		}
		return false
	})
	return l.refuseBlocked(k, f, waiting)
}

// before runs the request's before-hook on a worker and then serves the request.
func (l *Loop) before(k *Conn, h *hooked, q *telemetry.Request) {
	h.q, h.caller.Peer = *q, l.Peer(&k.Client)
	if err := cmp.Or(h.Admit(&h.caller), l.server.workers.Admit()); err != nil {
		l.Fail(&k.Client, q, err)
		return
	}
	if h.Before == nil {
		l.serveHooked(k, h)
		return
	}
	l.await(k, q, finishes, func(ctx context.Context) func() {
		request, err := h.Before(ctx, &h.caller, h.request)
		return func() {
			if h.request = request; err != nil {
				l.Fail(&k.Client, &h.q, err)
			} else {
				l.serveHooked(k, h)
			}
		}
	})
}

// serveHooked serves a request as modified by its before-hook.
func (l *Loop) serveHooked(k *Conn, h *hooked) {
	f := wire.Frame{Kind: h.q.Kind, Flags: h.flags, ID: h.q.ID, Body: h.request}
	if h.op.Write {
		in := pack.NewCursor(h.request)
		f.Body = pack.AppendUint(pack.AppendArray(nil, in.Array()+2), h.id.Seq)
		f.Body = append(pack.AppendUint(f.Body, h.id.Low), in.Rest()...)
	}
	k.busy().hooked = h
	if h.After != nil {
		h.owed = true
		f.Flags &^= wire.NoReply // the after-hook is triggered by the reply
		k.Watch(func(reply wire.Frame) bool { return l.after(k, h, reply) })
	}
	if q := h.q; h.op.Write || h.op.Relay != 0 {
		l.change(k, h.op, &q, f)
	} else {
		l.ask(k, h.op, &q, f)
	}
	if h.After == nil {
		k.unhook()
	}
}

// after intercepts a successful reply, runs the after-hook on a worker, and then sends the reply.
func (l *Loop) after(k *Conn, h *hooked, f wire.Frame) (taken bool) {
	if h.refuses || f.Flags&wire.Reply == 0 || f.ID != h.q.ID || f.Kind != h.q.Kind {
		return false
	}
	k.Watch(nil)
	h.owed = false
	if f.Flags&wire.Error != 0 {
		k.unhook()
		k.Resume()
		return false
	}
	reply := bytes.Clone(f.Body)
	l.server.workers.SubmitOwed(&k.Conn, func() func() {
		h.After(l.server.options.Running, &h.caller, h.request, reply)
		return func() {
			if k.State == conns.Gone {
				return
			}
			k.unhook()
			maySkipReply := h.op.Relay != 0 || h.op.Receipt
			if !maySkipReply || h.flags&wire.NoReply == 0 {
				k.Answer(h.q.Kind, wire.Reply, h.q.ID, reply)
			}
			k.ServeParked()
		}
	})
	return true
}

// unhook clears the request whose hooks were running, so that later requests can be served. It does
// nothing if the connection has closed.
func (k *Conn) unhook() {
	if k.rare != nil {
		k.rare.hooked = nil
		k.releaseRare()
	}
}

// isAfterHook reports whether f asks for the after-hook of a message that has succeeded.
func (k *Conn) isAfterHook(f wire.Frame) bool {
	if f.Kind != conns.KindHook || k.Translator() == nil {
		return false
	}
	hook, owed := k.Translator().AfterHook()
	return owed && hook.Reply != nil
}

// callNamed runs a hook on behalf of a protocol translator (see conns.KindHook). For a before-hook
// it applies the rate limit first, so that the limit also protects the hook. The message is not
// counted again when it is served.
func (l *Loop) callNamed(k *Conn, q *telemetry.Request, f wire.Frame) {
	in := pack.NewCursor(bytes.Clone(f.Body))
	in.Array()
	name := string(in.String())
	hook, request := l.server.options.Calls.HookNamed(name), in.Bytes()
	before, reply := in.Nil(), []byte(nil)
	if !before {
		reply = in.Bytes()
	} else if !l.admit(k, q, costOfHooked(name, request)) {
		return
	} else if !l.hasCapacity(k, q, grid.Priority(in.Uint())) {
		return
	}
	late, caller := *q, *l.Caller(&k.Client)
	caller.Peer = l.Peer(&k.Client)
	kind := finishes
	if !before {
		kind = isOwed
		k.Translator().AfterHookBegun() // so that closing the connection does not run it again
	} else if err := hook.Admit(&caller); err != nil {
		l.Fail(&k.Client, q, err)
		return
	}
	l.await(k, q, kind, func(ctx context.Context) func() {
		var err error
		switch {
		case hook == nil: // a script reload has removed the hook
		case before && hook.Before != nil:
			request, err = hook.Before(ctx, &caller, request)
		case !before && hook.After != nil:
			hook.After(ctx, &caller, request, reply)
		}
		return func() {
			if before && err == nil {
				k.busy().paid = true
			}
			l.answer(k, &late, pack.AppendBytes(pack.AppendArray(nil, 1), request), err)
		}
	})
}
