package requests

import (
	"bytes"
	"cmp"
	"context"
	"time"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/slot"
	"github.com/thronggrid/throng/grid/core/swap/paged"
	"github.com/thronggrid/throng/grid/core/telemetry"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/pack"
	"github.com/thronggrid/throng/netio/wire"
)

// writeRequest serves a write. The frame's body holds the write's sequence number, the client's
// lowest unanswered sequence number, and then the operation's fields.
func (l *Loop) writeRequest(k *Conn, op *grid.Op, q *telemetry.Request, f wire.Frame) {
	l.Recorder.Writes.Add(1)
	if !op.Lingers {
		l.flushLingering(k)
	}
	if err := l.takeWrite(k, op, q, f); err != nil {
		l.Budget-- // an immediate error reply counts against the read budget
		l.Fail(&k.Client, q, err)
	}
}

func (l *Loop) takeWrite(k *Conn, op *grid.Op, q *telemetry.Request, f wire.Frame) error {
	l.cursor = pack.NewCursor(f.Body)
	in := &l.cursor
	n := in.Array()
	if n < 2 && in.Err() == nil {
		return fault.New(fault.InvalidArgument,
			"%s: the array has %d elements: it must begin with [seq, low]", op.Name, n)
	}
	id := grid.RequestID{Client: k.ID, Seq: in.Uint(), Low: in.Uint()}
	id.Mark = grid.MarkOf(in.Rest())
	if k.rare != nil && k.rare.hooked != nil {
		// Detect retries by the checksum of the original request, before the hook changed it.
		id.Mark = k.rare.hooked.id.Mark
	}
	if err := in.Err(); err != nil {
		return err
	}
	if id.Seq < id.Low || id.Seq-id.Low >= grid.RequestsMax {
		return fault.New(fault.OutOfRange,
			"%s: number %d with lowest unanswered %d: wait for answers, want low ≤ seq < low+%d",
			op.Name, id.Seq, id.Low, grid.RequestsMax)
	}
	if err := l.checkPendingWrites(k, op); err != nil {
		return err
	}
	if op.Idempotent {
		id = grid.RequestID{}
	}
	w := write{op, *q, id}
	w.q.Silent = op.Receipt && f.Flags&wire.NoReply != 0
	if !op.Lingers || !l.linger.keeps(&w, n-2, in.Rest()) {
		if err := l.stage(k, &w, n-2); err != nil {
			return err
		}
	}
	if op.Idempotent {
		k.Jobs++
	} else {
		k.Writes++
	}
	return nil
}

// stage prepares a write and queues it on the shard client. It reads the write's n fields from
// l.cursor.
func (l *Loop) stage(k *Conn, w *write, n int) error {
	key, body, err := l.prepare(k, w.op, n)
	if err != nil {
		return err
	}
	ref := w.q.Ref
	ref.Slot = grid.SlotOf(key)
	return l.submit(k, ref, w.id, body)
}

// submit queues a command on the shard client. Clients of other protocols, such as Nakama's, cannot
// retry a write. For them, submit replaces id with a request ID from the node's shared pool, which
// Settle later releases.
func (l *Loop) submit(k *Conn, ref grid.Ref, id grid.RequestID, body []byte) error {
	ids := l.server.options.Calls.IDs
	if id.Seq != 0 && k.Protocol() != nil {
		id, ref.Issued = ids.Issue(id.Mark)
	}
	if err := l.Shards.Write(ref.Slot, ref.Kind, id, body, ref); err != nil {
		ids.Release(ref.Issued)
		return err
	}
	l.Staged = true
	return nil
}

// checkPendingWrites returns an error if k has too many unanswered requests to accept this write.
func (l *Loop) checkPendingWrites(k *Conn, op *grid.Op) error {
	if op.Idempotent {
		return l.checkPending(k)
	}
	return l.checkLimit(int(k.Writes), "writes")
}

// checkLimit returns an error if n, a count of unanswered requests, has reached PendingMax. The
// sort argument names those requests in the error message, for example "writes".
func (l *Loop) checkLimit(n int, sort string) error {
	most := l.server.options.PendingMax
	if n < most {
		return nil
	}
	e := fault.New(fault.ResourceExhausted,
		"%d %s of this connection are unanswered, and pending_requests_max is %d: "+
			"wait for answers first", n, sort, most)
	e.Retry = 10 * time.Millisecond
	return e
}

// prepare converts the n request fields at l.cursor into a command or query. The returned routing
// key and body are valid until the next call.
func (l *Loop) prepare(k *Conn, op *grid.Op, n int) (key, body []byte, err error) {
	caller := l.Caller(&k.Client)
	key, body, err = op.Accept(caller, &l.cursor, n, l.scratch[:0])
	if err != nil {
		return nil, nil, err
	}
	if op.Closes(caller, key) && !l.IsIn(&k.Member, key) {
		return nil, nil, grid.ErrOutside
	}
	if cap(body) <= scratchBytesMax {
		l.scratch = body
	}
	return key, body, nil
}

// readRequest serves a read at the requested consistency level.
func (l *Loop) readRequest(k *Conn, op *grid.Op, q *telemetry.Request, f wire.Frame) {
	l.Recorder.Reads.Add(1)
	l.cursor = pack.NewCursor(f.Body)
	n := l.cursor.Array()
	if err := l.cursor.Err(); err != nil {
		l.Fail(&k.Client, q, err)
		return
	}
	key, body, err := l.prepare(k, op, n)
	if err != nil {
		l.Fail(&k.Client, q, err)
		return
	}
	if op.Complete != nil { // check the limit before reading, so that rejections are cheap
		if err := l.checkPending(k); err != nil {
			l.Fail(&k.Client, q, err)
			return
		}
	}
	q.Slot = l.server.options.Calls.SlotOf(op, key)
	switch level := f.Flags.Level(); level {
	case grid.Leader, grid.Stale:
		l.read(k, op, q, level, body)
	case grid.Linearizable:
		err := l.confirm(k, q, body)
		if err == grid.ErrRemote {
			err = l.askRemote(k, op, q, level, body)
		}
		if err != nil && err != errLater {
			l.Fail(&k.Client, q, err)
		}
	default:
		l.Fail(&k.Client, q, fault.New(fault.InvalidArgument,
			"%s: there is no read level %d: use 0 leader, 1 linearizable or 2 stale",
			op.Name, level))
	}
}

// read answers a query from memory, straight into the outgoing buffer.
func (l *Loop) read(
	k *Conn, op *grid.Op, q *telemetry.Request, level grid.Level, body []byte,
) {
	head := k.Head(op.Kind, wire.Reply, q.ID)
	out, err := l.Shards.Read(q.Slot, level, slot.WithoutDisk(op.Kind), body, head)
	if miss, is := err.(*paged.Miss); is {
		err = l.readSwapped(k, op, *q, level, bytes.Clone(body), miss)
	}
	if err == grid.ErrPartial && op.Scatter != nil {
		out, err = l.gather(k, op, q, level, body, head, out)
	}
	if err == nil || err == grid.ErrPartial {
		l.Budget -= (len(out) - len(head)) / turnBytes
	}
	if err == grid.ErrPartial && op.Complete != nil {
		k.Drop(out)
		err = l.complete(k, op, q, level, bytes.Clone(body), bytes.Clone(out[len(head):]))
	}
	if err == grid.ErrRemote {
		if q.Class == telemetry.Linearizable {
			level = grid.Linearizable
		}
		err = l.askRemote(k, op, q, level, body)
	}
	if err == errLater {
		return
	}
	if err != nil {
		l.Fail(&k.Client, q, err)
		return
	}
	l.Replied(q, fault.OK)
	k.End(out)
}

// readSwapped loads a query's data from the swap file on a worker, and then repeats the query. It
// takes ownership of body, and returns errLater on success.
func (l *Loop) readSwapped(
	k *Conn, op *grid.Op, q telemetry.Request, level grid.Level, body []byte, miss *paged.Miss,
) error {
	if miss.Blocks() {
		return l.readInWorker(k, q, func(ctx context.Context) ([]byte, error) {
			return l.server.options.Calls.Query(ctx, q.Slot, op.Kind, body)
		})
	}
	if err := l.checkPending(k); err != nil {
		return err
	}
	return cmp.Or(l.server.workers.Submit(&k.Conn, func() func() {
		miss.Load()
		return func() { l.read(k, op, &q, level, body) }
	}), errLater)
}
