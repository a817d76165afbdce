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
	l.await(k, q, op.Kind == function.KindCall, func(ctx context.Context) func() {
		reply, err := l.server.options.Calls.Serve(ctx, caller, op.Kind, body)
		return func() { l.answer(k, &late, reply, err) }
	})
}

// await pauses k's input and runs the callback on a worker. The callback returns a function, which
// runs on the event loop before k is resumed. If the worker queue is full, await fails the request
// and returns false.
//
// Closing the connection cancels the work, unless it is a script. A script that has taken a
// player's coins must still grant the goods.
func (l *Loop) await(
	k *Conn, q *telemetry.Request, script bool, work func(context.Context) (then func()),
) bool {
	o := &l.server.options
	ctx, cancel := context.WithCancel(l.deadlines.Context(o.Running, o.Timeout))
	err := l.server.workers.Submit(&k.Conn, func() func() {
		defer cancel()
		then := work(ctx)
		return func() {
			k.rare.blocked = nil
			k.releaseRare()
			then()
			k.ServeParked()
		}
	})
	if err != nil {
		cancel()
		l.Fail(&k.Client, q, err)
		return false
	}
	k.busy().blocked = cancel
	if script {
		k.rare.blocked = func() {}
	}
	k.Pause()
	return true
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
