package call

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"reflect"
	"runtime"
	"runtime/debug"
	"sync/atomic"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/budget"
	"github.com/thronggrid/throng/grid/core/clock"
	"github.com/thronggrid/throng/grid/core/rate"
	"github.com/thronggrid/throng/grid/core/striped"
	"github.com/thronggrid/throng/grid/core/telemetry"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/pack"
)

// Options configures New. Shards, Ops, Random and Now are required.
type Options struct {
	Shards grid.Shards
	Ops    func(*grid.Services) []grid.Op // lists the operations; usually slot.Ops
	Random func([]byte)                   // fills a slice with random bytes; thread-safe
	Now    func() int64                   // monotonic time in nanoseconds; thread-safe

	Logger  *slog.Logger        // logs slow requests and panics; optional
	ShardOf func(grid.Slot) int // finds a slot's shard; optional, and needs KindSlotBatch
	Budgets *budget.Set         // where the client creates its concurrency limits; optional
	Cores   int                 // the node's CPU cores; 0 means GOMAXPROCS

	// Accounts is nil on a single node.
	Accounts AccountCache
	// Services are the dependencies passed to operations. New sets Services.Calls to the client.
	Services grid.Services
}

// Client calls operations. Its methods may be called from any goroutine.
type Client struct {
	options     Options
	list        []grid.Op
	ops         map[grid.Kind]*grid.Op    // the operations in c.list, by kind
	hooks       atomic.Pointer[hookTable] // nil if there are no hooks
	repeats     *striped.Set[repeats]
	refusals    refusals
	stateLimits atomic.Pointer[grid.Limits]
	rates       atomic.Pointer[Rates]

	// Users holds each user's token bucket for the request rate limit.
	Users     rate.Buckets
	addresses rate.Buckets // login rate limit per client network

	// IDs issues request IDs for writes that arrive without one.
	IDs *RequestIDs

	// Telemetry holds the request metrics of all transports.
	Telemetry *telemetry.Registry
	recorder  *telemetry.Recorder // records the calls made through this client

	budgets *budgets

	workers  *striped.Set[pool[worker]]
	batchers *striped.Set[pool[batcher]]
}

// New returns a Client that serves the operations listed by o.Ops.
func New(o Options) *Client {
	if o.Logger == nil {
		o.Logger = slog.New(slog.DiscardHandler)
	}
	o.Cores = cmp.Or(o.Cores, runtime.GOMAXPROCS(0))
	if o.Budgets == nil {
		o.Budgets = budget.NewSet(clock.Real(), o.Cores)
	}
	stripes := striped.Count(o.Cores)
	c := &Client{options: o, ops: make(map[grid.Kind]*grid.Op), budgets: newBudgets(&o),
		repeats: newRepeats(stripes), IDs: newRequestIDs(stripes, o.Random),
		workers: newPools[worker](stripes), batchers: newPools[batcher](stripes)}
	c.options.Services.Records = c.budgets.over(o.Services.Records)
	if o.Ops != nil {
		c.options.Services.Calls = c
		c.list = o.Ops(&c.options.Services)
	}
	if c.options.Services.Admit == nil {
		c.options.Services.Admit = func(context.Context, *grid.Caller, []byte) error {
			return grid.ErrOutside
		}
	}
	for i := range c.list {
		c.ops[c.list[i].Kind] = &c.list[i]
	}
	c.Telemetry = telemetry.New(telemetry.Options{
		Ops: c.list, Logger: o.Logger, ShardOf: o.ShardOf})
	c.recorder = c.Telemetry.NewRecorder()
	c.rates.Store(&Rates{})
	return c
}

// Now returns the monotonic time, in nanoseconds, that the rate limits use.
func (c *Client) Now() int64 { return c.options.Now() }

// Random fills b with random bytes.
func (c *Client) Random(b []byte) { c.options.Random(b) }

var _ grid.Calls = (*Client)(nil)

// Do calls an operation and decodes its reply. Reads are served by the slot's leader.
func Do[Q grid.Request, R any](
	ctx context.Context, c grid.Calls, caller grid.Caller, op grid.Operation[Q, R], q Q,
) (reply R, err error) {
	var b []byte
	if own, ok := c.(*Client); ok && own.repliesDirectly(op.Kind, reflect.TypeFor[R]()) {
		into, request := new(R), encode(q)
		request.into = into
		if b, err = own.call(ctx, caller, op.Kind, request); b == nil {
			return *into, err
		}
	} else {
		b, err = c.Call(ctx, caller, op.Kind, q)
	}
	if err != nil {
		return reply, err
	}
	in := pack.NewCursor(b)
	if reply, err = op.Decode(&in); err != nil {
		// An undecodable reply is a server error. If the request was a write, it has already been
		// applied.
		return reply, &fault.Error{Code: fault.Internal, Unknown: op.Write,
			Message: fmt.Sprintf("decode the reply to %s: %v", op.Name, err)}
	}
	return reply, nil
}

// repliesDirectly reports whether an operation can return a reply of the given type unencoded.
func (c *Client) repliesDirectly(kind grid.Kind, reply reflect.Type) bool {
	op := c.ops[kind]
	return op != nil && op.Direct != nil && op.Types.Reply == reply
}

// requestBytes is the initial size of a request's buffer. Most requests then need one allocation.
const requestBytes = 128

func encode(q grid.Request) asked {
	return asked{fields: q.Append(make([]byte, 0, requestBytes)), n: q.Fields()}
}

// Call calls an operation and returns its reply, one msgpack array.
func (c *Client) Call(
	ctx context.Context, caller grid.Caller, kind grid.Kind, q grid.Request,
) ([]byte, error) {
	return c.call(ctx, caller, kind, encode(q))
}

// CallOnce is like Call, but takes an idempotency key as its last argument. Retrying a write with
// the same key, on any node and within grid.LastingTime, does not apply it again. Each distinct
// request needs its own key.
func (c *Client) CallOnce(
	ctx context.Context, caller grid.Caller, kind grid.Kind, q grid.Request, name grid.ID,
) ([]byte, error) {
	fields := q.Append(nil)
	id := grid.RequestID{Client: name, Seq: 1, Low: 1, Mark: grid.MarkOf(fields),
		Life: grid.Lasting}
	return c.call(ctx, caller, kind, asked{fields: fields, n: q.Fields(), id: id})
}

// call serves a request and records its metrics.
func (c *Client) call(
	ctx context.Context, caller grid.Caller, kind grid.Kind, q asked,
) ([]byte, error) {
	r := &telemetry.Request{Class: c.Telemetry.ClassOf(kind),
		Kind: kind, Slot: telemetry.NoSlot, Came: c.Now()}
	if r.Class == telemetry.Write {
		c.recorder.Writes.Add(1)
	} else {
		c.recorder.Reads.Add(1)
	}
	ctx = withOwner(ctx, &caller)
	reply, err := c.runHooked(ctx, &caller, r, q)
	if err != nil && (r.Class != telemetry.Write || r.Slot == telemetry.NoSlot) {
		c.recorder.Failures.Add(1)
	}
	c.recorder.Answered(r, fault.CodeOf(err))
	c.recorder.Written([]telemetry.Request{*r}, c.Now(),
		&telemetry.Sender{User: caller.User, Session: caller.Session})
	return reply, err
}

// Serve runs an operation's Serve function for an event loop. It blocks, so it must be called from
// a worker goroutine. request is the encoded array. The event loop is responsible for metrics and
// hooks.
func (c *Client) Serve(
	ctx context.Context, caller grid.Caller, kind grid.Kind, request []byte,
) ([]byte, error) {
	in := pack.NewCursor(request)
	n := in.Array()
	q := asked{n: n}
	if err := in.Err(); err != nil {
		return nil, err
	}
	q.fields = in.Rest()
	caller.Heard = true
	ctx = withOwner(ctx, &caller)
	return c.run(ctx, &caller, &telemetry.Request{Kind: kind}, q)
}

// asked is an encoded request with n fields. The request id is used to deduplicate retries, and is
// zero if the client does not retry.
type asked struct {
	fields []byte
	n      int
	id     grid.RequestID
	into   any // if set, Op.Direct stores the reply here, and the encoded reply is nil
}

// run serves a request and blocks until the reply arrives. It records the slot and the timings in
// r.
func (c *Client) run(
	ctx context.Context, caller *grid.Caller, r *telemetry.Request, q asked,
) ([]byte, error) {
	op := c.ops[r.Kind]
	if op == nil || op.Relay != 0 {
		return nil, fault.New(fault.Unimplemented,
			"requests of kind %#04x cannot be called: the operation must be listed in its "+
				"Feature.Ops and must not be a relay", uint16(r.Kind))
	}
	caller.Limits = c.StateLimits()
	if op.Serve != nil {
		reply, err := c.serve(grid.WithStepRequest(ctx, q.id), caller, op, q)
		return reply, c.NoteError(err)
	}
	in := pack.NewCursor(q.fields)
	key, body, err := op.Accept(caller, &in, q.n, make([]byte, 0, len(q.fields)+requestBytes))
	if err != nil {
		return nil, c.NoteError(err)
	}
	if op.Closes(caller, key) {
		// The operation is only for members of the stream. A caller without a connection cannot be
		// a member, so check instead that the caller would be allowed to join.
		if err := c.options.Services.Admit(ctx, caller, key); err != nil {
			return nil, err
		}
	}
	r.Slot = c.SlotOf(op, key)
	if op.Write && q.id.Seq == 0 {
		q.id.Mark = grid.MarkOf(q.fields)
	}
	reply, err := c.ask(ctx, op, r, q.id, body)
	if err == grid.ErrPartial && op.Complete != nil {
		// Complete may be slow and may call other operations, so it must not hold a worker.
		r.Class = telemetry.Archive
		reply, err = c.Complete(ctx, op, body, reply, nil)
	}
	return reply, c.NoteError(err)
}

// ask sends a command or query to r.Slot, and waits for the reply.
func (c *Client) ask(
	ctx context.Context, op *grid.Op, r *telemetry.Request, id grid.RequestID, body []byte,
) (reply []byte, err error) {
	if !op.Write {
		w := c.take(r)
		defer w.release()
		return w.read(ctx, op, grid.Leader, r.Slot, body)
	}
	if err := budget.BeginWrite(ctx); err != nil {
		return nil, err
	}
	b := c.budgets.writes
	if op.Commit == nil {
		b = c.budgets.shard(r.Slot)
	}
	err = b.Do(ctx, func() error {
		w := c.take(r)
		defer w.release()
		reply, err = w.write(ctx, op, r.Slot, id, body)
		return err
	})
	noteWrite(ctx, err)
	return reply, err
}

// serve runs an operation's Serve function. A panic is logged with its stack and returned as a
// generic internal error.
func (c *Client) serve(
	ctx context.Context, caller *grid.Caller, op *grid.Op, q asked,
) (reply []byte, err error) {
	if err := op.Allow(caller); err != nil {
		return nil, err
	}
	// The client's own function.call is marked Changes too, and is not yet a write.
	if op.Changes && caller.Script {
		if err := budget.BeginWrite(ctx); err != nil {
			return nil, err
		}
	}
	defer func() {
		if cause := recover(); cause != nil {
			c.options.Logger.Error("panic while serving a request", "request", op.Name,
				"fault", cause, "stack", string(debug.Stack()))
			reply, err = nil, errFault
		}
	}()
	in := pack.NewCursor(q.fields)
	if q.into != nil {
		err = op.Direct(ctx, caller, &in, q.n, q.into)
	} else {
		reply, err = op.Serve(ctx, caller, &in, q.n, nil)
	}
	if err != nil && errors.Is(err, ctx.Err()) {
		err = errUnknown
	}
	if op.Changes {
		noteWrite(ctx, err)
	}
	return reply, err
}

// Query sends an internal query, which clients cannot send, to a slot's leader.
func (c *Client) Query(
	ctx context.Context, slot grid.Slot, kind grid.Kind, body []byte,
) ([]byte, error) {
	w := c.take(new(telemetry.Request)) // internal queries are not recorded in metrics
	defer w.release()
	return w.readSlot(ctx, grid.Leader, slot, kind, body)
}

// Command executes an internal command, which clients cannot send, on a slot. A request ID ensures
// that it is applied once.
func (c *Client) Command(
	ctx context.Context, slot grid.Slot, kind grid.Kind, body []byte,
) ([]byte, error) {
	return c.command(ctx, &grid.Op{Kind: kind}, slot, grid.RequestID{Mark: grid.MarkOf(body)}, body)
}

// Repeat is like Command, for idempotent commands. It stores no request ID in the slot, which for
// some commands would use more memory than the data they write.
func (c *Client) Repeat(
	ctx context.Context, slot grid.Slot, kind grid.Kind, body []byte,
) ([]byte, error) {
	return c.command(ctx, &grid.Op{Kind: kind, Idempotent: true}, slot, grid.RequestID{}, body)
}

func (c *Client) command(
	ctx context.Context, op *grid.Op, slot grid.Slot, id grid.RequestID, body []byte,
) ([]byte, error) {
	op.Write = true
	if given, found := ctx.Value(commandIDKey{}).(grid.RequestID); found {
		id = given
		op.Idempotent = false
	}
	r := &telemetry.Request{Slot: slot} // not recorded in metrics
	return c.ask(ctx, op, r, id, body)
}

// Gather completes a read that spans several slots. The part argument is the first slot's partial
// reply.
func (c *Client) Gather(
	ctx context.Context, op *grid.Op, level grid.Level, body, part []byte,
) ([]byte, error) {
	w := c.take(new(telemetry.Request)) // the calling transport records the metrics
	defer w.release()
	return w.gather(ctx, op, level, body, part)
}

// Changes reports whether the operation of the given kind can modify state.
func (c *Client) Changes(kind grid.Kind) bool {
	op := c.ops[kind]
	return op != nil && (op.Write || op.Changes)
}

// CallNumbered is like CallOnce, but takes a full request ID instead of an idempotency key. A
// series of writes can then share one client ID, so a slot needs only one deduplication entry for
// the whole series.
func (c *Client) CallNumbered(
	ctx context.Context, caller grid.Caller, kind grid.Kind, q grid.Request, id grid.RequestID,
) ([]byte, error) {
	return c.call(ctx, caller, kind, asked{fields: q.Append(nil), n: q.Fields(), id: id})
}

// AtLevel reports whether a feature level is active.
func (c *Client) AtLevel(level uint64) bool { return c.options.Services.AtLevel(level) }
