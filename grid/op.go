package grid

import (
	"cmp"
	"context"
	"errors"
	"time"

	"github.com/cespare/xxhash/v2"

	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/pack"
	"github.com/thronggrid/throng/grid/record"
)

// LingerTime is the longest that a write with Op.Lingers is delayed for batching. Without the
// delay, each write would get its own log entry, even at a thousand writes per second. An entry
// costs as much CPU time as dozens of commands.
const LingerTime = 250 * time.Millisecond

// LingerLeft returns the time from now (Unix microseconds) until delayed writes are next flushed.
// All event loops in a cluster flush at the same instants, so that they share log entries or disk
// syncs.
func LingerLeft(now int64) time.Duration {
	return LingerTime - time.Duration(now)*time.Microsecond%LingerTime
}

// Caller identifies the authenticated sender of a request.
type Caller struct {
	User   ID   // the authenticated user; see UserID
	Client ID   // the namespace of this client's request ids
	Server bool // the caller is a backend and may act for any user
	// Shadowed is set for a shadow-banned user, whose messages and scores are hidden from others
	// without the user's knowledge.
	Shadowed bool
	// MutedUntil is when the user's mute ends, in Unix microseconds. It is 0 unless the user is
	// muted now.
	MutedUntil int64
	// Script is set when a script calls on the user's behalf. Such calls run no hooks.
	Script bool
	// Heard makes the operation skip script hooks. It is set when the transport or an enclosing
	// operation already runs the hooks for the client's request.
	Heard  bool
	Nakama bool // the request came through Nakama's API, and follows its rules
	Cause  Cause
	Peer   *Peer // client details for scripts; nil if unknown
	Names        // the caller's names as other users see them; empty if unknown
	Limits *Limits
	Address
	Source Source
}

// CheckSession returns an error if the caller has no session.
func (c *Caller) CheckSession() error {
	if c.Session == 0 || c.User == (ID{}) {
		return fault.New(fault.FailedPrecondition,
			"this connection has no session: reconnect and send hello")
	}
	return nil
}

// CheckMute returns an error if the caller may not write in chat.
func (c *Caller) CheckMute() error {
	if c.MutedUntil == 0 {
		return nil
	}
	return fault.Define(fault.PermissionDenied, "chat.muted", "You are muted until %s.",
		time.UnixMicro(c.MutedUntil).UTC().Format(time.RFC3339))
}

// Op is one kind of request.
type Op struct {
	Kind  Kind
	Name  string // such as "board.submit"; used in logs, metrics and docs
	Write bool   // true for a command, which is logged; false for a query
	// Changes marks an operation whose Serve function modifies state, so it may take effect even if
	// no reply arrives. Write stays false, because the function writes through other operations.
	Changes bool
	// Once marks an operation without a request id whose effect a retry would repeat. If its reply
	// is lost, a client reports an unknown outcome instead of resending it. A step does resend it,
	// so its function must use StepRequest if scripts can call it.
	Once bool
	// Idempotent marks a write that is safe to repeat, so its request id is not stored.
	Idempotent bool
	// Frees marks a write that releases resources. A node low on disk or memory keeps accepting it
	// after it starts rejecting other writes (see package gate).
	Frees bool
	// Enters marks a write that only opens a session. A node low on resources rejects it later than
	// ordinary writes, but earlier than writes marked Frees.
	Enters bool
	// Priority determines when a node that is short of CPU time refuses the operation. See
	// EffectivePriority for the default.
	Priority Priority
	// Lingers lets an event loop delay the write by up to LingerTime to batch it with others. Later
	// writes on the same event loop cannot overtake the delayed write, but any other request can.
	// Nothing may therefore rely on the write's effect before its reply arrives.
	Lingers bool
	// Receipt marks a write that only acknowledges a push, which would otherwise be resent. Clients
	// need not wait for its reply.
	Receipt bool
	// Relay, if nonzero, makes the operation a broadcast that bypasses the log. Its value is the
	// kind of push in which the request's body is sent. The push goes to all sessions on the stream
	// whose key Prepare returns, and the caller must be on that stream.
	Relay Kind
	// Selects marks a Relay operation that can choose its recipients. The body from Prepare starts
	// with an Audience, and the rest of the body is pushed only to that audience.
	Selects bool
	// OfStream is set if the routing key is a stream key. If the stream is members-only, a player
	// must have joined it to use the operation; see Closes.
	OfStream bool
	// Open, if nonzero, exempts one stream kind from the membership check of OfStream. Any player
	// may use this operation on streams of that kind.
	Open StreamKind
	// Since is the feature level that introduced the command, or 0 if all releases have it. While
	// the cluster is below this level, some replicas may run an older release that rejects the
	// command as unknown. Package slot makes newer replicas reject it with the same error.
	Since uint64
	// ServerOnly restricts the operation to backends.
	ServerOnly bool
	// Scope names the scopes, separated by spaces, that staff and API keys need to call the
	// operation. The default comes from Feature.Scopes.
	Scope string
	// Expose selects the APIs that are derived from the operation.
	Expose Exposure
	// OfSession marks an operation on the caller's own session, which requires a connection.
	OfSession bool
	// Types holds the declared request and reply types, for transports that encode them by
	// reflection, such as the JSON API.
	Types *Types

	Prepare Prepare // validates the request and converts it to a command or query
	// Serve, if set, is a function that handles the request, which is then not sent to a slot. The
	// function may block. Such requests have no request id, except for StepRequest. Kind, Name and
	// ServerOnly still apply, but the fields that control a slot's commands and queries do not. See
	// Operation.ServedBy.
	Serve Serve
	// Direct, if set, is like Serve but stores the reply in a variable, without encoding it. The
	// last argument points to that variable, whose type is Types.Reply.
	Direct func(ctx context.Context, c *Caller, in *pack.Cursor, n int, reply any) error
	// Commit, if set, executes the prepared body in a record transaction instead of a slot. See
	// CommittedBy.
	Commit Commit
	// Reads, if set, lists the rows that Commit will read, so that they can be prefetched for many
	// writes at once. Prefetched rows may be shared, so Commit must not modify them.
	Reads func(body []byte, want func(t *record.Table, key ...record.Value))
	// SharedReads is like Reads, for the few rows that many writes of a transaction have in common.
	// Its now argument is the same timestamp that Commit receives.
	SharedReads func(now int64, body []byte, want func(t *record.Table, key ...record.Value))

	// Complete, if set, finishes a read for which ShardClient.Read returned ErrPartial because only
	// part of the data was in memory. It appends the whole reply to out. It may block, so it runs
	// on a worker goroutine.
	Complete func(body, part, out []byte) ([]byte, error)

	// Scatter is set if the operation's state spans several slots. Scatter.Gather then finishes
	// partial reads instead of Complete.
	Scatter Scatter
}

// Accept checks the caller's permission and calls Prepare to convert the request to a command or
// query. Every transport must call Accept instead of calling Prepare directly.
func (o *Op) Accept(
	c *Caller, in *pack.Cursor, n int, out []byte,
) (key, body []byte, err error) {
	if err := o.Allow(c); err != nil {
		return nil, out, err
	}
	if key, body, err = o.Prepare(c, in, n, out); err != nil || o.Commit == nil {
		return key, body, err
	}
	most := cmp.Or(c.Limits.Of(TransactionBytesBound), TransactionBytesDefault)
	if size := len(body) - len(out); size > most {
		return nil, out, TransactionBytesBound.Exceeded(fault.ResourceExhausted, size, most)
	}
	return key, body, nil
}

// Allow returns an error if the caller may not use this operation at all.
func (o *Op) Allow(c *Caller) error {
	if o.ServerOnly && !c.Server {
		return fault.New(fault.PermissionDenied,
			"%s is only for backends: connect with a server key", o.Name)
	}
	return nil
}

// ErrOutside rejects a request about a closed stream from a player who is not on it. See Op.Closes.
var ErrOutside = fault.Define(fault.PermissionDenied, "stream.not_member",
	"only members of the stream may do this: enter it first with presence.enter")

// Closes reports whether the caller must be on the stream with this key to use the operation.
func (o *Op) Closes(c *Caller, key []byte) bool {
	kind := StreamKind(key[0])
	return o.OfStream && !c.Server && kind.Closed() && kind != o.Open
}

// ErrPartial accompanies an incomplete reply, which Op.Complete or Scatter.Gather must finish.
var ErrPartial = errors.New("a part of the reply is not in memory")

// RequestID is the idempotency key of a write, so that a retry does not execute it twice.
type RequestID struct {
	Client ID
	Seq    uint64 // sequence number of the client's write; 0 disables deduplication
	Low    uint64 // the client's lowest unanswered Seq: Low ≤ Seq < Low+RequestsMax
	Mark   uint32 // hash of the request (MarkOf), used to detect reuse of Seq
	// Only the server can set Life, and it must be the same for all writes of a Client.
	Life Life
	// Owner, if set, is the match or job under which the database logs the write (package
	// steplog). It is never sent to another node.
	Owner ID `codec:"-"`
}

// Life determines how long a store keeps a request id.
type Life uint8

// The lifetimes of request ids.
const (
	Brief   Life = iota // ten minutes
	Lasting             // LastingTime
	OfStep              // until neither a StepState nor Feature.Steps lists the step
)

// LastingTime is how long a retry is recognised if its RequestID is Lasting.
const LastingTime = 7 * 24 * time.Hour

// Errors for a retried write whose original result is no longer available. The write is not
// executed again.
var (
	// ErrForgotten means that the write's result was discarded, because the client had already
	// reported the write as finished (its Seq is below RequestID.Low).
	ErrForgotten = &fault.Error{Code: fault.Aborted, Unknown: true, Reason: "request.forgotten",
		Message: "the request id was answered or given up before: its outcome is unknown here; " +
			"read the state to learn whether it was done"}
	// ErrDropped means that the original reply was too large to store.
	ErrDropped = &fault.Error{Code: fault.Aborted, Unknown: true, Reason: "request.dropped",
		Message: "the request was answered before, and its result was not kept; " +
			"read the state to learn whether it was done"}
)

// ErrReused rejects a write whose request id belongs to a different write.
var ErrReused = fault.Define(fault.InvalidArgument, "request.reused",
	"this request number was used for another request of the same client: use the next number, "+
		"or start over with a new nonce")

// MarkOf returns the fingerprint of a request: a hash of the fields that the client sent.
func MarkOf(fields []byte) uint32 { return uint32(xxhash.Sum64(fields)) }

// RequestsMax is the maximum number of unanswered writes per client.
const RequestsMax = 64
