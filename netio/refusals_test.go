package netio

import (
	"strings"
	"testing"
	"time"

	"github.com/thronggrid/throng/netio/wire"
)

// TestLimitsAreNamed checks that each limit error names its configuration key near the start, because a WebSocket close
// frame truncates the text.
func TestLimitsAreNamed(t *testing.T) {
	s := servePaused(t, func(o *Options) { o.ConnectionsMax, o.FrameBytesMax = 1, 5000 })
	p := s.login() // log in, because an unauthenticated connection could be evicted
	s.runClock()
	says(t, s.dial().goodbye(wire.Overloaded), "connections_max")
	p.write([]byte{0, 1, 0, 0})
	says(t, p.goodbye(wire.BadFrame), "frame_bytes_max", "5000")
	late := serve(t, func(o *Options) { o.HelloTimeout = time.Second }).dial()
	says(t, late.goodbye(wire.HelloLate), "hello_timeout")
	limit := Rate{1, 1}.limit("user_requests_per_second")
	flooding := limit.Flooding()
	says(t, flooding[:min(len(flooding), 123)], "user_requests_per_second")
}

// TestASlowReaderIsToldWhy checks that a slow reader receives its pending replies and then a goodbye that names the
// exceeded limit.
func TestASlowReaderIsToldWhy(t *testing.T) {
	s := serve(t, func(o *Options) { o.OutBytesMax, o.HelloTimeout = 1<<20, time.Hour })
	p := s.login()
	defer p.Close()
	go func() {
		one := request(kindFill, 0, 1, get("x"))
		for {
			if _, err := p.Write(one); err != nil {
				return
			}
		}
	}()
	s.until("it has asked for too much", func() bool { return s.Stats().SlowReaders == 1 })
	if g := p.farewell(); g.Reason != wire.SlowReader || !strings.Contains(g.Text, "outgoing_bytes_max") {
		t.Errorf("goodbye %+v", g)
	}
}
