package grid

import (
	"context"
	"reflect"

	"github.com/thronggrid/throng/grid/pack"
	"github.com/thronggrid/throng/grid/record"
)

// Operation declares an operation with request type Q and reply type R, for callers on any
// transport. A feature declares each operation once, as a variable such as leaderboard.Submit.
type Operation[Q Request, R any] struct {
	// Op describes how to call the operation. The handler is attached in Feature.Ops.
	Op
	Decode func(*pack.Cursor) (R, error) // decodes the reply
}

// Request is implemented by every operation's request struct. On the wire it is an array.
type Request interface {
	Fields() int            // how many fields Append appends
	Append(b []byte) []byte // appends the fields, without the array header
}

// Prepare validates a request and converts it to the canonical body of a command or query. It
// appends the body to out as one msgpack array, and returns the routing key and the extended
// buffer. The key aliases the request or the body.
//
// The cursor is at the first of the request's n fields. For a write, the request id has already
// been read. Unknown trailing fields are ignored for forward compatibility.
//
// Errors go to the client and must be *fault.Error or *pack.Error. Prepare runs on an event loop,
// so it must not block or retain its input.
type Prepare func(c *Caller, in *pack.Cursor, n int, out []byte) (key, body []byte, err error)

// PreparedBy returns a copy of o with the given Prepare function. One slot executes the operation.
func (o Op) PreparedBy(prepare Prepare) Op {
	o.Prepare = prepare
	return o
}

// ScatteredOver returns a copy of o that uses s to reach state spread over several slots.
func (o Op) ScatteredOver(s Scatter) Op {
	o.Scatter = s
	return o
}

// Commit executes a write in a record transaction and appends the reply, one msgpack array, to out.
// now is in Unix microseconds. body is the output of Prepare and must not be retained.
//
// Commit should check its preconditions before it changes anything, so that a rejected write does
// not slow down others in the same transaction. It may be called more than once and must have no
// side effects outside tx.
type Commit func(tx record.Tx, now int64, body, out []byte) (reply []byte, err error)

// CommittedBy returns a copy of o with the given Prepare and Commit functions, so that it runs in a
// record transaction. Retries of the write are deduplicated; see package record/commit.
func (o Op) CommittedBy(prepare Prepare, commit Commit) Op {
	o.Prepare, o.Commit = prepare, commit
	return o
}

// Serve handles a request and appends the reply, one msgpack array, to out. The cursor is at the
// first of the request's n fields. Serve may block until ctx is done.
type Serve func(
	ctx context.Context, c *Caller, in *pack.Cursor, n int, out []byte,
) (reply []byte, err error)

// ServedBy returns an Op that is handled by a function instead of a slot. Its three arguments
// decode the request's fields, handle the request and encode the reply array.
//
// The handler may block, for example on other operations, a database or another server. It normally
// runs on the caller's goroutine. An event loop cannot block, so it runs the handler on a worker
// and pauses the connection meanwhile. The handler must be idempotent, because clients resend
// requests after losing a connection.
func (o Operation[Q, R]) ServedBy(
	read func(in *pack.Cursor, n int) (Q, error),
	serve func(context.Context, *Caller, Q) (R, error),
	write func(out []byte, reply R) []byte,
) Op {
	op := o.Typed()
	op.Serve = func(
		ctx context.Context, c *Caller, in *pack.Cursor, n int, out []byte,
	) ([]byte, error) {
		q, err := read(in, n)
		if err != nil {
			return out, err
		}
		reply, err := serve(ctx, c, q)
		if err != nil {
			return out, err
		}
		return write(out, reply), nil
	}
	return op
}

// ServedDirectlyBy is like ServedBy, but callers in the same process receive the handler's reply
// without encoding and decoding. The reply must share no mutable memory, and must hold nothing that
// its encoding omits. Requests are still decoded, because that validates them.
func (o Operation[Q, R]) ServedDirectlyBy(
	read func(in *pack.Cursor, n int) (Q, error),
	serve func(context.Context, *Caller, Q) (R, error),
	write func(out []byte, reply R) []byte,
) Op {
	op := o.ServedBy(read, serve, write)
	op.Direct = func(ctx context.Context, c *Caller, in *pack.Cursor, n int, into any) error {
		q, err := read(in, n)
		if err != nil {
			return err
		}
		reply, err := serve(ctx, c, q)
		if err == nil {
			*into.(*R) = reply
		}
		return err
	}
	return op
}

// AppendNothing appends an empty reply.
func AppendNothing(out []byte, _ struct{}) []byte { return pack.AppendArray(out, 0) }

// DecodeNothing decodes an empty reply.
func DecodeNothing(in *pack.Cursor) (struct{}, error) { return struct{}{}, in.End(in.Fields(0)) }

// Types describes an Operation's request and reply types for reflection.
type Types struct {
	Request reflect.Type // a pointer type that implements Request
	Reply   reflect.Type
	Decode  func(*pack.Cursor) (any, error) // decodes the reply
}

// Typed returns the Op with its Types field filled in from Q and R. If the field is already set it
// is kept, because the handler may use different types than callers do.
func (o Operation[Q, R]) Typed() Op {
	if o.Types == nil {
		decode := o.Decode
		o.Types = &Types{reflect.TypeFor[Q](), reflect.TypeFor[R](),
			func(in *pack.Cursor) (any, error) { return decode(in) }}
	}
	return o.Op
}

// PreparedBy returns an Op that validates requests with the given function and executes them in one
// slot. It also records the request and reply types in Op.Types.
func (o Operation[Q, R]) PreparedBy(prepare Prepare) Op { return o.Typed().PreparedBy(prepare) }

// CommittedBy returns an Op that runs in a record transaction, as Op.CommittedBy does. It also
// records the request and reply types in Op.Types.
func (o Operation[Q, R]) CommittedBy(prepare Prepare, commit Commit) Op {
	return o.Typed().CommittedBy(prepare, commit)
}
