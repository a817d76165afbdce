package netio

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"os"
	"runtime"
	"sync"
	"testing"
	"time"

	"github.com/gobwas/ws"

	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/session"
	"github.com/thronggrid/throng/netio/wire"
)

// Shutdown sends goodbyes, replies to requests in flight, ignores new requests and returns nil.
func TestShutdown(t *testing.T) {
	s := serve(t, nil)
	idle, busy := s.login(), s.login()
	s.shards.hold()
	id := busy.send(kindPut, 0, put(1, 1, "a", 1))
	s.until("the write is in flight", func() bool { return s.shards.waiting() == 1 })

	ended := make(chan error, 1)
	go func() { ended <- s.Shutdown(context.Background()) }()
	idle.goodbye(wire.Shutdown)
	f := busy.frame()
	if f.Kind != wire.KindGoodbye {
		t.Fatalf("got %+v, want goodbye", f)
	}
	busy.send(kindPut, 0, put(2, 1, "a", 2)) // sent after the goodbye, so it must be ignored
	if c, err := net.Dial("tcp", s.Addr().String()); err == nil {
		c.Close()
		t.Error("the port is still open")
	}
	s.shards.release()
	busy.number(id)
	busy.ended()
	if err := <-ended; err != nil {
		t.Error(err)
	}
	<-s.running.Done()
	if w := s.Stats().Writes; w != 1 {
		t.Errorf("%d writes were served", w)
	}
}

// When its context ends, Shutdown stops waiting for connected clients and unanswered writes.
func TestShutdownCutsOff(t *testing.T) {
	s := serve(t, nil)
	p := s.login()
	s.shards.hold()
	p.send(kindPut, 0, put(1, 1, "a", 1))
	s.until("the write is in flight", func() bool { return s.shards.waiting() == 1 })
	ctx, cancel := context.WithCancel(context.Background())
	ended := make(chan error, 1)
	go func() { ended <- s.Shutdown(ctx) }()
	p.frame() // wait for the goodbye
	cancel()
	if err := <-ended; !errors.Is(err, context.Canceled) {
		t.Errorf("got %v", err)
	}
	p.ended()
	s.shards.release() // results that arrive after shutdown must be harmless
}

// Shutdown closes a connection after a timeout if the client does not close it.
func TestShutdownDoesNotWaitForClients(t *testing.T) {
	s := servePaused(t, nil)
	s.login()
	s.runClock()
	if err := s.Shutdown(context.Background()); err != nil {
		t.Error(err)
	}
}

func TestShutdownTwice(t *testing.T) {
	s := serve(t, nil)
	for range 2 {
		if err := s.Shutdown(context.Background()); err != nil {
			t.Error(err)
		}
	}
}

// TestCut checks that an isolated node closes its connections and rejects new ones until the isolation ends.
func TestCut(t *testing.T) {
	s := serve(t, nil)
	a, b := s.login(), s.login()
	s.Isolate(true)
	a.goodbye(wire.CutOff)
	b.goodbye(wire.CutOff)
	s.dial().goodbye(wire.CutOff)
	s.Isolate(true) // a repeated call has no effect
	s.Isolate(false)
	c := s.login()
	c.number(c.send(kindPut, 0, put(1, 1, "a", 1)))
}

// TestCutKeepsUnstoredDetaches checks that an isolated node keeps retrying the detach command of each closed session,
// and succeeds once it recovers. Rejected connections must not add to that backlog.
func TestCutKeepsUnstoredDetaches(t *testing.T) {
	s := servePaused(t, nil)
	const sessions = 20
	peers := make([]*peer, sessions)
	for i := range peers {
		peers[i] = s.login()
	}
	pause := s.runClock()
	s.shards.fail(&fault.Error{Code: fault.Unavailable, Retry: 1, Message: "planted"})
	s.Isolate(true)
	for _, p := range peers {
		p.goodbye(wire.CutOff)
		p.Close()
	}
	for range 2 * sessions {
		s.dial().goodbye(wire.CutOff)
	}
	asked := s.shards.received(session.KindDetach)
	s.until("detaches are repeated", func() bool {
		return s.shards.received(session.KindDetach) > asked+2*sessions
	})
	if n := s.metric("throng_detaches_waiting"); n != sessions {
		t.Errorf("%d ends are kept, want %d", n, sessions)
	}
	s.shards.fail(nil)
	s.Isolate(false)
	pause()
	s.login().works()
	s.runClock()
	s.until("all are stored", func() bool { return s.metric("throng_detaches_waiting") == 0 })
	if all, detached := s.shards.detached(); all != sessions+1 || detached != sessions {
		t.Errorf("%d of %d sessions are detached", detached, all)
	}
}

// Connections that were accepted before the shutdown are served, even if they send their request only afterwards.
func TestShutdownServesAcceptedConnections(t *testing.T) {
	withAndWithoutTLS(t, func(t *testing.T, secured bool) {
		s := serveHTTP(t, secured, nil)
		idle, fresh, unused := s.idle(), s.secure(s.dial().Conn), s.dial()
		s.until("all are accepted", func() bool { return s.Stats().Connections == 3 })
		s.StopAccepting()
		s.conns.Leave()
		s.laps(2)
		for _, c := range []net.Conn{idle, fresh} {
			if _, err := io.WriteString(c, getRequest("/v2/")); err != nil {
				t.Fatal(err)
			}
			if !s.expect(c, 200).Close {
				t.Error("the response does not announce the close")
			}
			s.expectClosed(c)
		}
		s.conns.CloseIdle()
		s.expectClosed(unused.Conn)
		s.expectEmpty()
	})
}

// While the port closes, each new connection is either refused or served. A proxy retries only the first kind.
func TestStopAcceptingResetsNoConnection(t *testing.T) {
	if runtime.GOOS != "linux" {
		t.Skip("other systems reset the backlog")
	}
	for round := range 8 {
		t.Run(fmt.Sprint(round), func(t *testing.T) {
			t.Parallel()
			s := serveHTTP(t, false, nil)
			var clients sync.WaitGroup
			for range 8 {
				clients.Go(func() {
					for range 2000 {
						c, err := net.DialTimeout("tcp", s.Addr().String(), 200*time.Millisecond)
						if err != nil {
							return
						}
						io.WriteString(c, "GET /v2/ HTTP/1.0\r\n\r\n")
						if b, err := io.ReadAll(c); err != nil || !bytes.Contains(b, []byte(" 200 ")) {
							t.Errorf("got %q, %v", b, err)
						}
						c.Close()
					}
				})
			}
			s.until("clients are served", func() bool { return s.Stats().Accepted > 50 })
			s.StopAccepting()
			clients.Wait()
		})
	}
}

// A handler keeps running when its client has gone, so the shutdown must wait for it.
func TestShutdownWaitsForAbandonedRequests(t *testing.T) {
	s := serveHTTP(t, false, nil)
	c := s.send(getRequest("/v2/rpc/slow")).(*net.TCPConn)
	s.until("the handler runs", func() bool { return s.Stats().HTTPRequests == 1 })
	c.SetLinger(0)
	c.Close()
	s.until("the connection is gone", func() bool { return s.Stats().Connections == 0 })
	if s.conns.Leave(); s.conns.Empty() {
		t.Error("the shutdown would not wait")
	}
	s.release()
	s.until("the handler has ended", s.conns.Empty)
}

// With other nodes to protect, a loop sends 100 goodbyes a second, or more if it must in order to finish in time.
func TestShutdownSpreadsGoodbyes(t *testing.T) {
	const sockets = 41
	for limit, least := range map[time.Duration]time.Duration{
		time.Hour: 400 * time.Millisecond, 205 * time.Millisecond: 200 * time.Millisecond} {
		s := serve(t, func(o *Options) { o.Loops, o.DismissTime = 1, limit })
		var all []*peer
		for range sockets {
			all = append(all, s.login())
		}
		began := time.Now()
		s.conns.Leave()
		for _, p := range all {
			p.goodbye(wire.Shutdown)
		}
		if took := time.Since(began); took < least {
			t.Errorf("limit %v: all goodbyes came within %v, want at least %v", limit, took, least)
		}
	}
}

// A stopping server ends a WebSocket's connection only after the client's close frame. Other messages are ignored.
func TestShutdownAwaitsCloseFrame(t *testing.T) {
	s := serveLaps(t, nil)
	p, w := s.loginWeb(7)
	s.conns.Leave()
	if f := p.frame(); f.Kind != wire.KindGoodbye {
		t.Fatalf("got %+v, want goodbye", f)
	}
	h, err := ws.ReadHeader(w.Conn) // w.Read would answer the close frame
	if err != nil || h.OpCode != ws.OpClose {
		t.Fatalf("got %+v, %v, want a close frame", h, err)
	}
	io.CopyN(io.Discard, w.Conn, h.Length)
	p.send(kindPut, 0, put(1, 1, "a", 1))
	w.SetReadDeadline(time.Now().Add(100 * time.Millisecond))
	if _, err := w.Conn.Read(make([]byte, 1)); !errors.Is(err, os.ErrDeadlineExceeded) {
		t.Fatalf("got %v before the close frame", err)
	}
	w.SetReadDeadline(time.Now().Add(patience))
	w.Conn.Write(webFrame(ws.OpClose, true, nil))
	if rest, err := io.ReadAll(w.Conn); len(rest) > 0 || err != nil || s.Stats().Writes != 0 {
		t.Errorf("got %q, %v, and %d writes", rest, err, s.Stats().Writes)
	}
}
