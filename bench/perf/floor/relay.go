package floor

import (
	"context"
	"encoding/binary"
	"slices"
	"sync"

	"github.com/panjf2000/gnet/v2"
)

// RelayCommand is the subcommand of throng bench that calls Relay.
const RelayCommand = "floor-relay"

// InputBytes is the size of every message to and from the relay.
const InputBytes = 24

type relay struct {
	gnet.BuiltinEventEngine
	ctx   context.Context
	ready func()

	mu       sync.Mutex
	outboxes map[gnet.EventLoop]*outbox
	matches  map[uint32]*match
}

type match struct {
	number uint32
	// seats is guarded by mu, and replaced instead of changed. A change also holds relay.mu.
	mu    sync.Mutex
	seats []*seat
}

type seat struct {
	conn    gnet.Conn
	match   *match
	outbox  *outbox // of the connection's event loop
	pending []byte  // guarded by outbox.mu
	closed  bool    // owned by the connection's event loop
}

// outbox collects the output that other event loops have for the connections of one loop.
type outbox struct {
	loop gnet.EventLoop

	mu      sync.Mutex
	waiting []*seat // the seats with pending output

	// The loop reuses these buffers in each flush.
	flushing []*seat
	output   []byte
}

// Relay runs a minimal match relay on the given number of event loops until ctx ends. It calls
// ready once it listens. A client's first message starts with the number of its match in four
// bytes, and is echoed. Every further message goes to the match's other clients.
//
// The relay trusts its clients, and has no sessions or limits. As in a node, a connection gets a
// random loop, whatever its match.
func Relay(ctx context.Context, addr string, loops int, ready func()) error {
	r := &relay{ctx: ctx, ready: ready,
		outboxes: map[gnet.EventLoop]*outbox{}, matches: map[uint32]*match{}}
	return gnet.Run(r, "tcp://"+addr, gnet.WithNumEventLoop(loops), gnet.WithReuseAddr(true),
		gnet.WithLoadBalancing(gnet.SourceAddrHash), gnet.WithLogger(silent{}))
}

func (r *relay) OnBoot(e gnet.Engine) gnet.Action {
	// The error from Stop is ignored, because gnet.Run returns it.
	context.AfterFunc(r.ctx, func() { _ = e.Stop(context.Background()) })
	r.ready()
	return gnet.None
}

// OnTraffic ignores write errors, because gnet closes a connection that fails.
func (r *relay) OnTraffic(c gnet.Conn) gnet.Action {
	whole := c.InboundBuffered() / InputBytes * InputBytes
	if whole == 0 {
		return gnet.None
	}
	inputs, _ := c.Next(whole)
	from, seated := c.Context().(*seat)
	if !seated {
		from = r.join(c, binary.BigEndian.Uint32(inputs))
		_, _ = c.Write(inputs[:InputBytes])
		inputs = inputs[InputBytes:]
	}
	if len(inputs) > 0 {
		from.forward(inputs)
	}
	return gnet.None
}

func (r *relay) join(c gnet.Conn, number uint32) *seat {
	r.mu.Lock()
	defer r.mu.Unlock()
	loop := c.EventLoop()
	if r.outboxes[loop] == nil {
		r.outboxes[loop] = &outbox{loop: loop}
	}
	if r.matches[number] == nil {
		r.matches[number] = &match{number: number}
	}
	m := r.matches[number]
	s := &seat{conn: c, match: m, outbox: r.outboxes[loop]}
	c.SetContext(s)
	m.mu.Lock()
	defer m.mu.Unlock()
	m.seats = append(slices.Clip(m.seats), s)
	return s
}

func (r *relay) OnClose(c gnet.Conn, _ error) gnet.Action {
	s, seated := c.Context().(*seat)
	if !seated {
		return gnet.None
	}
	s.closed = true
	m := s.match
	r.mu.Lock()
	defer r.mu.Unlock()
	m.mu.Lock()
	defer m.mu.Unlock()
	m.seats = slices.DeleteFunc(slices.Clone(m.seats), func(other *seat) bool { return other == s })
	if len(m.seats) == 0 {
		delete(r.matches, m.number)
	}
	return gnet.None
}

// forward sends inputs to the other seats of the match. It runs on the seat's event loop.
func (s *seat) forward(inputs []byte) {
	s.match.mu.Lock()
	seats := s.match.seats
	s.match.mu.Unlock()
	for _, to := range seats {
		if to.outbox != s.outbox {
			to.outbox.post(to, inputs)
		}
	}
	// These writes come last, so that the other loops need only one wake-up for all their seats.
	for _, to := range seats {
		if to.outbox == s.outbox && to != s {
			to.write(inputs)
		}
	}
}

// write runs on the seat's event loop. A closed connection's descriptor may be in use again.
func (s *seat) write(inputs []byte) {
	if !s.closed {
		_, _ = s.conn.Write(inputs)
	}
}

// post queues inputs for a seat, and wakes its loop unless a flush is already due.
func (o *outbox) post(to *seat, inputs []byte) {
	o.mu.Lock()
	isFirst := len(o.waiting) == 0
	if len(to.pending) == 0 {
		o.waiting = append(o.waiting, to)
	}
	to.pending = append(to.pending, inputs...)
	o.mu.Unlock()
	if isFirst {
		_ = o.loop.Execute(context.Background(), o) // fails only if the loop has stopped
	}
}

// Run implements gnet.Runnable. It writes once to each seat that has pending output.
func (o *outbox) Run(context.Context) error {
	o.mu.Lock()
	o.flushing, o.waiting = o.waiting, o.flushing[:0]
	o.mu.Unlock()
	for _, s := range o.flushing {
		o.mu.Lock()
		o.output = append(o.output[:0], s.pending...)
		s.pending = s.pending[:0]
		o.mu.Unlock()
		s.write(o.output)
	}
	return nil
}
