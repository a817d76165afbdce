package conns

import (
	"context"
	"runtime"
	"runtime/debug"
	"sync"
	"sync/atomic"
	"time"

	"github.com/panjf2000/gnet/v2"

	"github.com/thronggrid/throng/netio/websocket"
	"github.com/thronggrid/throng/netio/wire"
)

// Handler processes a loop's frames and events. Its methods run on the loop's goroutine.
type Handler interface {
	// Serve handles a frame, or returns false to leave it queued. The last argument is the number
	// of unprocessed input bytes on the connection.
	Serve(k *Conn, f wire.Frame, waiting int) bool
	// AdmitPing reports whether a WebSocket ping is within the client's rate limit.
	AdmitPing(k *Conn) bool
	// Blocked reports whether the connection's input is waiting behind a slow request.
	Blocked(k *Conn) bool
	// TakePush removes the next pushes from k's queue. It returns them encoded in the client's
	// protocol, along with the number of frames.
	TakePush(k *Conn) (frames []byte, count int)
	// Settled reports whether the handler has no unfinished work for k. It ignores the requests
	// counted in k.Writes and k.Jobs, which the caller checks.
	Settled(k *Conn) bool
	// Closed releases the handler's state for a closed connection.
	Closed(k *Conn)
	// Turn does a bounded amount of queued work and reports whether more remains. ticked is set if
	// the loop's clock has advanced.
	Turn(ticked bool) (more bool)
	// Flush submits the work staged during an event. It is called both before and after replies are
	// written.
	Flush()
}

// Loop is the connection state of one gnet event loop. All fields except Inbox, waker, ticks, seen,
// runner, load and Counts belong to the loop's goroutine.
type Loop struct {
	watched map[*Conn]func(wire.Frame) bool // interceptors of outgoing frames; see Conn.Watch

	server  *Server
	events  gnet.EventLoop
	handler Handler
	table   table
	now     *Conn // the connection being served; closed on a panic
	time    int64 // the current time, cached once per event; 0 until first needed

	copied  []byte      // copy of gnet's input, used when invariant checks are on
	traffic traffic     // frames and bytes transferred in the current event
	dirty   []*Conn     // connections to flush at the end of this event
	buffers []*outgoing // unused output buffers, kept for reuse
	// The total capacities of the unused output buffers; see Loop.pooled.
	pooledSmall, pooledLarge int
	// gathered is scratch space for pushes to a connection that has no output buffer.
	gathered []byte
	response []byte                       // scratch space for WebSocket handshake responses
	asked    []byte                       // scratch space for translated input
	said     []byte                       // scratch space for translated output
	pieces   [3][]byte                    // Writev arguments for a WebSocket
	headRoom [websocket.HeadBytesMax]byte // scratch space for a WebSocket frame header

	// unpolled is the time spent running posted work since the loop could last read its sockets.
	unpolled time.Duration
	// quietAt is the time from which the loop counts as quiet, unless it gets work; see turns.go.
	quietAt time.Duration
	born    time.Time // the origin of quietAt
	again   bool      // Wake was called in this turn

	Budget     int           // reads still allowed in this loop iteration
	parked     connQueue     // connections whose input waits for the next iteration
	stalled    connQueue     // connections whose client does not read
	allowances map[*Conn]int // bytes of large pushes that each connection may have unread
	allowed    int           // the sum of the allowances

	http       httpLoop
	handshakes handshakeLoop

	results        []job // finished worker jobs
	resultsHandled int   // index of the next finished job to handle

	walk                 walk // progress of the idle sweep; see keepalive.go
	closeWalk            walk // see WatchClosely
	watchesClosely       bool
	endsSilence          bool        // this is the client's first input after being idle
	tick                 uint32      // this loop's clock
	turned               []rejection // connections awaiting rejection, oldest first
	unauthenticated      []uint64    // connections without a session, oldest first
	unauthenticatedCount int         // connections that are still unauthenticated
	leaving              connQueue   // connections that were sent a goodbye
	leavingDue           int         // how many of them are still to be checked in this tick
	cutOff               Scan        // disconnects the clients of an isolated node
	Shutdown             bool        // the server is stopping
	shutdown             shutdown

	Inbox  Inbox
	Counts LoopCounts
	waker  waker
	runner runner
	load   load
	ticks  atomic.Uint32             // the current tick; copied to l.tick when the loop runs
	due    atomic.Pointer[time.Time] // when the oldest unhandled tick was due, or nil
	seen   atomic.Uint32             // the tick at which the loop last ran
}

// Inbox passes work to a loop from other goroutines. Upper layers also use its mutex for their own
// queues.
type Inbox struct {
	sync.Mutex
	Closed  bool        // the loop has stopped
	posted  bool        // a call to Loop.Run is scheduled
	holding bool        // the loop will run a posted turn by itself; see turns.go
	held    bool        // such a turn has been posted
	results []job       // finished worker jobs
	handled []*httpConn // HTTP requests whose responses are ready
	logins  []login     // HTTP/2 logins that wait for their turn
	http2   []uint64    // numbers of the HTTP/2 connections to flush
	cut     bool        // disconnect all clients because the node is isolated
}

// Init initialises the loop, registers it with s and starts the goroutine that wakes the loop.
func (l *Loop) Init(s *Server, e gnet.EventLoop, h Handler) {
	l.server, l.events, l.handler = s, e, h
	l.waker, l.Budget = newWaker(), s.options.ReadsPerTurn
	l.born = time.Now()
	l.runner.post = l.Post
	l.http.active = make(map[*Conn]*httpConn)
	l.http.http2 = make(map[*Conn]*http2Conn)
	l.handshakes.running = make(map[*Conn]uint32)
	s.addLoop(l)
	s.wakers.Go(l.runWaker)
}

// Number returns the loop's index, which forms the top bits of its connections' numbers.
func (l *Loop) Number() int { return int(l.table.loop) }

// Nanos returns the current time, cached for the rest of the event.
func (l *Loop) Nanos() int64 {
	if l.time == 0 {
		l.time = l.server.options.Now()
	}
	return l.time
}

// Post schedules a call to Run, unless one is pending. It is safe for concurrent use.
func (l *Loop) Post() {
	l.Inbox.Lock()
	defer l.Inbox.Unlock()
	if !l.Inbox.Closed {
		l.PostTurn()
	}
}

// PostTurn schedules a call to Run, unless one is pending. The caller holds the Inbox lock and has
// checked that Inbox.Closed is false. Without the lock, gnet's Execute could run after shutdown and
// write to a closed file descriptor, whose number may have been reused.
func (l *Loop) PostTurn() {
	switch {
	case l.Inbox.posted:
	case l.Inbox.holding:
		l.Inbox.posted = true
		l.Inbox.held = true
	default:
		l.Inbox.posted = l.events.Execute(context.Background(), l) == nil
	}
}

// Wake schedules another call to Run. During a turn, it lets the loop poll its sockets first. Only
// the loop may call it.
func (l *Loop) Wake() {
	if l.runner.inTurn {
		l.again = true
	} else {
		l.Post()
	}
}

const (
	// unpolledMax is how long the loop may run posted work before it pauses to read its sockets.
	unpolledMax = 20 * time.Millisecond
	pollPause   = 100 * time.Microsecond
	// After a turn that exceeds longTurn, the loop lets other goroutines run. Busy loops occupy all
	// cores, so each step of a match or of Raft would otherwise wait 10 ms or more for preemption.
	longTurn = time.Millisecond
)

// Run does a bounded amount of the loop's queued work. One call is known as a turn. It implements
// gnet.Runnable.
func (l *Loop) Run(context.Context) error {
	defer l.recoverPanic()
	l.Budget = l.server.options.ReadsPerTurn
	yield := l.unpolled >= unpolledMax
	l.runner.inTurn = true
	defer l.endTurn(l.age(), yield)
	l.takeInbox(yield)
	l.evictExcess()
	if l.server.left.Load() {
		l.continueShutdown()
	}
	ticked := l.handleTicks()
	l.sweep()
	if l.handler.Turn(ticked) || len(l.results) > 0 || l.parked.len() > 0 ||
		len(l.http.handled) > 0 || l.http.unflushed.len() > 0 {
		l.Wake()
	}
	if l.stalled.len() > 0 {
		l.waker.wakeLater()
	}
	return nil
}

// endTurn starts the queued tasks, and adds the duration of a loop iteration to l.unpolled. If
// yield is set, it schedules the next iteration after a short pause, so that gnet can poll.
func (l *Loop) endTurn(began time.Duration, yield bool) {
	l.runner.inTurn = false
	l.runner.dispatch()
	took := l.noteWork(began)
	l.unpolled += took
	if took > longTurn {
		runtime.Gosched()
	}
	again := l.again
	l.again = false
	if !yield {
		if again {
			l.waker.wake()
		}
		return
	}
	l.unpolled = 0
	time.AfterFunc(pollPause, func() {
		l.Inbox.Lock()
		l.Inbox.posted = false
		l.Inbox.Unlock()
		l.Post()
	})
}

// takeInbox collects worker results and HTTP responses from the Inbox. If yield is set, it prevents
// other goroutines from scheduling the next iteration; endTurn will schedule it.
func (l *Loop) takeInbox(yield bool) {
	l.Inbox.Lock()
	l.Inbox.posted = yield
	if len(l.results) == 0 {
		l.results, l.Inbox.results = l.Inbox.results, l.results
	}
	l.http.handled = append(l.http.handled, l.Inbox.handled...)
	clear(l.Inbox.handled)
	l.Inbox.handled = l.Inbox.handled[:0]
	for _, number := range l.Inbox.http2 {
		l.http.unflushed.add(number)
	}
	l.Inbox.http2 = l.Inbox.http2[:0]
	cut := l.Inbox.cut
	l.Inbox.cut = false
	l.Inbox.Unlock()
	if cut {
		l.cutOff.Start(l)
	}
}

// EndEvent flushes the work and output produced by the current event.
func (l *Loop) EndEvent() {
	l.now, l.time, l.endsSilence = nil, 0, false
	l.handler.Flush()
	l.flush()
	l.handler.Flush() // a failed write may have closed a connection and staged more work
	l.Counts.addTraffic(&l.traffic)
	if n := int64(l.stalled.len()); n != l.Counts.Unread.Load() {
		l.Counts.Unread.Store(n)
	}
}

// recoverPanic is deferred around every event: a panic closes the connection that
// was being served, and nothing else.
func (l *Loop) recoverPanic() {
	cause := recover()
	if cause == nil {
		return
	}
	l.Counts.Panics.Add(1)
	l.server.options.Logger.Error("panic while serving a connection; closing it",
		"fault", cause, "stack", string(debug.Stack()))
	k := l.now
	l.now, l.time = nil, 0
	if k != nil && k.State < Leaving {
		k.Goodbye(wire.InternalFail)
	}
	l.Wake() // finish the interrupted work in the next loop iteration
}
