package mesh

import (
	"encoding/binary"
	"time"

	"github.com/thronggrid/throng/shard/peer"
)

// A pingState holds the keepalive state of one connection.
type pingState struct {
	pinged   int64  // time of the last ping, in µs
	messages uint64 // messages sent and received, as of the last keepalive check
	used     int64  // when the message count last changed, in µs
}

// newKeepalive returns the timer function that checks all connections every keepaliveEvery. It
// pings idle peers and closes dead connections.
func (m *Mesh) newKeepalive() func() {
	last := m.o.Clock.Micros()
	var keepalive func()
	keepalive = func() {
		now := m.o.Clock.Micros()
		// If this timer is late, the process was paused. Skip one timeout check, so that input that
		// arrived during the pause can be read first.
		late := after(now, last, 2*keepaliveEvery)
		last = now
		for _, n := range *m.nodes.Load() {
			for _, l := range n.links {
				l.keepalive(now, late)
			}
		}
		m.mu.Lock()
		defer m.mu.Unlock()
		if !m.mu.closed {
			m.mu.keepalive = m.o.Clock.AfterFunc(keepaliveEvery, keepalive)
		}
	}
	return keepalive
}

// keepalive closes the link's connection if it has timed out, and otherwise sends a ping if one is
// due.
func (l *link) keepalive(now int64, late bool) {
	l.mu.Lock()
	c := l.mu.live
	l.mu.Unlock()
	if c == nil || c.lastRead.Load() == 0 || late {
		return
	}
	lastRead, writing := c.lastRead.Load(), c.writing.Load()
	if n := l.counts.messages(); n != c.ping.messages || c.ping.used == 0 {
		c.ping.messages, c.ping.used = n, now
	}
	switch {
	case !l.mesh.mayCarryMessages(c.handshake):
		c.shut(errPlainText)
	case after(now, lastRead, peer.SilenceMax):
		c.shut(errSilent)
	case writing != 0 && after(now, writing, peer.SilenceMax):
		c.shut(errStuck)
	case l.purpose == forBulk && after(now, c.ping.used, bulkIdleMax) && c.idle():
		c.shut(errIdle)
	case after(now, lastRead, pingAfter) && after(now, c.ping.pinged, pingAfter),
		after(now, c.ping.pinged, measureEvery):
		c.ping.pinged = now
		c.control(head{frameType: framePing}, binary.BigEndian.AppendUint64(nil, uint64(now)))
	}
}

// idle reports whether the connection has no queued data and no unanswered calls.
func (c *conn) idle() bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.mu.waiting == 0 && len(c.mu.calls) == 0 && len(c.mu.open) == 0
}

// after reports whether at least d has elapsed between two timestamps in µs.
func after(now, since int64, d time.Duration) bool {
	return time.Duration(now-since)*time.Microsecond >= d
}
