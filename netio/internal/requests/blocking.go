package requests

import (
	"bytes"
	"context"
	"time"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/account"
	"github.com/thronggrid/throng/grid/authoritative"
	"github.com/thronggrid/throng/grid/core/rate"
	"github.com/thronggrid/throng/grid/core/telemetry"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/script/function"
	"github.com/thronggrid/throng/grid/session"
	"github.com/thronggrid/throng/netio/internal/conns"
	"github.com/thronggrid/throng/netio/wire"
)

// BlockedMax limits the socket requests that run on worker goroutines at once. Each dependency,
// such as the database, has a much lower limit of its own, so a slow one cannot occupy all workers.
const BlockedMax = 1 << 16

var errBlocked = &fault.Error{Code: fault.ResourceExhausted, Retry: 100 * time.Millisecond,
	Message: "too many bytes are queued behind a slow request on this connection: wait for its " +
		"answer first"}

// isBlocked reports whether later requests must wait for a blocking operation or a hook.
func (k *Conn) isBlocked() bool {
	return k.rare != nil && (k.rare.blocked != nil || k.rare.hooked != nil)
}

// block runs a blocking operation on a worker. To preserve request order, later input stays in
// gnet's buffer until the operation finishes.
func (l *Loop) block(k *Conn, op *grid.Op, q *telemetry.Request, f wire.Frame) {
	l.Recorder.Reads.Add(1)
	if err := l.checkPending(k); err != nil {
		l.Fail(&k.Client, q, err)
		return
	}
	if op.Changes {
		l.flushLingering(k)
	}
	late, caller, body := *q, *l.Caller(&k.Client), bytes.Clone(f.Body)
	if op.Kind == function.KindCall || op.Kind == authoritative.KindJoin ||
		op.Kind == account.KindLinkAccount || op.Kind == account.KindUnlinkAccount ||
		op.Expose&grid.Function != 0 { // built-in functions may have limits per network
		caller.Peer = l.Peer(&k.Client)
	}
	kind := cancellable
	if k.owesHook(q.ID) {
		kind = isOwed
	} else if op.Kind == function.KindCall {
		kind = finishes
	}
	l.await(k, q, kind, func(ctx context.Context) func() {
		reply, err := l.server.options.Calls.Serve(ctx, caller, op.Kind, body)
		return func() { l.answer(k, &late, reply, err) }
	})
}

// workKind says what closing the connection does to a request's work.
type workKind uint8

const (
	cancellable workKind = iota
	// finishes is for scripts. One that has taken a player's coins must still grant the goods.
	finishes
	// isOwed is like finishes, for an after-hook or the request that leads to it. The work is never
	// refused, and its result is handled even after the connection has closed.
	isOwed
)

// await pauses k's input and runs the callback on a worker. The callback returns a function, which
// runs on the event loop before k is resumed. If the worker queue is full, await fails the request.
func (l *Loop) await(
	k *Conn, q *telemetry.Request, kind workKind, work func(context.Context) (then func()),
) {
	o := &l.server.options
	ctx, cancel := context.WithCancel(l.deadlines.Context(o.Running, o.Timeout))
	job := func() func() {
		defer cancel()
		then := work(ctx)
		return func() {
			if k.State == conns.Gone {
				then()
				return
			}
			k.rare.blocked = nil
			k.releaseRare()
			then()
			k.ServeParked()
		}
	}
	if kind == isOwed {
		l.server.workers.SubmitOwed(&k.Conn, job)
	} else if err := l.server.workers.Submit(&k.Conn, job); err != nil {
		cancel()
		l.Fail(&k.Client, q, err)
		return
	}
	k.busy().blocked = cancel
	if kind != cancellable {
		k.rare.blocked = func() {}
	}
	k.Pause()
}

// refuseBlocked handles a frame that arrives while a blocking request is running. Normally it
// returns false, which leaves the frame queued. If too much input is waiting, it rejects the frame.
func (l *Loop) refuseBlocked(k *Conn, f wire.Frame, waiting int) bool {
	if waiting < k.FrameMax() {
		k.Pause()
		return false
	}
	if k.rare != nil && k.rare.hooked != nil {
		h := k.rare.hooked
		h.refuses = true // so that this error is not mistaken for the hooked request's reply
		defer func() { h.refuses = false }()
	}
	if q := l.NewRequest(&k.Client, &f); l.admit(k, q, rate.Whole) {
		l.Fail(&k.Client, q, errBlocked)
	}
	return true
}

// answer sends the result of a request that ran on a worker.
func (l *Loop) answer(k *Conn, q *telemetry.Request, reply []byte, err error) {
	if k.State == conns.Gone {
		if err == nil {
			l.succeededLate(k.Number(), q.Kind, q.ID, reply)
		}
		return
	}
	if len(reply) > wire.ReplyBytesMax-wire.HeadBytes {
		err = fault.New(fault.ResourceExhausted,
			"the reply has %d bytes, which is too large for a frame: request less at once",
			len(reply))
	}
	if err != nil {
		l.Fail(&k.Client, q, err)
		return
	}
	if q.Kind == session.KindEnter || q.Kind == authoritative.KindJoin {
		l.FollowSession(&k.Client) // resync streams: the join may already have been undone
	}
	l.Replied(q, fault.OK)
	k.Answer(q.Kind, wire.Reply, q.ID, reply)
}
