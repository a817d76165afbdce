package netio

import (
	"io"
	"net"
	"sync"
	"testing"
	"time"

	"github.com/thronggrid/throng/netio/internal/conns"
	"github.com/thronggrid/throng/netio/internal/requests"
	"github.com/thronggrid/throng/netio/wire"
)

// serveLaps starts a server whose idle timers advance only when the test calls laps.
func serveLaps(t *testing.T, change func(*Options)) *serving {
	return serve(t, func(o *Options) {
		// With ticks this far apart, each tick checks every connection for idleness.
		o.Loops, o.HelloTimeout = 1, time.Hour
		if change != nil {
			change(o)
		}
	})
}

// Package conns pings a silent client after lapsUntilPing idle checks, and disconnects it after lapsUntilEnd.
const lapsUntilPing, lapsUntilEnd = 7, 13

// laps runs the idle check over all connections n times.
func (s *serving) laps(n int) {
	s.t.Helper()
	for range n {
		s.onLoops(func(l *requests.Loop) { l.Tick() })
		s.onLoops(func(*requests.Loop) {}) // wait until the tick has been handled
	}
}

func (s *serving) loginPinging(provider, credential string) *peer {
	h := helloWith(provider, credential)
	h.AnswersPings = true
	return s.loginAs(h)
}

// areDetached checks that the sessions still exist but have no connection.
func (s *serving) areDetached() {
	s.t.Helper()
	s.until("all is stored", func() bool {
		return s.Stats().Connections == 0 && s.metric("throng_detaches_waiting") == 0
	})
	if all, detached := s.shards.detached(); all == 0 || all != detached {
		s.t.Errorf("%d of %d sessions are detached", detached, all)
	}
}

// TestFrozenClients simulates frozen clients, which stop reading and answering pings. Each must get a goodbye that
// allows reconnecting, and its session must stay resumable.
func TestFrozenClients(t *testing.T) {
	s := serveLaps(t, nil)
	player := s.loginPinging(wire.ProviderCustom, "player-0001")
	studio := s.loginPinging(wire.ProviderServer, testKey)
	web, w := s.loginWeb(0)
	w.mute = true
	s.laps(lapsUntilEnd - 1)
	if v := s.Stats(); v.Connections != 3 || v.Silent != 0 {
		t.Fatalf("too early: %+v", v)
	}
	s.laps(1)
	if n := s.Stats().Silent; n != 3 {
		t.Fatalf("%d of 3 frozen clients are ended for silence", n)
	}
	for _, p := range []*peer{player, studio} {
		p.push(wire.KindPing)
		p.goodbye(wire.Silent)
	}
	if web.goodbye(wire.Silent); w.pings != 1 {
		t.Errorf("%d pings by WebSocket", w.pings)
	}
	s.areDetached()
}

// A frozen client never closes its socket. Other players wait for the news, so it must not linger.
func TestCloselyWatchedClientIsDetachedWithItsGoodbye(t *testing.T) {
	const seconds = 2
	s := serveLaps(t, nil)
	p := s.loginPinging(wire.ProviderCustom, "player-0001")
	p.send(wire.KindPing, 0, []byte{0x91, seconds})
	p.frame() // the server's ping and its reply
	p.frame()
	s.laps(2 * (seconds + 1))
	if v := s.Stats(); v.Silent != 1 || v.Connections != 0 {
		t.Fatalf("%d ended for silence, and %d still connected", v.Silent, v.Connections)
	}
	s.areDetached()
	p.push(wire.KindPing)
	p.goodbye(wire.Silent)
}

// TestClientDeadBehindAProxy checks that a dead client is detected even if a proxy keeps its connection open and
// acknowledges every packet.
func TestClientDeadBehindAProxy(t *testing.T) {
	s := serveLaps(t, nil)
	front, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer front.Close()
	var held sync.WaitGroup
	held.Go(func() {
		client, err := front.Accept()
		if err != nil {
			return
		}
		back := s.dial()
		held.Go(func() { io.Copy(back, client) }) // the proxy does not forward the client's close
		io.Copy(client, back)
		io.Copy(io.Discard, back)
	})
	p := s.dial()
	p.Close()
	p.Conn, err = net.Dial("tcp", front.Addr().String())
	if err != nil {
		t.Fatal(err)
	}
	h := aHello()
	h.AnswersPings = true
	p.send(wire.KindHello, 0, h.Append(nil))
	p.welcomed()
	p.Close()
	s.laps(lapsUntilEnd - 1)
	if n := s.Stats().Connections; n != 1 {
		t.Fatalf("%d connections", n)
	}
	s.laps(1 + conns.LingerTicks) // nobody reads the goodbye, so wait for the close timeout
	held.Wait()
	s.areDetached()
}

// TestHealthySilence: idle clients stay connected if they answer pings. Clients without ping support are never pinged.
func TestHealthySilence(t *testing.T) {
	low := Rate{PerSecond: 1, Burst: 1}
	s := serveLaps(t, func(o *Options) { o.Limits = &Limits{Session: low, User: low} })
	old, bare := s.login(), s.loginPinging(wire.ProviderCustom, "player-0002")
	web, w := s.dialWeb(0)
	h := aHello()
	web.send(wire.KindHello, 0, h.Append(nil))
	web.welcomed()
	go io.Copy(io.Discard, w) // reading answers pings automatically, like a browser
	for range 100 {
		before := s.metric("throng_received_bytes_total")
		s.laps(lapsUntilPing)
		bare.push(wire.KindPing)
		id := bare.send(wire.KindPing, 0, emptyBody)
		if f := bare.frame(); f.ID != id || f.Flags != wire.Reply {
			t.Fatalf("got %+v", f)
		}
		const pong = 2 + 4 // size of a WebSocket pong: header and mask
		s.until("the pongs have come", func() bool {
			return s.metric("throng_received_bytes_total") == before+wire.FrameBytesMin+pong
		})
	}
	id := old.send(wire.KindPing, 0, emptyBody)
	if f := old.frame(); f.ID != id || f.Flags != wire.Reply {
		t.Errorf("got %+v", f)
	}
	if v := s.Stats(); v.Silent+v.Throttled+v.Floods > 0 || v.Connections != 3 {
		t.Errorf("%+v", v)
	}
}

// TestSilenceThatIsOurs checks that a client is not considered idle in three cases: the event loop is stalled, the
// session is still being opened, or the client has replies left to read.
func TestSilenceThatIsOurs(t *testing.T) {
	s := serveLaps(t, nil)
	p := s.loginPinging(wire.ProviderCustom, "player-0001")
	s.laps(lapsUntilPing)
	p.push(wire.KindPing)
	busy := s.login()
	busy.send(kindBlock, 0, get("x"))
	<-s.shards.blocked
	p.send(wire.KindPing, 0, emptyBody)
	for _, l := range s.Server.mu.loops {
		for range 1000 {
			l.Tick()
		}
	}
	s.shards.unblock <- struct{}{}
	if f := p.frame(); f.Kind != wire.KindPing {
		t.Errorf("after a pause of the loop: %+v", f)
	}

	s.shards.freeze()
	late := s.dial()
	h := aHello()
	h.AnswersPings = true
	late.send(wire.KindHello, 0, h.Append(nil))
	s.until("it is being opened", func() bool { return s.shards.waiting() == 1 })
	s.laps(lapsUntilEnd)
	s.shards.release()
	late.welcomed()

	const replies = 100 // 60 kB each
	s.leavesUnread(late, replies)
	s.laps(3 * lapsUntilEnd)
	for range replies {
		if f := late.frame(); f.Kind != kindFill {
			t.Fatalf("a slow reader got %+v", f)
		}
	}
}

// leavesUnread requests more reply data than p's socket can buffer.
func (s *serving) leavesUnread(p *peer, replies int) {
	for range replies {
		p.send(kindFill, 0, get("x"))
	}
	s.until("much waits", func() bool {
		return s.onLoop(p, func(k *requests.Conn) int { return k.Unread() }) > 0
	})
}
