package requests

import (
	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/telemetry"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/manual"
	"github.com/thronggrid/throng/grid/pack"
	"github.com/thronggrid/throng/netio/internal/conns"
	"github.com/thronggrid/throng/netio/wire"
)

// Serve implements conns.Handler. It serves a frame, or returns false to leave the frame queued.
// The waiting argument is the number of unprocessed input bytes on the connection.
func (l *Loop) Serve(c *conns.Conn, f wire.Frame, waiting int) bool {
	k := c.Owner().(*Conn)
	if k.State == conns.Fresh && f.Kind == wire.KindPing {
		k.AnswerProbe(f.ID)
		return true
	}
	if k.State.AwaitsHello() {
		l.Hello(&k.Client, f)
		return true
	}
	if k.isBlocked() {
		return l.refuseBlocked(k, f, waiting)
	}
	l.ConfirmWelcome(&k.Client)
	op, q := l.server.op(f.Kind), l.NewRequest(&k.Client, &f)
	if err := l.Refusal(&k.Client); err != nil && f.Kind != wire.KindPing && !k.isAfterHook(f) {
		l.Budget--
		l.Fail(&k.Client, q, err) // the goodbye follows once the earlier requests are answered
		return true
	}
	var h *hooked
	if pick := l.server.options.Calls.Hooked(f.Kind); pick != nil {
		h = l.hookOf(k, op, &f, pick)
	}
	if h == nil && op != nil && (op.Write || op.Relay != 0) {
		if l.admit(k, q, l.costOf(f)) {
			l.change(k, op, q, f)
		}
		return true
	}
	// Requests other than writes and relayed messages are answered immediately, so they count
	// against this iteration's read budget.
	if waiting < k.FrameMax() && (l.Budget <= 0 || k.Is(conns.Choked)) {
		return false
	}
	if k.Is(conns.Choked) { // the connection's input and output buffers are both full
		k.TooSlow()
		return true
	}
	switch {
	case f.Kind == conns.KindHook && k.Protocol() != nil:
		l.Budget--
		l.callNamed(k, q, f)
	case h != nil && h.After != nil && k.inFlight():
		return l.awaitEarlier(k, f, waiting)
	case !l.admit(k, q, l.costOf(f)):
	case h != nil:
		l.Budget--
		l.before(k, h, q)
	default:
		l.Budget--
		l.ask(k, op, q, f)
	}
	return true
}

// change serves a write or a relayed message. The reply is sent later.
func (l *Loop) change(k *Conn, op *grid.Op, q *telemetry.Request, f wire.Frame) {
	if op.Write {
		l.writeRequest(k, op, q, f)
	} else {
		l.relayRequest(k, op, q, f)
	}
}

// ask serves a read, a blocking operation or a control request such as a ping.
func (l *Loop) ask(k *Conn, op *grid.Op, q *telemetry.Request, f wire.Frame) {
	switch {
	case f.Kind < wire.KindFeatures:
		l.control(k, q, f.Body)
	case isFollow(k, f):
		l.followRequest(k, q, f)
	case op == nil:
		l.Fail(&k.Client, q, fault.New(fault.Unimplemented,
			"unknown request kind %#04x: update the server or fix the client",
			uint16(f.Kind)))
	case op.Serve != nil:
		l.block(k, op, q, f)
	default:
		l.readRequest(k, op, q, f)
	}
}

// control serves the control requests of package wire, after hello.
func (l *Loop) control(k *Conn, q *telemetry.Request, body []byte) {
	switch q.Kind {
	case wire.KindPing:
		l.Replied(q, fault.OK)
		k.AnswerEmpty(q.Kind, wire.Reply, q.ID)
		in := pack.NewCursor(body)
		if k.Protocol() == nil && k.State == conns.Open && in.Array() > 0 {
			k.WatchClosely(in.Uint())
		}
	case wire.KindToken:
		err := l.checkPending(k)
		if err == nil {
			err = l.readInWorker(k, *q, l.TokenIssuer(&k.Client))
		}
		if err != errLater {
			l.Fail(&k.Client, q, err)
		}
	case wire.KindHello:
		l.Fail(&k.Client, q, fault.New(fault.FailedPrecondition,
			"hello was already sent: open another connection to change user"))
	default:
		l.Fail(&k.Client, q, fault.New(fault.Unimplemented,
			"kind %#04x is not a request: see %s", uint16(q.Kind), manual.Page("protocol.md")))
	}
}
