package client

import (
	"context"
	"crypto/rand"
	"errors"
	"strings"
	"sync"
	"time"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/pack"
	"github.com/thronggrid/throng/grid/script/function"
	"github.com/thronggrid/throng/netio/wire"
)

// Client is a session with a server. Its methods may be called from any
// goroutine.
type Client struct {
	nodes   addresses // owned by the run goroutine
	options Options
	user    grid.ID
	life    context.Context
	close   context.CancelFunc // cancels the client's lifetime context
	closeIn time.Duration      // timeout for Close
	closing chan struct{}      // closed when Close has begun
	ended   chan struct{}      // closed when the run goroutine exits; guarded by mu
	wakeup  chan struct{}      // signalled when there may be something to send
	pool    sync.Pool          // finished *call values, kept for reuse

	mu struct {
		sync.Mutex
		writes, reads window
		again         []*call   // calls to retry on this connection
		epoch         uint64    // incremented per connection, to invalidate old retry timers
		leaving       bool      // the server sent a goodbye: send nothing more on this connection
		lost          time.Time // when the last connection ended; zero while connected
		ping          bool      // the writer should send a ping
		frameMax      int       // the server's frame size limit in bytes
		err           error     // if set, calls fail immediately with this error
		// set if the credential was rejected: the last connection, for resuming
		refused *link
		login   login

		link         *link // the latest connection
		move         *move // nil unless the client is following an offer
		mayHaveMoved bool  // a hello that moves was sent during this connection, and not refused

		session grid.SessionID
		resume  wire.ResumeToken
		trace   uint64 // the connection's trace id
		// time of the server's last rollback, from the latest handshake
		setBackAt  int64
		streams    map[string]*Stream    // joined and joining streams, by key
		departures map[string]*departure // the leaves that are unanswered or in doubt
		// the streams from Options.Resume that have not been joined again; they collect match data
		restored  map[string]*Stream
		parties   int // the parties among the streams
		resumedAt time.Time
		matches   int  // the real-time matches among the streams
		stale     bool // match data is dropped; see wakePing
		rejoining int  // streams to rejoin before writes may be sent
		stats     Stats
		matching  matching

		callbacks []func() // queued application callbacks, in order
		calling   bool     // a goroutine is running the queued callbacks
	}
}

// Dial connects to a server and logs in. It does not retry, and its error is a *fault.Error. Once
// connected, the client reconnects automatically until Close.
//
// addr is host:port, or a comma-separated list of nodes in one cluster. They are dialled in random
// order, and a silent node delays the next by only a second. If the connection is lost later, the
// session resumes on another node.
func Dial(ctx context.Context, addr string, o Options) (*Client, error) {
	plain := o.Dial == nil
	o.defaults()
	if len(o.Nonce) == 0 {
		o.Nonce = make([]byte, 16)
		rand.Read(o.Nonce) // never fails
	}
	if err := o.Validate(); err != nil {
		return nil, err
	}
	nodes, err := newAddresses(addr, o.First)
	if err == nil && plain { // a custom Options.Dial may use any address format
		err = nodes.check()
	}
	if err != nil {
		return nil, err
	}
	before := readState(o.Resume, time.Now())
	if len(before.writes) > 0 {
		if o.Credential, err = before.finish(ctx, nodes, o); err != nil {
			return nil, fault.Of(err)
		}
	}
	o.canMove = plain
	c := newClient(nodes, o)
	l, err := c.enter(ctx, before.resume)
	if err != nil {
		return nil, fault.Of(err)
	}
	c.start(l)
	return c, nil
}

func newClient(nodes addresses, o Options) *Client {
	c := &Client{
		nodes:   nodes,
		options: o,
		closeIn: CloseIn,
		closing: make(chan struct{}),
		ended:   make(chan struct{}),
		wakeup:  make(chan struct{}, 1),
	}
	c.pool.New = func() any { return &call{done: make(chan struct{}, 1)} }
	c.mu.writes, c.mu.reads = newWindow(), newWindow()
	c.mu.streams, c.mu.departures = make(map[string]*Stream), make(map[string]*departure)
	c.mu.login.given = o.Credential
	return c
}

// start launches the goroutine that serves the first connection l and later reconnects.
func (c *Client) start(l *link) {
	c.user, c.mu.restored = l.welcome.User, make(map[string]*Stream)
	for _, key := range l.welcome.Streams {
		c.mu.restored[key] = &Stream{client: c, key: key}
	}
	c.welcomed(l)
	c.life, c.close = context.WithCancel(context.Background())
	go c.run(l, true, c.ended)
}

// User returns the id of the authenticated user.
func (c *Client) User() grid.ID { return c.user }

// Session returns the current session id. It changes when a lost session cannot be resumed.
func (c *Client) Session() grid.SessionID {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.mu.session
}

// Trace returns the hexadecimal trace id that identifies the current connection in the server's
// log. A request's trace id (fault.Error.Trace) starts with the id of the connection that carried
// the reply.
func (c *Client) Trace() string {
	c.mu.Lock()
	defer c.mu.Unlock()
	return wire.TraceText(c.mu.trace)
}

// Stats counts what the client did to stay connected.
type Stats struct {
	Connects int // successful handshakes
	// Resumed counts the connections that resumed a session. Right after Dial it is 1 if the
	// session in Options.Resume was resumed, and 0 otherwise.
	Resumed int
	// SetBack counts how often the client reconnected and found that the server had been rolled
	// back, for example by a restore from backup. Writes newer than the restored state are lost,
	// even if they were acknowledged.
	SetBack int
	// Moves counts how often the session has moved to the node of its match. Connects omits them.
	Moves int
}

// Stats returns how often the client has connected, resumed its session and seen a server rollback.
func (c *Client) Stats() Stats {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.mu.stats
}

// begin returns a new call. The caller appends the request's fields to its body.
func (c *Client) begin(op *grid.Op, fields int, o ...ReadOption) *call {
	k := c.pool.Get().(*call)
	*k = call{
		kind: op.Kind, write: op.Write, idempotent: op.Write && op.Idempotent,
		changes: op.Changes, once: op.Once, fields: fields,
		body: k.body[:0], done: k.done, reply: k.reply[:0],
	}
	k.ask(o)
	return k
}

// request returns a call whose body is the encoding of r. Passing r as an interface allocates it on
// the heap, so hot paths instead use Client.begin and encode the request themselves.
func (c *Client) request(op *grid.Op, r grid.Request, o ...ReadOption) *call {
	k := c.begin(op, r.Fields(), o...)
	k.body = r.Append(k.body)
	return k
}

// do sends an operation and returns its decoded reply.
func do[Q grid.Request, R any](
	ctx context.Context, c *Client, op *grid.Operation[Q, R], q Q, o ...ReadOption,
) (R, error) {
	return finish(ctx, c, c.request(&op.Op, q, o...), op.Decode)
}

// exec sends an operation, waits for its reply and returns only the error.
func exec[Q grid.Request, R any](
	ctx context.Context, c *Client, op *grid.Operation[Q, R], q Q,
) error {
	_, err := do(ctx, c, op, q)
	return err
}

// submit queues calls, unless the client has ended.
func (c *Client) submit(calls ...*call) error {
	now := time.Now()
	c.mu.Lock()
	err := c.mu.err
	if err == nil {
		for _, k := range calls {
			k.made = now
			c.enqueue(k)
		}
	}
	c.mu.Unlock()
	c.wake()
	return err
}

// enqueue adds call k to the send queue for reads or writes. If the request exceeds the server's
// frame size limit, k fails instead. The caller holds mu.
func (c *Client) enqueue(k *call) {
	if n := len(k.body) + frameExtra; n > c.mu.frameMax {
		k.finish(nil, fault.New(fault.InvalidArgument,
			"the request has %d bytes: the server takes at most %d (frame_bytes_max)",
			n, c.mu.frameMax))
		return
	}
	c.window(k).push(k)
}

func (c *Client) window(k *call) *window {
	if k.write && !k.idempotent {
		return &c.mu.writes
	}
	return &c.mu.reads
}

// wake signals the writer that there may be something to send.
func (c *Client) wake() {
	select {
	case c.wakeup <- struct{}{}:
	default:
	}
}

// abandon stops waiting for a call and returns its error, or nil if the reply has already arrived.
func (c *Client) abandon(k *call, cause error) error {
	c.mu.Lock()
	defer c.mu.Unlock()
	if k.finished {
		return nil
	}
	err := k.giveUp(contextCode(cause), "no answer before the call's context ended")
	c.dropCall(k)
	return err
}

// dropCall stops sending a call. The caller holds mu.
func (c *Client) dropCall(k *call) {
	k.abandoned = true
	if k.seq != 0 && !k.inFlight { // cancel the pending retry
		c.window(k).remove(k)
		c.wake()
	}
}

// finish sends a call, waits for its answer and decodes it.
func finish[T any](
	ctx context.Context, c *Client, k *call, decode func(*pack.Cursor) (T, error),
) (T, error) {
	var none T
	if err := ctx.Err(); err != nil {
		return none, k.giveUp(contextCode(err), "the context ended before the call was sent")
	}
	if err := c.submit(k); err != nil {
		return none, err
	}
	select {
	case <-k.done:
	case <-ctx.Done():
		if err := c.abandon(k, ctx.Err()); err != nil {
			return none, err
		}
		<-k.done
	}
	defer c.pool.Put(k)
	if k.err != nil {
		return none, k.err
	}
	return decoded(k, decode)
}

// contextCode maps a context error to a fault code.
func contextCode(cause error) fault.Code {
	if errors.Is(cause, context.DeadlineExceeded) {
		return fault.DeadlineExceeded
	}
	return fault.Cancelled
}

// decoded decodes the successful reply to call k. If that fails for a write, the error has Unknown
// set, so that the caller does not assume that the write had no effect.
func decoded[T any](k *call, decode func(*pack.Cursor) (T, error)) (v T, err error) {
	reply := k.reply
	if !k.write && k.level == grid.Stale {
		var ms uint32
		if ms, reply, err = grid.CutStale(reply); k.age != nil {
			*k.age = time.Duration(ms) * time.Millisecond
		}
	}
	if err == nil {
		in := pack.NewCursor(reply)
		v, err = decode(&in)
	}
	if err != nil {
		f := fault.New(fault.Internal, "the server's reply cannot be decoded: %v", err)
		f.Unknown = k.mayChange()
		return v, f
	}
	return v, nil
}

// answer handles one frame from the server. The caller holds mu.
func (c *Client) answer(f wire.Frame, now time.Time) {
	if f.Flags&wire.Reply == 0 {
		c.onPush(f)
		return
	}
	if f.Kind == wire.KindPing && f.ID == wakePing {
		c.mu.stale = false
	}
	if f.Kind == wire.KindPing && f.ID == movePing && c.mu.move != nil {
		c.mu.move.answered = c.mu.move.holds && !c.mu.move.pings
	}
	w := &c.mu.writes
	if f.ID&1 == 1 {
		w = &c.mu.reads
	}
	k := w.find(f.ID >> 1)
	if k == nil || k.kind != f.Kind {
		return
	}
	if f.Flags&wire.Error == 0 {
		w.refused = time.Time{}
		w.remove(k)
		k.finish(f.Body, nil)
		return
	}
	c.refused(w, k, f, now)
}

// methods replaces operation names in server error messages with this package's method names.
var methods = strings.NewReplacer(
	"presence.track", "Client.Join or Client.Track",
	"board.create", "Client.CreateBoard",
	"session.list", "Client.Sessions",
	"session.end", "Client.EndSession",
)

// refused handles an error reply by failing or retrying the call. The caller holds mu.
func (c *Client) refused(w *window, k *call, f wire.Frame, now time.Time) {
	in := pack.NewCursor(f.Body)
	e, err := fault.Decode(&in)
	if err != nil {
		e = fault.New(fault.Internal, "the server's error cannot be decoded: %v", err)
		e.Unknown = k.mayChange()
	}
	e.Message = methods.Replace(e.Message)
	e.Trace = wire.RequestTrace(c.mu.trace, f.ID)
	k.inFlight = false
	again := e.Retry
	switch {
	case k.write && e.Code == fault.Aborted:
		e.Unknown = true // the request id has expired on the server
	case !k.write && e.Code == fault.FailedPrecondition && c.mu.rejoining > 0:
		again = c.options.BackoffMin // the call may succeed once streams are rejoined
	case k.awaitsGoodbye(e):
		again = goodbyeWait
	case k.once && k.kind == function.KindCall && e.Unknown:
		again = 0
	case k.write && e.Unknown:
		again = max(again, c.options.BackoffMin) // retry with the same id to learn the outcome
	}
	if again > 0 && !k.abandoned {
		if left := c.timeLeft(w, k, e, now); left > 0 {
			k.maybeDone, k.last = k.maybeDone || e.Unknown, e
			c.scheduleRetry(k, min(again, left))
			return
		}
	}
	if k.uncertain() && (again > 0 || !k.settledBy(e)) {
		e.Unknown = true
	}
	w.remove(k)
	k.finish(nil, e)
}

// scheduleRetry schedules a retry of k. The caller holds mu.
func (c *Client) scheduleRetry(k *call, after time.Duration) {
	epoch := c.mu.epoch
	time.AfterFunc(after, func() {
		c.mu.Lock()
		if c.mu.epoch == epoch && !k.abandoned { // after a reconnect, the call was already resent
			c.mu.again = append(c.mu.again, k)
		}
		c.mu.Unlock()
		c.wake()
	})
}
