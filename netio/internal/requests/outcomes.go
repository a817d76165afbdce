package requests

import (
	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/pack"
	"github.com/thronggrid/throng/grid/session"
	"github.com/thronggrid/throng/netio/wire"
)

// Settle implements broadcast.Handler. It sends the i-th shard result in o to the client that made
// the request.
func (l *Loop) Settle(o *grid.Outcomes, i int) {
	if i == 0 {
		l.failure = l.failure[:0]
	}
	if l.SettleSession(o, i) {
		return
	}
	l.server.options.Calls.IDs.Release(o.Refs[i].Issued)
	o.Refs[i].Issued = 0 // the Ref is reused if the request is sent again
	ref := o.Refs[i]
	k := connOf(l.Find(ref.Conn))
	switch {
	case k == nil:
		l.Dropped.Add(1)
		l.settleLate(o, i)
		return
	case o.Confirmed:
		l.confirmed(k, ref, o.Err)
		return
	}
	if op := l.server.op(ref.Kind); op.Write || op.Relay != 0 {
		l.settleRequest(k, op, o, i)
	} else {
		l.settleRead(k, op, o, i)
	}
}

// settleRequest sends the reply to a write or relayed message on an open connection.
func (l *Loop) settleRequest(k *Conn, op *grid.Op, o *grid.Outcomes, i int) {
	q := l.RequestOf(&o.Refs[i])
	q.Steps = o.Steps
	var status byte
	var body []byte
	if o.Err == nil {
		status, body = o.Body(i)
	}
	if status == grid.StatusRedirect {
		err := l.redirect(k, op, q.Ref, body)
		if err == nil {
			return
		}
		k.answered(op)
		l.Fail(&k.Client, q, err)
		return
	}
	k.answered(op)
	switch {
	case o.Err != nil:
		if len(l.failure) == 0 {
			l.failure = fault.Of(o.Err).Append(l.failure)
		}
		l.Replied(q, fault.CodeOf(o.Err))
		k.Answer(q.Kind, wire.Reply|wire.Error, q.ID, l.failure)
		return
	case status != byte(fault.OK):
		if fault.Code(status) == fault.ResourceExhausted {
			_ = l.server.options.Calls.NoteError(fault.Read(new(pack.NewCursor(body))))
		}
		l.Replied(q, fault.Code(status))
		k.Answer(q.Kind, wire.Reply|wire.Error, q.ID, body)
		return
	case q.Kind == session.KindTrack, q.Kind == session.KindUntrack:
		l.FollowPresence(&k.Client, q.Kind, body)
	}
	if l.Replied(q, fault.OK); q.Silent {
		k.Omit(wire.Frame{Kind: q.Kind, Flags: wire.Reply, ID: q.ID, Body: body})
	} else {
		k.Answer(q.Kind, wire.Reply, q.ID, body)
	}
}
