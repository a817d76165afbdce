package requests

import (
	"bytes"
	"context"
	"maps"
	"time"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/netio/internal/conns"
	"github.com/thronggrid/throng/netio/wire"
)

// A request takes effect even if its connection closes before the reply. Its after-hook must then
// run too, or a player could avoid the hook by disconnecting.

// lateReplyTime is how long a loop waits for such a reply, beyond Options.Timeout.
const lateReplyTime = time.Minute

// lateHook is the after-hook of a request whose connection has closed.
type lateHook struct {
	id      uint32 // the request's frame id
	expires int64  // in ns
	run     func(reply wire.Frame)
}

// owesHook reports whether the request with this frame id, which has no reply yet, has an
// after-hook.
func (k *Conn) owesHook(id uint32) bool {
	if t := k.Translator(); t != nil {
		hook, owed := t.AfterHook()
		return owed && hook.ID == id
	}
	return k.owesBinaryHook()
}

// owesBinaryHook is owesHook for the binary protocol, which runs one hooked request at a time.
func (k *Conn) owesBinaryHook() bool {
	return k.rare != nil && k.rare.hooked != nil && k.rare.hooked.owed
}

// keepHook takes over the after-hook, if any, of a connection that is closing.
func (l *Loop) keepHook(k *Conn) {
	if t := k.Translator(); t != nil {
		l.keepNamedHook(k, t)
		return
	}
	if !k.owesBinaryHook() {
		return
	}
	h := k.rare.hooked
	l.awaitLateReply(k, h.q.ID, func(reply wire.Frame) {
		body := bytes.Clone(reply.Body)
		l.runLate(k, func(ctx context.Context) { h.After(ctx, &h.caller, h.request, body) })
	})
}

// keepNamedHook is keepHook for a client of another protocol.
func (l *Loop) keepNamedHook(k *Conn, t conns.Translator) {
	first, owed := t.AfterHook()
	if !owed {
		return
	}
	caller := *l.Caller(&k.Client)
	caller.Peer = l.Peer(&k.Client)
	runIfServed := func() {
		a, owed := t.AfterHook()
		hook := l.server.options.Calls.HookNamed(a.Name)
		if owed && a.Reply != nil && hook != nil && hook.After != nil {
			l.runLate(k, func(ctx context.Context) { hook.After(ctx, &caller, a.Request, a.Reply) })
		}
	}
	if first.Reply != nil {
		runIfServed()
		return
	}
	l.awaitLateReply(k, first.ID, func(reply wire.Frame) {
		t.AppendFrame(nil, reply)
		runIfServed()
	})
}

func (l *Loop) awaitLateReply(k *Conn, id uint32, run func(reply wire.Frame)) {
	if !k.inFlight() {
		return
	}
	if l.lateHooks == nil {
		l.lateHooks = make(map[uint64]lateHook)
	}
	o := &l.server.options
	l.lateHooks[k.Number()] = lateHook{id, o.Calls.Now() + int64(o.Timeout+lateReplyTime), run}
}

func (l *Loop) runLate(k *Conn, hook func(context.Context)) {
	l.server.workers.SubmitOwed(&k.Conn, func() func() {
		hook(l.server.options.Running)
		return func() {}
	})
}

// settleLate handles the i-th result in o, whose connection has closed.
func (l *Loop) settleLate(o *grid.Outcomes, i int) {
	if len(l.lateHooks) == 0 || o.Err != nil || o.Confirmed {
		return
	}
	ref := &o.Refs[i]
	if op := l.server.op(ref.Kind); !op.Write && op.Relay == 0 {
		return // a read that nobody receives has not happened
	}
	if status, body := o.Body(i); status == byte(fault.OK) {
		l.succeededLate(ref.Conn, ref.Kind, ref.ID, body)
	}
}

// succeededLate handles the successful reply to a request of a closed connection.
func (l *Loop) succeededLate(conn uint64, kind grid.Kind, id uint32, reply []byte) {
	h, found := l.lateHooks[conn]
	if !found || h.id != id || kind == conns.KindHook {
		return
	}
	delete(l.lateHooks, conn)
	h.run(wire.Frame{Kind: kind, Flags: wire.Reply, ID: id, Body: reply})
}

// expireLateHooks forgets the hooks whose requests have failed.
func (l *Loop) expireLateHooks() {
	now := l.server.options.Calls.Now()
	maps.DeleteFunc(l.lateHooks, func(_ uint64, h lateHook) bool { return h.expires < now })
}
