package conns

import (
	"testing"
	"time"

	"github.com/thronggrid/throng/netio/websocket"
)

// crowd returns a loop with n open connections, which use WebSocket if web is set.
func crowd(t *testing.T, n int, web bool) (*Loop, []*fakeClient) {
	l := newWebLoop(t)
	o := &l.server.options
	o.ConnectionsMax, o.Now, o.HTTPIdleTimeout = n, func() int64 { return 1 }, time.Second
	clients := make([]*fakeClient, n)
	for i := range clients {
		c := &fakeClient{k: new(Conn)}
		if l.Open(c, c.k, c.k); web {
			c.k.upgradeWebSocket([]byte(upgradeRequest))
		}
		c.k.Greet(true)
		c.k.Welcome()
		l.EndEvent()
		clients[i], c.Got = c, c.Got[:0]
	}
	return l, clients
}

// Each job that concerns all connections reaches all of them, and at most visitsTurn in one turn.
func TestSweepsTakeSmallSteps(t *testing.T) {
	const many = rowsTurn + 10*visitsTurn + 1
	written := func(c *fakeClient) bool { return len(c.Got) > 0 }
	gone := func(c *fakeClient) bool { return c.k.State == Gone }
	for name, job := range map[string]struct {
		start   func(*Loop, []*fakeClient)
		reached func(*fakeClient) bool
	}{
		"ping": {func(l *Loop, _ []*fakeClient) {
			for range lapsPerPing {
				sweepLap(l)
			}
			l.ticks.Add(1)
		}, written},
		"isolate":  {func(l *Loop, _ []*fakeClient) { l.server.Isolate(true) }, written},
		"shutdown": {func(l *Loop, _ []*fakeClient) { l.server.Leave() }, written},
		"linger": {func(l *Loop, all []*fakeClient) {
			for _, c := range all {
				c.k.Jobs++
				c.k.stopServing()
			}
			l.ticks.Add(LingerTicks)
		}, gone},
		"idle HTTP": {func(l *Loop, all []*fakeClient) {
			for _, c := range all {
				c.k.State = HTTP
				c.k.waitOn(idleList)
			}
			l.ticks.Add(2)
		}, gone},
	} {
		t.Run(name, func(t *testing.T) {
			l, clients := crowd(t, many, false)
			job.start(l, clients)
			for before := 0; before < many; {
				_ = l.Run(t.Context())
				l.EndEvent()
				now := 0
				for _, c := range clients {
					if job.reached(c) {
						now++
					}
				}
				if now == before || now > before+visitsTurn {
					t.Fatalf("a turn reached %d connections after %d: want 1 to %d", now-before, before, visitsTurn)
				}
				before = now
			}
		})
	}
}

// Pinging many WebSockets and answering their pings allocates nothing.
func TestPingsDoNotAllocate(t *testing.T) {
	const many = 20_000
	l, clients := crowd(t, many, true)
	pings := testing.AllocsPerRun(2, func() {
		for range clients[0].k.idleLimits().ping {
			sweepLap(l)
		}
		for _, c := range clients {
			if string(c.Got) != "\x89\x00" {
				t.Fatalf("got %q, want a ping", c.Got)
			}
			l.table.heard(c.k)
			c.Got = c.Got[:0]
		}
	})
	c, ping := clients[0], websocket.Event{Kind: websocket.Ping, Data: []byte("hi")}
	pongs := testing.AllocsPerRun(10, func() {
		c.Got = c.Got[:0]
		c.k.event(ping, nil)
		l.EndEvent()
	})
	if pings > 0 || pongs > 0 || string(c.Got) != "\x8a\x02hi" {
		t.Errorf("%v allocations for %d pings, and %v for the pong %q", pings, many, pongs, c.Got)
	}
}

// Output buffers that large replies have grown do not crowd the small ones out of the pool.
func TestLargeBuffersLeaveRoom(t *testing.T) {
	l, clients := crowd(t, 2000, false)
	for _, c := range clients[:400] {
		c.k.Answer(kindReply, 0, 0, make([]byte, flushBytes/2))
	}
	l.EndEvent()
	if n := testing.AllocsPerRun(2, func() {
		for _, c := range clients {
			c.Got = c.Got[:0]
			c.k.AnswerEmpty(kindReply, 0, 0)
		}
		l.EndEvent()
	}); n > 0 {
		t.Errorf("%v allocations for one small reply to each client", n)
	}
}
