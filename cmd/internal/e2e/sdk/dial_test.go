package sdk_test

import (
	"io"
	"net"
	"slices"
	"sync/atomic"
	"testing"
	"time"

	"github.com/thronggrid/throng/bench/process/program"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/session"
	"github.com/thronggrid/throng/netio/wire"
)

// forever is a patience that no test outlasts, so a client that gets past a silent node has not waited for it.
const forever = time.Hour

// TestDialling checks "Choosing a node" in docs/protocol.md against mocks.
func TestDialling(t *testing.T) {
	each(t, sdks, func(t *testing.T, d *driver) {
		for name, run := range map[string]func(*testing.T, *driver){
			"spread": spread, "failed node last": failedNodeLast, "failed node last after a move": failedAfterAMove,
			"silent first": silentFirst, "slow first": slowFirst, "refused hello": refusedHello,
			"load balancer": loadBalancer, "bounded attempts": boundedAttempts, "close": closeWhileDialling,
			"node of the last release": nodeOfTheLastRelease,
		} {
			t.Run(name, func(t *testing.T) {
				t.Parallel() // they mostly wait
				run(t, d)
			})
		}
	})
}

// fleet is a mock with several addresses. Each connection stays silent until the test answers its first ping.
type fleet struct {
	*mock
	addrs []string
}

// dialled is a connection whose first ping is unanswered.
type dialled struct {
	*mockConn
	ping wire.Frame
}

func newFleet(t *testing.T, nodes int) *fleet {
	f := &fleet{mock: &mock{t: t, conns: make(chan *mockConn, 1000), requestsMax: 64, holdsProbes: true}}
	for range nodes {
		f.addrs = append(f.addrs, f.addNode())
	}
	return f
}

// next returns the client's next attempt.
func (f *fleet) next() dialled {
	f.t.Helper()
	for {
		c, _ := receive(f.t, f.conns)
		ping, open := receive(f.t, c.frames)
		if open && ping.Kind != wire.KindPing {
			f.t.Fatalf("the client has sent the kind %#x to a node that has not answered", ping.Kind)
		} else if open {
			return dialled{c, ping}
		}
	}
}

// admit lets an attempt win, and welcomes the client. It forgets the losers, which a busy machine may have started.
func (f *fleet) admit(c dialled) *mockConn {
	f.t.Helper()
	c.reply(c.ping)
	hello := c.expect(wire.KindHello)
	f.forgetLosers()
	f.welcome(c.mockConn, hello)
	return c.mockConn
}

func (f *fleet) forgetLosers() {
	for len(f.conns) > 0 {
		<-f.conns
	}
}

// refuseAll closes the attempts of one round, and returns their addresses. The last one is left open.
func (f *fleet) refuseAll() (order []string, last dialled) {
	f.t.Helper()
	for range f.addrs {
		if order != nil {
			last.Close()
		}
		last = f.next()
		order = append(order, last.node)
	}
	return order, last
}

func (f *fleet) connect(d *driver) (*player, *mockConn) {
	f.t.Helper()
	p, connecting := d.dial(f.t, login{patience: forever}, f.addrs...)
	c := f.admit(f.next())
	connecting.value()
	return p, c
}

// isDropped checks that the client closes a connection without sending its hello there.
func (c dialled) isDropped() {
	c.t.Helper()
	if f, open := receive(c.t, c.frames); open {
		c.t.Errorf("an attempt that has lost got a frame of kind %#x", f.Kind)
	}
}

func spread(t *testing.T, d *driver) {
	f, used := newFleet(t, 3), map[string]bool{}
	for players := 0; len(used) < len(f.addrs); players++ {
		if players == 60 { // by chance, once in 10¹⁰ runs
			t.Fatalf("all players have started at %v", used)
		}
		_, c := f.connect(d)
		used[c.node] = true
	}
}

func failedNodeLast(t *testing.T, d *driver) {
	f := newFleet(t, 3)
	p, c := f.connect(d)
	for range 2 {
		c.Close()
		order, last := f.refuseAll()
		if last.node != c.node || order[0] == order[1] {
			t.Fatalf("%s has failed, and the client has dialled %v", c.node, order)
		}
		c = f.admit(last)
		works(p, c)
	}
}

// moveTo offers a move, and returns the connection on which the session continues.
func (f *fleet) moveTo(p *player, old *mockConn, node string) *mockConn {
	f.t.Helper()
	works(p, old)
	old.push(wire.KindMove, "ws://"+node+"/moved")
	c, hello := f.nextHello()
	f.welcome(c, hello)
	old.push(wire.KindGoodbye, int(wire.Moved), "", 0)
	old.leave()
	works(p, c)
	return c
}

func failedAfterAMove(t *testing.T, d *driver) {
	f := newFleet(t, 3)
	p, c := f.connect(d)
	start := c.node
	f.moveTo(p, c, f.addNode()).Close() // a public URL that is not in the list
	first := f.next()
	if first.node != start {
		t.Fatalf("the client has dialled %s, although %s has not failed", first.node, start)
	}
	c = f.admit(first)

	for i := range f.addrs {
		if f.addrs[i] == c.node {
			continue
		}
		f.moveTo(p, c, f.addrs[i]).Close()
		order, last := f.refuseAll()
		if last.node != f.addrs[i] {
			t.Fatalf("%s has failed, and the client has dialled %v", f.addrs[i], order)
		}
		c = f.admit(last)
	}
}

func silentFirst(t *testing.T, d *driver) {
	f, began := newFleet(t, 3), time.Now()
	p, connecting := d.dial(t, login{patience: forever}, f.addrs...)
	silent, second := f.next(), f.next()
	if waited := time.Since(began); waited < 900*time.Millisecond || second.node == silent.node {
		t.Errorf("after %v, the client has dialled %s beside %s", waited, second.node, silent.node)
	}
	c := f.admit(second)
	connecting.value()
	silent.reply(silent.ping) // too late
	silent.isDropped()
	works(p, c)

	c.Close()
	if order, _ := f.refuseAll(); !slices.Equal(order[1:], []string{silent.node, c.node}) {
		t.Errorf("%s was silent and %s has failed, but the client has dialled %v", silent.node, c.node, order)
	}
}

func slowFirst(t *testing.T, d *driver) {
	for _, nodes := range []int{1, 3} {
		f := newFleet(t, nodes)
		p, connecting := d.dial(t, login{patience: forever}, f.addrs...)
		slow, second, third := f.next(), f.next(), f.next()
		slow.reply(slow.ping)
		hello := slow.expect(wire.KindHello)
		second.reply(second.ping) // while the winner awaits its welcome
		second.isDropped()
		third.isDropped()
		f.welcome(slow.mockConn, hello)
		connecting.value()
		works(p, slow.mockConn)
	}
}

// refusedHello has the winner turn the client away. The address that it had overtaken gets another attempt.
func refusedHello(t *testing.T, d *driver) {
	f := newFleet(t, 2)
	_, connecting := d.dial(t, login{patience: forever}, f.addrs...)
	slow, full := f.next(), f.next()
	full.reply(full.ping)
	full.refuse(full.expect(wire.KindHello), int(fault.ResourceExhausted), "full", 1000, false)
	again := f.next()
	if again.node != slow.node {
		t.Errorf("the client has dialled %s again", again.node)
	}
	f.admit(again)
	connecting.value()
}

// loadBalancer leads the first connection to a node that does not even upgrade it to a WebSocket.
func loadBalancer(t *testing.T, d *driver) {
	m, closed := newMock(t), make(chan struct{})
	var accepted atomic.Int64
	balancer := listen(t, func(client net.Conn) {
		if accepted.Add(1) > 1 {
			splice(client, m.addr, passAll, passAll)
			return
		}
		defer close(closed)
		defer client.Close()
		_, _ = io.Copy(io.Discard, client)
	})
	p, connecting := d.dial(t, login{patience: forever}, balancer)
	c := m.accept()
	connecting.value()
	works(p, c)
	receive(t, closed)
}

func boundedAttempts(t *testing.T, d *driver) {
	f := newFleet(t, 1)
	_, connecting := d.dial(t, login{patience: 5 * time.Second}, f.addrs...)
	connecting.fails("UNAVAILABLE", false)
	if len(f.conns) > 3 {
		t.Errorf("%d attempts at one silent address", len(f.conns))
	}
}

func closeWhileDialling(t *testing.T, d *driver) {
	f := newFleet(t, 2)
	p, c := f.connect(d)
	c.Close()
	first, second := f.next(), f.next()
	p.do("close")
	first.isDropped()
	second.isDropped()
}

// nodeOfTheLastRelease refuses the ping as 0.7.0 does, which a client meets during an upgrade or after a rollback.
func nodeOfTheLastRelease(t *testing.T, d *driver) {
	f := newFleet(t, 1)
	p, connecting := d.dial(t, login{patience: forever}, f.addrs...)
	for {
		c, first := f.nextHello()
		if first.Kind == wire.KindHello {
			f.welcome(c, first)
			connecting.value()
			works(p, c)
			return
		}
		c.refuse(first, int(fault.Unauthenticated), "say hello first", 0, false)
		c.push(wire.KindGoodbye, int(wire.HelloExpected), "", 0)
		c.leave()
	}
}

// TestRacesOpenOneSession logs in on a real server that allows one session, over links on which all attempts overlap.
func TestRacesOpenOneSession(t *testing.T) {
	dir := t.TempDir()
	addr := program.Serve(t, dir, "--log-level", "error", "--single-session", "--hello-timeout", "1m")
	backend := program.DialBackend(t, addr, dir)
	silent := listen(t, func(c net.Conn) {
		defer c.Close()
		_, _ = io.Copy(io.Discard, c)
	})
	each(t, sdks, func(t *testing.T, d *driver) {
		var welcomes atomic.Int64
		slowly := func(b []byte) bool {
			if hasWelcome(b) {
				welcomes.Add(1)
			}
			time.Sleep(1200 * time.Millisecond) // the link's round trip
			return true
		}
		one, two := newFilter(t, addr, slowly), newFilter(t, addr, slowly)
		l := login{provider: "email", secret: unique() + "@example.com", second: "long enough", patience: forever}
		p := d.logIn(t, l, silent, one.addr, two.addr)
		before := p.do("session")
		one.cut()
		two.cut()
		p.sees("state ", "reconnecting", "connected")
		p.gets(before, "session")
		list, err := backend.Sessions(t.Context(), session.ListRequest{User: id(p.user)})
		program.Must(t, err)
		if len(list.Sessions) != 1 || welcomes.Load() != 2 {
			t.Errorf("a login and a reconnect got %d welcomes, and the sessions %+v", welcomes.Load(), list.Sessions)
		}
	})
}
