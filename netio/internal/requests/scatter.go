package requests

import (
	"bytes"
	"context"
	"time"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/slot"
	"github.com/thronggrid/throng/grid/core/swap/paged"
	"github.com/thronggrid/throng/grid/core/telemetry"
)

// GatherMax is the timeout for a multi-slot read that involves other nodes.
const GatherMax = 10 * time.Second

// gather completes a multi-slot read. The buffer out holds the reply's header followed by the first
// slot's result. If any slot is remote or needs the swap file, gather passes the read to a worker
// and returns errLater.
func (l *Loop) gather(
	k *Conn, op *grid.Op, q *telemetry.Request, level grid.Level, body, head, out []byte,
) ([]byte, error) {
	// Copy the first slot's result, because the reply is built in the same buffer.
	l.part = append(l.part[:0], out[len(head):]...)
	l.gathering.Level, l.remote = level, false
	reply, err := l.gathering.Finish(op.Scatter, body, l.part, head)
	if l.remote {
		err = l.gatherRemote(k, op, q, level, bytes.Clone(body), bytes.Clone(l.part))
	}
	if cap(l.part) > scratchBytesMax {
		l.part = nil
	}
	return reply, err
}

// readSlot reads one slot for the current multi-slot read. It is a grid.Read.
func (l *Loop) readSlot(at grid.Slot, kind grid.Kind, body, out []byte) ([]byte, error) {
	l.Budget--
	reply, err := l.Shards.Read(at, l.gathering.Level, slot.WithoutDisk(kind), body, out)
	_, swapped := err.(*paged.Miss)
	l.remote = l.remote || swapped || err == grid.ErrRemote
	return reply, err
}

// gatherRemote completes a multi-slot read on a worker. It takes ownership of the query (body) and
// the first slot's result (part), and returns errLater on success.
func (l *Loop) gatherRemote(
	k *Conn, op *grid.Op, q *telemetry.Request, level grid.Level, body, part []byte,
) error {
	late := *q
	late.Class = telemetry.Remote
	s := l.server
	return l.readInWorker(k, late, func(ctx context.Context) ([]byte, error) {
		ctx, cancel := context.WithTimeout(ctx, GatherMax)
		defer cancel()
		return s.options.Calls.Gather(ctx, op, level, body, part)
	})
}

// redirect handles a slot's answer that a command belongs to another slot, by resubmitting the
// command there. On success, the client's request remains unanswered until that slot replies.
func (l *Loop) redirect(k *Conn, op *grid.Op, ref grid.Ref, outcome []byte) error {
	e, id, err := grid.ReadRedirect(outcome)
	if err != nil {
		return err
	}
	if err := op.Follow(&e); err != nil {
		return err
	}
	id.Client = k.ID
	ref.Slot = e.Slot
	return l.submit(k, ref, id, e.Body)
}
