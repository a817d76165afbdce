package client

import (
	"time"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/pack"
	"github.com/thronggrid/throng/netio/wire"
)

// call is one request and its reply. Client.mu guards it from submit until the reply arrives.
type call struct {
	kind       grid.Kind
	level      grid.Level
	age        *time.Duration // if set, receives the age of a stale read
	write      bool
	idempotent bool // a write that needs no request id; queued with the reads
	changes    bool // changes server state indirectly, although it is not a write
	once       bool // is not resent if its outcome is unknown
	silent     bool // an idempotent write that expects no reply
	fields     int
	body       []byte // the encoded fields, without the array header

	seq       uint64    // sequence number among the reads or writes; 0 until sent
	inFlight  bool      // sent and awaiting a reply
	maybeDone bool      // an earlier attempt may have been applied
	abandoned bool      // the caller stopped waiting; only inFlight may still change
	made      time.Time // when the call was queued
	first     time.Time // when the call was first sent
	last      *fault.Error

	batch    *Batch      // the batch to notify on completion, if any
	hook     func(error) // if set, called under Client.mu when the call completes
	done     chan struct{}
	finished bool
	reply    []byte
	err      error
}

// frameExtra is the maximum number of bytes that appendFrame adds to a body.
const frameExtra = wire.HeadBytes + 5 + 9 + 9

// appendFrame appends the call's frame. The low argument is the sequence number of the oldest
// unanswered write.
//
// Deduplicated writes are numbered separately from all other calls. To keep frame ids unique, the
// id is twice the sequence number for such a write, and one more than that for other calls.
func (c *call) appendFrame(b []byte, low uint64) []byte {
	start := len(b)
	switch {
	case c.idempotent:
		var flags wire.Flags
		if c.silent {
			flags = wire.NoReply
		}
		b = wire.Begin(b, c.kind, flags, uint32(c.seq)<<1|1)
		b = pack.AppendArray(b, c.fields+2)
		b = pack.AppendUint(b, 0)
		b = pack.AppendUint(b, 0)
	case c.write:
		b = wire.Begin(b, c.kind, 0, uint32(c.seq)<<1)
		b = pack.AppendArray(b, c.fields+2)
		b = pack.AppendUint(b, c.seq)
		b = pack.AppendUint(b, low)
	default:
		b = wire.Begin(b, c.kind, wire.LevelFlags(c.level), uint32(c.seq)<<1|1)
		b = pack.AppendArray(b, c.fields)
	}
	return wire.End(append(b, c.body...), start)
}

// finish stores the call's error or a copy of its reply, and wakes the waiting caller.
func (c *call) finish(reply []byte, err error) {
	c.inFlight = false
	if c.abandoned {
		return
	}
	c.finished, c.err = true, err
	if c.batch != nil {
		c.batch.answered(c, reply)
		return
	}
	c.reply = append(c.reply[:0], reply...)
	if c.hook != nil {
		c.hook(err)
		return
	}
	c.done <- struct{}{}
}

// mayChange reports whether the call can change server state.
func (c *call) mayChange() bool { return c.write || c.changes }

// uncertain reports whether the call may have changed server state, or still might.
func (c *call) uncertain() bool { return c.mayChange() && (c.maybeDone || c.inFlight) }

// settledBy reports whether an error is the outcome of the call's earlier attempts too. Only the
// stored result of a request id is. Hooks, permissions and limits refuse a retry before the id is
// looked up, and a call without an id can fail because its first attempt succeeded.
func (c *call) settledBy(e *fault.Error) bool {
	switch e.Code {
	case fault.InvalidArgument, fault.NotFound, fault.AlreadyExists, fault.FailedPrecondition,
		fault.OutOfRange:
		return c.write && !c.idempotent && !e.Thrown
	}
	return false
}

// giveUp returns the error of a call that ends without an answer.
func (c *call) giveUp(code fault.Code, why string) *fault.Error {
	e := fault.New(code, "%s", why)
	if c.last != nil {
		e.Message += "; the last answer was " + c.last.Error()
	}
	e.Unknown = c.uncertain()
	return e
}
