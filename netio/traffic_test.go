package netio

import (
	"net"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/thronggrid/throng/grid/core/metrics"
	"github.com/thronggrid/throng/grid/presence"
	"github.com/thronggrid/throng/netio/wire"
)

// counted is a connection that counts the bytes that went through it.
type counted struct {
	net.Conn
	in, out *atomic.Uint64
}

func (c counted) Read(b []byte) (int, error) {
	n, err := c.Conn.Read(b)
	c.in.Add(uint64(n))
	return n, err
}

func (c counted) Write(b []byte) (int, error) {
	n, err := c.Conn.Write(b)
	c.out.Add(uint64(n))
	return n, err
}

// TestTraffic checks that the server's frame and byte counts match what TCP and WebSocket clients send and receive.
func TestTraffic(t *testing.T) {
	s := serve(t, nil)
	var in, out atomic.Uint64
	bare := s.dial()
	bare.Conn = counted{bare.Conn, &in, &out}
	web, w := s.dialWeb(7)
	w.Conn = counted{w.Conn, &in, &out}
	s.until("the upgrade is counted", func() bool {
		return s.metric("throng_connections_websocket") == 1 && s.metric("throng_sent_bytes_total") > 0
	})
	before := metrics.Read(s.Metrics)
	h := aHello()
	for _, p := range []*peer{bare, web} {
		p.send(wire.KindHello, 0, h.Append(nil))
		p.welcomed()
	}
	const broadcasts = 20
	key := roomKey("both")
	bare.track(key)
	bare.push(presence.KindChanged) // consume the presence event so that it cannot skew the counts
	web.track(key)
	for _, p := range []*peer{bare, web} {
		p.push(presence.KindChanged)
	}
	for i := range broadcasts {
		text := strings.Repeat("x", 1000*i)
		id := bare.say(key, text)
		bare.done(id)
		bare.hears(key, text)
		web.hears(key, text)
		web.works()
	}
	const asked = 2 + 2 + 3*broadcasts // 2 hellos, 2 joins, and 3 requests per broadcast
	read := uint64(bare.frames + web.frames)
	if want := uint64(asked + 2*broadcasts); read < want {
		t.Fatalf("%d frames came, want at least %d", read, want)
	}
	s.until("all is counted", func() bool {
		added := func(name string) uint64 { return s.metric(name) - uint64(before.Get(name).Value) }
		return added("throng_received_bytes_total") == out.Load() && added("throng_sent_bytes_total") == in.Load() &&
			added("throng_frames_received_total") == asked && added("throng_frames_sent_total") == read
	})
	sockets, unread := s.metric("throng_connections_websocket"), s.metric("throng_connections_unread")
	if v := s.Stats(); v.Broadcasts.Count() < broadcasts || sockets != 1 || unread != 0 {
		t.Errorf("%d broadcasts, %d speak WebSocket, %d do not read", v.Broadcasts.Count(), sockets, unread)
	}
	web.Close()
	s.until("its end is counted", func() bool { return s.metric("throng_connections_websocket") == 0 })
}

// metric returns the value that the server exports for a metric without labels.
func (s *Server) metric(name string) uint64 { return uint64(metrics.Read(s.Metrics).Get(name).Value) }
