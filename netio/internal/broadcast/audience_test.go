package broadcast

import (
	"context"
	"encoding/binary"
	"fmt"
	"log/slog"
	"net"
	"sync/atomic"
	"testing/synctest"
	"time"

	"github.com/panjf2000/gnet/v2"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/netio/internal/conns"
	"github.com/thronggrid/throng/netio/websocket"
	"github.com/thronggrid/throng/netio/wire"
)

// audience is a test fixture: a FanOut, event loops that the test runs step by step, and fake clients that check every
// frame they receive. It uses the fake clock of testing/synctest.
type audience struct {
	t         fataler
	fan       *FanOut
	lane      *lane // the lane of stream 1
	loops     []*testLoop
	hands     []*handTurned // the fake gnet loop behind each entry in loops
	clients   []*client
	published [audienceStreams]int      // number of messages published per stream
	chosen    map[message]grid.Audience // recipients of each message that is not for everyone
	relays    map[uint32]pendingRelay   // unacknowledged relay requests, by id
	id        uint32                    // the latest request id
	stop      context.CancelFunc
}

type fataler interface{ Fatalf(string, ...any) }

const audienceStreams = 7

// message identifies the n-th message of a stream.
type message struct{ stream, n int }

// pendingRelay is a request to relay a message.
type pendingRelay struct {
	message
	by *client
}

// client is a fake socket that checks the frames written to it.
type client struct {
	gnet.Conn
	*audience
	k       *Member
	owner   any
	loop    *testLoop
	came    []byte // input that the server has not read yet
	streams [audienceStreams]streamState
	unread  int  // simulated size of the unread output
	choked  bool // the client stopped reading at some point
	due     bool // a KindMissed is expected, and may already be buffered
	broken  bool // the next write fails and closes the connection
	fault   bool // the next write panics
	ended   bool
}

// streamState records what a client has received from one stream.
type streamState struct {
	is, was      bool // whether the client is subscribed now, and whether it ever was
	from         int  // the first message that the client must receive
	heard        int  // number of the latest message received, plus 1
	missed       bool // was notified of a loss, and has received no message since
	missedUntold bool // messages were skipped, so a KindMissed must follow
}

const (
	kindSay  grid.Kind = 0x0521 // a request to relay a message
	kindSaid grid.Kind = 0x05e1 // a message that is pushed
)

// testLoop is a loop that only acknowledges relays.
type testLoop struct{ Loop }

func (*testLoop) Serve(*conns.Conn, wire.Frame, int) bool { return true }
func (*testLoop) AdmitPing(*conns.Conn) bool              { return true }
func (*testLoop) Blocked(*conns.Conn) bool                { return false }
func (*testLoop) Settled(*conns.Conn) bool                { return true }
func (*testLoop) Flush()                                  {}

func (l *testLoop) Pushed(k *conns.Conn, _ grid.Address, kind grid.Kind, body []byte) {
	if key := removedFrom(kind, body); key != "" {
		l.Leave(memberOf(k), []byte(key))
	}
}

func (l *testLoop) Closed(k *conns.Conn) { l.End(memberOf(k)) }

func (l *testLoop) Settle(o *grid.Outcomes, i int) {
	if k := l.Find(o.Refs[i].Conn); k != nil {
		k.Jobs--
		k.AnswerEmpty(kindSay, wire.Reply, o.Refs[i].ID)
	}
}

func (l *testLoop) Turn(bool) (more bool) {
	l.HandleQueue()
	l.ServeWaiting()
	l.Broadcast()
	return l.HasMore()
}

// handTurned is a fake event loop that runs only when the test steps it.
type handTurned struct {
	gnet.EventLoop
	wanted atomic.Bool
}

func (e *handTurned) Execute(context.Context, gnet.Runnable) error {
	e.wanted.Store(true)
	return nil
}

func (*handTurned) Close(c gnet.Conn) error {
	c.(*client).end()
	return nil
}

func newAudience(t fataler, loops int) *audience {
	policy, err := websocket.NewPolicy(nil)
	if err != nil {
		t.Fatalf("%v", err)
	}
	log := slog.New(slog.DiscardHandler)
	a := &audience{t: t, relays: make(map[uint32]pendingRelay), chosen: make(map[message]grid.Audience)}
	running, stop := context.WithCancel(context.Background())
	a.stop = stop
	s := conns.New(running, conns.Options{
		Loops: loops, ConnectionsMax: 1 << 20, UnauthenticatedMax: 1 << 20,
		FrameBytesMax: wire.FrameBytesMax, OutBytesMax: outBytesMax, ReadsPerTurn: 512,
		HelloTimeout: time.Hour, PingAfter: time.Minute, WebSocket: policy, Logger: log,
		Now: func() int64 { return 1 },
	})
	a.fan = NewFanOut(s, grid.OriginOf(1, 7), loops, nil, log)
	a.lane = a.fan.laneOfKey(streamKey(1))
	for range loops {
		l, h := new(testLoop), new(handTurned)
		l.Init(a.fan, s, h, l, l)
		a.loops, a.hands = append(a.loops, l), append(a.hands, h)
	}
	return a
}

// outBytesMax limits a test client's unread output.
const outBytesMax = 1 << 20

// close ends all goroutines.
func (a *audience) close() {
	a.fan.Close()
	a.stop()
}

const upgrade = "GET / HTTP/1.1\r\nHost: x\r\nUpgrade: websocket\r\nConnection: Upgrade\r\n" +
	"Sec-WebSocket-Version: 13\r\nSec-WebSocket-Key: dGhlIHNhbXBsZSBub25jZQ==\r\n\r\n"

// connect adds a client subscribed to the given streams. Every second client uses WebSocket.
func (a *audience) connect(l *testLoop, streams ...int) *client {
	c := &client{audience: a, loop: l, k: new(Member)}
	l.Open(c, &c.k.Conn, c.k)
	if len(a.clients)%2 == 1 {
		c.came = []byte(upgrade)
		c.k.Receive()
	}
	c.k.Greet(false)
	c.k.Welcome()
	a.clients = append(a.clients, c)
	c.k.Session = grid.SessionID(len(a.clients))
	for _, stream := range streams {
		c.join(stream)
	}
	return c
}

// matchStream is the number of the stream that is a match. The others are rooms.
const matchStream = audienceStreams - 1

func streamKey(stream int) []byte {
	if stream == matchStream {
		id := grid.ID{1}
		return grid.AppendKey(nil, grid.StreamMatch, id[:])
	}
	return grid.AppendKey(nil, grid.StreamRoom, fmt.Sprint(stream))
}

func (c *client) join(stream int) {
	if s := &c.streams[stream]; !c.ended && !s.is {
		c.loop.Enter(c.k, streamKey(stream))
		s.is, s.was, s.from = true, true, c.published[stream]
	}
}

func (c *client) leave(stream int) {
	if !c.ended {
		c.loop.Leave(c.k, streamKey(stream))
		// A client that has left the stream need not be notified of the messages that it missed there.
		c.streams[stream].is, c.streams[stream].missedUntold = false, false
	}
}

func (c *client) end() {
	if !c.ended {
		c.ended = true
		c.k.Closed()
	}
}

// choke simulates a client that has stopped reading.
func (c *client) choke() { c.unread, c.choked = outBytesMax/2, true }

func (c *client) SetContext(owner any)     { c.owner = owner }
func (c *client) Context() any             { return c.owner }
func (c *client) RemoteAddr() net.Addr     { return nil }
func (c *client) InboundBuffered() int     { return len(c.came) }
func (c *client) Peek(int) ([]byte, error) { return c.came, nil }
func (c *client) OutboundBuffered() int    { return c.unread }
func (c *client) Fd() int                  { return -1 }

func (c *client) SetKeepAlive(bool, time.Duration, time.Duration, int) error { return nil }

func (c *client) Discard(n int) (int, error) {
	c.came = c.came[n:]
	return n, nil
}

func (c *client) Writev(parts [][]byte) (int, error) {
	if len(parts) == 1 {
		return c.Write(nil) // the write has only WebSocket control frames
	}
	return c.Write(parts[len(parts)-1])
}

func (c *client) Write(b []byte) (int, error) {
	switch {
	case c.fault:
		c.fault = false
		panic("planted in Write")
	case c.ended:
		c.t.Fatalf("a closed connection was written to")
	case c.broken:
		c.end()
		return 0, net.ErrClosed
	case len(c.came) > 0: // ignore the WebSocket upgrade response
		return 0, nil
	}
	var replies []uint32
	for len(b) > 0 {
		f, size, err := wire.Next(b, wire.ReplyBytesMax)
		if err != nil || size > len(b) {
			c.t.Fatalf("no whole frame in %d bytes: %v", len(b), err)
		}
		b = b[size:]
		switch {
		case f.Flags&wire.Reply != 0:
			replies = append(replies, f.ID)
		case f.Kind == wire.KindMissed && !c.choked && !c.lossy():
			c.t.Fatalf("got KindMissed, and has missed nothing")
		case f.Kind == wire.KindMissed:
			c.due = false
			for i := range c.streams {
				c.streams[i].missed, c.streams[i].missedUntold = true, false
			}
		case f.Kind == kindSaid:
			c.hear(message{int(f.Body[0]), int(binary.BigEndian.Uint32(f.Body[1:]))})
		}
	}
	for _, id := range replies {
		c.answered(id)
	}
	return 0, nil
}

// next returns the number of the next message that c should receive on a stream.
func (c *client) next(stream int) int {
	m := message{stream, max(c.streams[stream].heard, c.streams[stream].from)}
	for !c.chosen[m].Has(&grid.Listener{Session: c.k.Session}) {
		m.n++
	}
	return m.n
}

// hear records a received message and checks that it is in order and addressed to c.
func (c *client) hear(m message) {
	switch s := &c.streams[m.stream]; {
	case !s.was || m.n >= c.published[m.stream] || !c.chosen[m].Has(&grid.Listener{Session: c.k.Session}):
		c.t.Fatalf("heard %+v, which was not published to it", m)
	case m.n < s.heard:
		c.t.Fatalf("heard %+v again, or late: %+v", m, *s)
	case !c.lossy() && s.is && !s.missed && m.n > c.next(m.stream):
		c.t.Fatalf("heard %+v, and not what came before: %+v", m, *s)
	default:
		s.missedUntold = s.missedUntold || s.is && !s.missed && m.n > c.next(m.stream)
		s.heard, s.missed = m.n+1, false
	}
}

// has reports whether message m is accounted for: c has received it, is not a recipient, or is notified of the loss.
func (c *client) has(m message) bool {
	s := &c.streams[m.stream]
	return c.k.State != conns.Open || !s.is || m.n < c.next(m.stream) || s.missed ||
		c.due || c.k.Is(conns.Missed)
}

// answered handles the acknowledgement of a relayed message and checks that every recipient already has the message.
func (a *audience) answered(id uint32) {
	r, is := a.relays[id]
	if !is {
		a.t.Fatalf("request %d was answered twice", id)
	}
	delete(a.relays, id)
	for i, c := range a.clients {
		if !c.has(r.message) {
			a.t.Fatalf("request %d was answered, and client %d has not heard %+v", id, i, r.message)
		}
	}
}

// message returns the next message of a stream.
func (a *audience) message(stream, size int) []byte {
	b := append(make([]byte, 0, 5+size), byte(stream))
	b = binary.BigEndian.AppendUint32(b, uint32(a.published[stream]))
	a.published[stream]++
	return b[:cap(b)]
}

// publish pushes a message to all members of a stream.
func (a *audience) publish(stream, size int) {
	key := streamKey(stream)
	ln := a.fan.laneOfKey(key)
	ln.mu.Lock()
	ln.push(grid.SlotOf(key), key, nil, kindSaid, a.message(stream, size))
	ln.mu.Unlock()
	ln.start()
}

// lossy reports whether the FanOut has dropped any message because its backlog was full.
func (a *audience) lossy() bool { return a.fan.lost.Load() > 0 }

// full makes the pending batch of pushes appear to be at its size limit.
func (a *audience) full() {
	for _, ln := range a.fan.lanes {
		ln.mu.Lock()
		ln.mu.next.bytes = PendingBytesMax
		ln.mu.Unlock()
	}
}

// say relays a message from c to the given recipients.
func (c *client) say(stream, size int, to grid.Audience) {
	if c.k.State != conns.Open || c.k.Jobs == grid.RequestsMax {
		return
	}
	c.id++
	key := streamKey(stream)
	ref := grid.Ref{Conn: c.k.Number(), ID: c.id, Kind: kindSay}
	m := message{stream, c.published[stream]}
	if c.fan.Relay(grid.SlotOf(key), key, to, kindSaid, c.message(stream, size), ref) == nil {
		c.relays[c.id], c.chosen[m] = pendingRelay{m, c}, to
		c.k.Jobs++
	} else {
		c.published[stream]--
	}
	c.fan.Start()
}

// turn runs one iteration of an event loop.
func (a *audience) turn(l *testLoop) {
	a.hands[l.Number()].wanted.Store(false)
	for _, c := range a.clients {
		c.due = c.due || c.k.Is(conns.Missed)
	}
	_ = l.Run(context.Background())
}

// rest advances the clock so that pending broadcasts can start.
func (a *audience) rest() {
	time.Sleep(2 * patience)
	synctest.Wait()
}

// idle reports whether no broadcast or acknowledgement is pending.
func (a *audience) idle() bool {
	idle := true
	for _, ln := range a.fan.lanes {
		ln.mu.Lock()
		waiting := len(ln.mu.next.segments) + len(ln.mu.held.segments)
		idle = idle && len(ln.mu.active) == 0 && waiting == 0 && ln.mu.resumeAt.IsZero()
		ln.mu.Unlock()
	}
	for _, l := range a.loops {
		idle = idle && !a.hands[l.Number()].wanted.Load()
	}
	return idle
}

// checkBroadcasts verifies the batches' frame and byte counts. It also checks that each stream is in at most one active
// batch, and stays within the per-stream size limit.
func (a *audience) checkBroadcasts() {
	for _, ln := range a.fan.lanes {
		a.checkLane(ln)
	}
}

func (a *audience) checkLane(ln *lane) {
	f := &ln.mu
	f.Lock()
	defer f.Unlock()
	under := make(map[string]bool)
	for _, r := range f.active {
		for i := range r.segments {
			s := &r.segments[i]
			if !s.empty() && under[s.key] {
				a.t.Fatalf("%q is in two broadcasts", s.key)
			}
			n, count := wholeFrames(s.frames, a.fan.share)
			if n < len(s.frames) || count != s.count {
				a.t.Fatalf("%q has %d bytes, counted as %d frames", s.key, len(s.frames), s.count)
			}
			under[s.key] = under[s.key] || !s.empty()
		}
	}
	bytes, frames := 0, 0
	for i := range f.held.segments {
		s := &f.held.segments[i]
		if bytes, frames = bytes+s.size(), frames+s.count; !under[s.key] {
			a.t.Fatalf("%q is held by nothing", s.key)
		}
	}
	if bytes != f.held.bytes || frames != f.held.frames {
		a.t.Fatalf("%d bytes in %d frames are held: counted are %d in %d",
			bytes, frames, f.held.bytes, f.held.frames)
	}
}

// settle runs the loops until they are idle and checks that everything was delivered.
func (a *audience) settle() {
	a.rest()
	for n := 0; !a.idle(); n++ {
		if n == 100 {
			s := a.fan.Stats()
			a.t.Fatalf("%d broadcasts are active, and %d streams wait", s.Active, s.Waits)
		}
		for _, l := range a.loops {
			if a.hands[l.Number()].wanted.Load() {
				a.turn(l)
			}
		}
		a.rest()
	}
	for _, ln := range a.fan.lanes {
		if n := len(ln.mu.unused); n > ActiveMax {
			a.t.Fatalf("%d broadcasts are kept", n)
		}
	}
	for i, c := range a.clients {
		if c.due && c.k.State == conns.Open {
			a.t.Fatalf("client %d never got KindMissed", i)
		}
		if c.k.Links != 0 {
			a.t.Fatalf("client %d has links that nobody follows", i)
		}
		for stream, n := range a.published {
			if n > 0 && !c.has(message{stream, n - 1}) || c.k.State == conns.Open && c.streams[stream].missedUntold {
				a.t.Fatalf("client %d has not heard the last of stream %d", i, stream)
			}
		}
	}
	for id, r := range a.relays {
		if r.by.k.State == conns.Open {
			a.t.Fatalf("request %d was not answered: %+v", id, r.message)
		}
	}
	for _, l := range a.loops {
		l.checkIdle(a.t)
	}
}

// checkIdle checks that a loop has no broadcast to write.
func (l *Loop) checkIdle(t fataler) {
	if len(l.parts) > 0 || len(l.links) > 0 || l.unlinked != 0 {
		t.Fatalf("%d parts, %d links, the first free one %d", len(l.parts), len(l.links), l.unlinked)
	}
}
