package grid

// Shards gives the client-facing transports (edges) access to slots. Package shard/host implements
// it for the slots that this node leads, and shard/router for the whole cluster.
type Shards interface {
	// Open returns a new client that passes the results of its requests to the callback. It may be
	// called from any goroutine.
	Open(deliver Deliver) ShardClient
	// Listen registers the callback that receives all pushes, in order per shard. Pushes are
	// dropped until a callback is registered. The callback runs on shard goroutines and must not
	// block or retain the effects.
	//
	// Code that wraps the callback must forward every call, even one with no pushes for this node.
	// An edge may be holding back replies until that call arrives (see Outcomes.PushesFollow).
	Listen(pushes func(*Effects))
	// Origin returns the identifier of this node's current run (its incarnation).
	Origin() Origin
}

// ShardClient sends commands and queries to shards. It belongs to one goroutine, typically an event
// loop. No method blocks for more than a few hundred microseconds.
type ShardClient interface {
	// Write buffers a command for a slot until Flush, and copies the body. The outcome is passed to
	// the Deliver callback together with ref. If Write returns an error, nothing was buffered.
	Write(slot Slot, kind Kind, id RequestID, body []byte, ref Ref) error
	// Flush sends all buffered requests to their shards.
	Flush()
	// Read appends the reply to a query, one msgpack array, to out. level is Leader or Stale; a
	// Stale reply is [age, reply] (see BeginStale). On error out is returned unchanged, except that
	// ErrPartial comes with a partial reply. After ErrRemote, use Ask.
	Read(slot Slot, level Level, kind Kind, body, out []byte) ([]byte, error)
	// Confirm buffers the first step of a linearizable read. The leader confirms its leadership and
	// applies all earlier commits, and then Deliver receives ref with an empty body. The caller can
	// then get the answer from Read at level Leader. If the error or the outcome is ErrRemote, use
	// Ask instead.
	Confirm(slot Slot, ref Ref) error
	// Ask buffers a query, at any read level, for the node that serves the slot, and copies the
	// body. Call it after ErrRemote from Read or Confirm. If Ask returns an error, nothing was
	// buffered.
	//
	// Deliver receives ref and either status 0 with the reply, or StatusPartial with a partial
	// reply. At level Stale, both are wrapped as [age, reply].
	Ask(slot Slot, level Level, kind Kind, body []byte, ref Ref) error
}

// Ref is a tag that the caller attaches to a ShardClient request. The tag comes back unchanged with
// the request's result, so that the caller can match the two.
type Ref struct {
	Conn uint64 // identifies the connection that sent the request
	Came int64  // when the request arrived, on the clock of the ShardClient's owner
	ID   uint32 // the request's frame id, which the reply repeats
	Kind Kind
	Slot Slot // the slot that serves the request
	// Silent is set if the client wants a reply only on failure.
	Silent bool
	// Issued is the handle of a request ID from call.RequestIDs, or 0 if none was issued.
	Issued uint32
}

// Deliver is the callback that receives a ShardClient's outcomes. It runs on a shard's goroutine,
// must not block, and owns the outcomes until it calls Release.
type Deliver func(*Outcomes)

// Outcomes holds the results of one ShardClient's commands from one log entry, in order.
type Outcomes struct {
	Refs []Ref
	// Err, if not nil, means that every command failed with this error. It is a *fault.Error, or
	// ErrRemote for a ShardClient.Confirm request. Ends is then empty, and Bytes may hold the
	// concatenated commands so that a router can resend them elsewhere.
	Err error
	// Ends holds the end offset of each outcome in Bytes. An outcome is a status byte followed by a
	// body, which depends on the status:
	//
	//	0               a msgpack reply
	//	a fault.Code    the output of fault.Error.Append
	//	StatusRedirect  an encoded Redirect
	//	StatusPartial   a partial reply
	Ends  []uint32
	Bytes []byte
	// Confirmed is set if these are the results of leadership checks (ShardClient.Confirm) rather
	// than of commands. If Err is nil, the checks succeeded.
	Confirmed bool
	// PushesFollow is set if the log entry also produced pushes. The Shards.Listen callback
	// receives those pushes next.
	PushesFollow bool
	// Steps is the latency breakdown of these commands, or zero if it was not measured.
	Steps Steps

	// Recycle returns the Outcomes to its pool. The code that creates the Outcomes sets it.
	Recycle func(*Outcomes)
}

// Steps is the latency breakdown of a log entry in microseconds: how long its first command was
// queued, how long it took to commit, and how long it took to apply.
type Steps struct{ Queue, Commit, Apply uint32 }

// Body returns the status byte and msgpack body of the i-th command's result. The body is valid
// until Release.
func (o *Outcomes) Body(i int) (status byte, body []byte) {
	from := uint32(0)
	if i > 0 {
		from = o.Ends[i-1]
	}
	b := o.Bytes[from:o.Ends[i]]
	return b[0], b[1:]
}

// Release returns o to its pool. Neither o nor its contents may be used afterwards.
func (o *Outcomes) Release() {
	if o.Recycle != nil {
		o.Recycle(o)
	}
}
