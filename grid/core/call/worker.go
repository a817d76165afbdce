package call

import (
	"context"
	"errors"
	"slices"
	"sync"
	"time"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/telemetry"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/pack"
)

var errLate = &fault.Error{Code: fault.Unavailable, Retry: 200 * time.Millisecond,
	Message: "the shard did not respond in time; retry the request"}

var errFault = &fault.Error{Code: fault.Internal, Unknown: true,
	Message: "internal server error; see the server log"}

var errUnknown = &fault.Error{Code: fault.Unavailable, Unknown: true,
	Message: "the request timed out and its outcome is unknown; " +
		"read the data to see whether it was applied"}

// worker sends one request at a time and waits for its outcome. It belongs to the goroutine that
// took it from the pool.
type worker struct {
	pool     *pool[worker]
	shards   grid.ShardClient
	ids      *RequestIDs
	budgets  *budgets
	request  *telemetry.Request // receives the timings of the current request
	outcomes chan outcome

	mu     sync.Mutex
	serial uint32 // identifies the current request; outcomes of earlier ones are dropped
}

// outcome locates one request's result among the results that a shard delivered together.
type outcome struct {
	*grid.Outcomes
	at int
}

// write runs a command and follows redirects to other slots. If id has no sequence number, the
// worker issues a request ID.
func (w *worker) write(
	ctx context.Context, op *grid.Op, slot grid.Slot, id grid.RequestID, body []byte,
) ([]byte, error) {
	switch {
	case op.Idempotent:
		id = grid.RequestID{}
	case id.Seq != 0:
	// A write to record tables needs no request ID, because it is not resent when a shard's leader
	// changes.
	case op.Commit != nil:
		id = grid.RequestID{}
	default:
		var handle uint32
		id, handle = w.ids.Issue(id.Mark)
		defer w.ids.Release(handle)
	}
	for {
		reply, err := w.await(ctx, slot, op.Kind, func(ref grid.Ref) error {
			return w.shards.Write(slot, op.Kind, id, body, ref)
		})
		var to *grid.Redirect
		switch {
		case err == errLate:
			return nil, errUnknown
		case !errors.As(err, &to):
			return reply, err
		}
		if err := op.Follow(to); err != nil {
			return nil, err
		}
		slot, body = to.Slot, to.Body
	}
}

// read runs a query and, if the reply is partial, gathers the rest from other slots. If Op.Complete
// must finish the reply instead, it returns the partial reply and grid.ErrPartial.
func (w *worker) read(
	ctx context.Context, op *grid.Op, level grid.Level, slot grid.Slot, body []byte,
) ([]byte, error) {
	reply, err := w.readSlot(ctx, level, slot, op.Kind, body)
	switch {
	case err != grid.ErrPartial:
		return reply, err
	case op.Scatter != nil:
		return w.gather(ctx, op, level, body, reply)
	case op.Complete != nil:
		return reply, err // the caller finishes the partial reply with op.Complete
	}
	return nil, fault.New(fault.Internal, "%s cannot complete a partial reply", op.Name)
}

// gather completes one slot's partial reply by querying the other slots that hold the data.
func (w *worker) gather(
	ctx context.Context, op *grid.Op, level grid.Level, body, part []byte,
) ([]byte, error) {
	if level == grid.Linearizable {
		level = grid.Leader // leadership is confirmed only for the first slot
	}
	g := grid.Gathering{Level: level,
		Read: func(slot grid.Slot, kind grid.Kind, body, out []byte) ([]byte, error) {
			reply, err := w.readSlot(ctx, level, slot, kind, body)
			return append(out, reply...), err
		}}
	return g.Finish(op.Scatter, body, part, nil)
}

// readSlot queries one slot, here or on another node.
func (w *worker) readSlot(
	ctx context.Context, level grid.Level, slot grid.Slot, kind grid.Kind, body []byte,
) ([]byte, error) {
	reply, err := w.readLocal(level, slot, kind, body)
	if err != grid.ErrRemote {
		return reply, err
	}
	w.request.Class = telemetry.Remote
	err = w.budgets.shard(slot).Do(ctx, func() error {
		reply, err = w.await(ctx, slot, kind, func(ref grid.Ref) error {
			return w.shards.Ask(slot, level, kind, body, ref)
		})
		return err
	})
	return reply, err
}

// replyBuffer is scratch space, so that a typical reply is allocated once instead of growing.
type replyBuffer [4 << 10]byte

var replyBuffers = sync.Pool{New: func() any { return new(replyBuffer) }}

// readLocal queries a slot on this node, or returns grid.ErrRemote.
func (w *worker) readLocal(
	level grid.Level, slot grid.Slot, kind grid.Kind, body []byte,
) ([]byte, error) {
	buffer := replyBuffers.Get().(*replyBuffer)
	defer replyBuffers.Put(buffer)
	reply, err := w.shards.Read(slot, level, kind, body, buffer[:0])
	if cap(reply) <= len(buffer) {
		reply = append([]byte(nil), reply...)
	}
	return reply, err
}

// await sends a request through the given function and waits for its outcome.
func (w *worker) await(
	ctx context.Context, slot grid.Slot, kind grid.Kind, stage func(grid.Ref) error,
) ([]byte, error) {
	if err := stage(grid.Ref{ID: w.begin(), Kind: kind, Slot: slot}); err != nil {
		return nil, err
	}
	w.shards.Flush()
	select {
	case o := <-w.outcomes:
		defer o.Release()
		w.request.Steps = o.Steps
		return replyOf(o)
	case <-ctx.Done():
		return nil, errLate
	}
}

// begin returns the next request's serial number. Outcomes of earlier requests are then dropped.
func (w *worker) begin() uint32 {
	w.mu.Lock()
	defer w.mu.Unlock()
	select {
	case o := <-w.outcomes:
		o.Release()
	default:
	}
	w.serial++
	return w.serial
}

// deliver receives results from the shard client and passes the current request's result to the
// waiting caller. It ignores the results of abandoned requests.
func (w *worker) deliver(o *grid.Outcomes) {
	w.mu.Lock()
	defer w.mu.Unlock()
	at := slices.IndexFunc(o.Refs, func(r grid.Ref) bool { return r.ID == w.serial })
	if at >= 0 {
		select {
		case w.outcomes <- outcome{o, at}:
			return
		default:
		}
	}
	o.Release()
}

// replyOf returns a copy of a request's reply, or its error. The error is a *grid.Redirect if the
// command belongs to another slot, and grid.ErrPartial if the reply is incomplete.
func replyOf(o outcome) ([]byte, error) {
	if o.Err != nil {
		return nil, o.Err
	}
	status, body := o.Body(o.at)
	body = slices.Clone(body)
	switch status {
	case byte(fault.OK):
		return body, nil
	case grid.StatusPartial:
		return body, grid.ErrPartial
	case grid.StatusRedirect:
		to, _, err := grid.ReadRedirect(body)
		if err != nil {
			return nil, err
		}
		return nil, &to
	}
	in := pack.NewCursor(body)
	return nil, fault.Read(&in)
}
