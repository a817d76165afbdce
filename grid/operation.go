package grid

import (
	"context"

	"github.com/thronggrid/throng/grid/pack"
	"github.com/thronggrid/throng/grid/record"
)

// Operation is the declaration of one: what a caller needs, on whatever edge. Its feature
// declares it once, under the name of what it does (leaderboard.Submit, say).
type Operation[Q Request, R any] struct {
	// Op says how it is called. How it is served is added where the feature lists its
	// operations.
	Op
	Decode func(*pack.Cursor) (R, error) // of the reply
}

// Request is the request of an operation, with named fields. Over the wire it is an array.
type Request interface {
	Fields() int            // how many fields Append appends
	Append(b []byte) []byte // appends them, without the array's head
}

// Prepare checks a request and appends the canonical body of its command or query, one msgpack
// array, to out. The cursor stands at the first of n fields of the request's array, behind the
// request id of a write; fields that it does not know are left for later versions. It returns the
// routing key (a view of the request or of the body) and the longer out. Errors are a client's:
// *fault.Error or *pack.Error. Called on an event loop: it must not block, and keeps nothing of
// the input.
type Prepare func(c *Caller, in *pack.Cursor, n int, out []byte) (key, body []byte, err error)

// PreparedBy returns the operation as it is served: prepared by a function, at one slot.
func (o Op) PreparedBy(prepare Prepare) Op {
	o.Prepare = prepare
	return o
}

// ScatteredOver returns the operation as it is served where its state is spread over several
// slots.
func (o Op) ScatteredOver(s Scatter) Op {
	o.Scatter = s
	return o
}

// Commit does a write in a record transaction: it appends the reply, one msgpack array, to out. now
// is the time in µs since 1970, body what Prepare has made of the request, a view. It looks at what
// it needs before it changes anything: so one that is refused costs others nothing, with which it
// shares the transaction. It may be called more than once, and has no effect but on tx.
type Commit func(tx record.Tx, now int64, body, out []byte) (reply []byte, err error)

// CommittedBy returns a write as it is served from record tables: prepared by one function, and
// done by another in a record transaction. It is done once, however often a client sends it: see
// package record/commit.
func (o Op) CommittedBy(prepare Prepare, commit Commit) Op {
	o.Prepare, o.Commit = prepare, commit
	return o
}

// Serve answers a request: it appends the reply, one msgpack array, to out. Like Prepare it gets
// the n fields of the request's array, but it may block, until the context ends.
type Serve func(
	ctx context.Context, c *Caller, in *pack.Cursor, n int, out []byte,
) (reply []byte, err error)

// ServedBy returns the operation as a function serves it that may block, in place of a slot: it may
// call other operations, ask a database, or wait for another server. It runs on the goroutine of
// who calls; event loops leave it to workers, and serve nothing else of the connection meanwhile.
// read reads the fields of a request, and write appends the array of a reply. Clients that lose
// their connection send the request again, so doing it twice must not matter.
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

// AppendNothing appends the reply of an operation that has none but that it was done.
func AppendNothing(out []byte, _ struct{}) []byte { return pack.AppendArray(out, 0) }

// DecodeNothing reads it.
func DecodeNothing(in *pack.Cursor) (struct{}, error) { return struct{}{}, in.End(in.Fields(0)) }
