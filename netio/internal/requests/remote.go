package requests

import (
	"bytes"
	"context"
	"errors"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/budget"
	"github.com/thronggrid/throng/grid/core/telemetry"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/netio/wire"
)

// errLater means that a read will be answered later.
var errLater = errors.New("the answer comes later")

// pendingRead is a read that waits for the shards.
type pendingRead struct {
	serial uint32
	id     uint32 // the frame id
	level  grid.Level
	body   []byte // the encoded query, kept only if this node must run or complete it
}

// addPendingRead registers an outstanding read, which counts towards PendingMax. It returns the Ref
// that will identify the shards' reply.
func (l *Loop) addPendingRead(
	k *Conn, q *telemetry.Request, level grid.Level, body []byte,
) grid.Ref {
	k.busy().serial++
	ref := q.Ref
	ref.ID = k.rare.serial
	k.rare.reads = append(k.rare.reads,
		pendingRead{serial: ref.ID, id: q.ID, level: level, body: body})
	return ref
}

// confirm delays a linearizable read until this node has confirmed that it still leads the shard.
func (l *Loop) confirm(k *Conn, q *telemetry.Request, body []byte) error {
	if err := l.checkPending(k); err != nil {
		return err
	}
	ref := l.addPendingRead(k, q, grid.Linearizable, nil)
	if err := l.Shards.Confirm(ref.Slot, ref); err != nil {
		k.takeRead(ref.ID)
		return err
	}
	k.rare.reads[len(k.rare.reads)-1].body = bytes.Clone(body)
	l.Staged = true
	return nil
}

// askRemote forwards a read to the node that serves it and returns errLater on success. It keeps a
// copy of the query if this node may have to complete the result, for example from other slots.
func (l *Loop) askRemote(
	k *Conn, op *grid.Op, q *telemetry.Request, level grid.Level, body []byte,
) error {
	if err := l.checkPending(k); err != nil {
		return err
	}
	var kept []byte
	if op.Complete != nil || op.Scatter != nil {
		kept = bytes.Clone(body)
	}
	ref := l.addPendingRead(k, q, level, kept)
	if err := l.Shards.Ask(ref.Slot, level, op.Kind, body, ref); err != nil {
		k.takeRead(ref.ID)
		return err
	}
	l.Staged = true
	return errLater
}

// confirmed continues a linearizable read after the leadership check succeeds or fails.
func (l *Loop) confirmed(k *Conn, ref grid.Ref, err error) {
	r, ok := k.takeRead(ref.ID)
	if !ok {
		l.Dropped.Add(1)
		return
	}
	q := l.RequestOf(&ref)
	q.ID, q.Class = r.id, telemetry.Linearizable
	op := l.server.op(q.Kind)
	if err == grid.ErrRemote {
		err = l.askRemote(k, op, q, r.level, r.body)
	} else if err == nil {
		l.read(k, op, q, grid.Leader, r.body)
		return
	}
	if err != errLater {
		l.Fail(&k.Client, q, err)
	}
}

// settleRead answers a read that was forwarded to another node.
func (l *Loop) settleRead(k *Conn, op *grid.Op, o *grid.Outcomes, i int) {
	r, ok := k.takeRead(o.Refs[i].ID)
	if !ok {
		l.Dropped.Add(1)
		return
	}
	q := l.RequestOf(&o.Refs[i])
	q.ID, q.Class, q.Steps = r.id, telemetry.Remote, o.Steps
	if o.Err != nil {
		l.Fail(&k.Client, q, o.Err)
		return
	}
	switch status, body := o.Body(i); status {
	case byte(fault.OK):
		l.Replied(q, fault.OK)
		k.Answer(q.Kind, wire.Reply, q.ID, body)
	case grid.StatusPartial:
		if err := l.finishRead(k, op, q, &r, bytes.Clone(body)); err != errLater {
			l.Fail(&k.Client, q, err)
		}
	default:
		l.Replied(q, fault.Code(status))
		k.Answer(q.Kind, wire.Reply|wire.Error, q.ID, body)
	}
}

// finishRead completes another node's partial result on a worker. It returns errLater on success.
func (l *Loop) finishRead(
	k *Conn, op *grid.Op, q *telemetry.Request, r *pendingRead, part []byte,
) error {
	switch {
	case op.Scatter != nil:
		return l.gatherRemote(k, op, q, r.level, r.body, part)
	case op.Complete != nil:
		return l.complete(k, op, q, r.level, r.body, part)
	}
	return fault.New(fault.Internal, "%s returned a partial result but cannot complete it", op.Name)
}

// complete uses a worker to finish a read that memory could answer only in part. It takes ownership
// of the query (body) and the partial result (part), and returns errLater on success.
func (l *Loop) complete(
	k *Conn, op *grid.Op, q *telemetry.Request, level grid.Level, body, part []byte,
) error {
	late := *q
	late.Class = telemetry.Archive
	return l.readInWorker(k, late, func(ctx context.Context) ([]byte, error) {
		a := grid.ReplyAge{Level: level}
		part, err := a.Cut(part)
		if err != nil {
			return nil, err
		}
		return l.server.options.Calls.Complete(ctx, op, body, part, a.Begin(nil))
	})
}

// readInWorker computes a read's reply on a worker. It returns errLater on success.
func (l *Loop) readInWorker(
	k *Conn, late telemetry.Request, work func(context.Context) ([]byte, error),
) error {
	ctx := budget.For(l.server.options.Running, k.User)
	err := l.server.workers.Submit(&k.Conn, func() func() {
		reply, err := work(ctx)
		return func() { l.answer(k, &late, reply, err) }
	})
	if err != nil {
		return err
	}
	return errLater
}
