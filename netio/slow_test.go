package netio

import (
	"errors"
	"net"
	"os"
	"testing"
	"time"

	"github.com/thronggrid/throng/netio/internal/broadcast"
	"github.com/thronggrid/throng/netio/internal/requests"
	"github.com/thronggrid/throng/netio/wire"
)

// readSlowly shrinks the peer's socket receive buffer.
func (p *peer) readSlowly() { p.Conn.(*net.TCPConn).SetReadBuffer(4096) }

// The server buffers a limited amount for a member that stops reading, while other members receive everything. When the
// member reads again, it gets KindMissed and then new pushes.
func TestMemberThatDoesNotRead(t *testing.T) {
	const most = 256 << 10
	s := serve(t, func(o *Options) {
		// The long timeout keeps the slow reader from being disconnected.
		o.Loops, o.OutBytesMax, o.HelloTimeout = 1, most, time.Hour
	})
	p, q := s.loginAs(playerHello(1)), s.loginAs(playerHello(2))
	lobby, text := roomKey("lobby"), string(make([]byte, 4000))
	p.readSlowly()
	p.track(lobby)
	q.track(lobby)
	for s.Stats().PushesLost < 100 {
		q.done(q.say(lobby, text))
		q.hears(lobby, text)
	}
	if n := s.onLoop(p, func(k *requests.Conn) int { return k.Unread() }); n > most/4+broadcast.BytesMax {
		t.Errorf("%d bytes wait for who does not read", n)
	}
	p.Conn.(*net.TCPConn).SetReadBuffer(1 << 20)
	for p.frame().Kind != wire.KindMissed {
	}
	q.done(q.say(lobby, "now"))
	p.hears(lobby, "now")
	if v := s.Stats(); v.SlowReaders != 0 || v.Connections != 2 {
		t.Errorf("%+v", v)
	}
}

// A member that reads extremely slowly times out.
func TestMemberThatReadsAByteAtATime(t *testing.T) {
	s := servePaused(t, nil)
	p, q := s.loginAs(playerHello(1)), s.loginAs(playerHello(2))
	lobby, text := roomKey("lobby"), string(make([]byte, 16_000))
	p.readSlowly()
	p.track(lobby)
	q.track(lobby)
	s.runClock()
	stop, stopped := make(chan struct{}), make(chan struct{})
	go func() {
		defer close(stopped)
		one := make([]byte, 1)
		for {
			p.SetReadDeadline(time.Now().Add(10 * time.Millisecond))
			if _, err := p.Read(one); err != nil && !errors.Is(err, os.ErrDeadlineExceeded) {
				return
			}
			select {
			case <-stop:
				return
			case <-time.After(10 * time.Millisecond):
			}
		}
	}()
	for s.Stats().SlowReaders == 0 {
		q.done(q.say(lobby, text))
		q.hears(lobby, text)
	}
	s.until("it is gone", func() bool { return s.Stats().Connections == 1 })
	close(stop)
	<-stopped
}
