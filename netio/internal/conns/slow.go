package conns

import (
	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/netio/wire"
)

// checkStalled resumes a slow reader that has caught up, or closes one that has timed out.
func (k *Conn) checkStalled() {
	l := k.loop
	l.now = k
	k.Mark(stalled, false)
	if k.State == HTTP {
		k.resumeResponse()
		return
	}
	waiting := k.Unread()
	if waiting <= l.server.ChokeBytes() {
		k.endAllowance()
	}
	if k.Is(Choked) && waiting <= l.server.ChokeBytes() {
		k.Mark(Choked, false)
		if k.Is(parked) {
			k.ServeParked()
		}
	}
	switch {
	case k.Is(Choked) && k.State == Open && k.timedOut():
		l.Counts.SlowReaders.Add(1)
		k.close()
	case k.Is(Missed) && k.State == Open && waiting == 0:
		k.tellMissed()
	case k.Is(Choked) || k.Is(Missed) && k.State == Open:
		k.stall()
	}
}

// stall adds k to the list of slow readers, which are polled until they catch up.
func (k *Conn) stall() {
	l := k.loop
	if !k.Is(stalled) {
		k.Mark(stalled, true)
		l.stalled.add(k.Number())
		l.waker.wakeLater()
	}
}

// ChokeBytes returns the amount of unread output above which a connection's read requests are
// paused and its pushes are dropped.
func (s *Server) ChokeBytes() int { return s.options.OutBytesMax / 4 }

// TooSlow disconnects a client that keeps sending requests without reading the replies.
func (k *Conn) TooSlow() {
	s := k.loop.server
	k.loop.Counts.SlowReaders.Add(1)
	k.GoodbyeWith(wire.Goodbye{Reason: wire.SlowReader, Text: s.tooMuchUnread()})
}

// Unread returns the number of output bytes that the socket has not accepted yet.
func (k *Conn) Unread() int { return k.socket.OutboundBuffered() }

// mayPush reports whether a push of the given size may be sent. If the client is too far behind, it
// records a missed push.
func (k *Conn) mayPush(bytes int) bool {
	if k.State != Open {
		return false
	}
	if !k.Is(Missed) {
		over := k.Unread() + bytes - k.loop.server.ChokeBytes()
		if over <= 0 || over <= k.loop.allowances[k] {
			return true
		}
		k.loop.server.logRefusal("outgoing_bytes_max", "pushes to a slow client were dropped")
	}
	k.Miss()
	return false
}

// These limit the large pushes that may wait for one connection, and for a loop's connections.
const allowanceBytesMax, allowancesBytesMax = 32 << 20, 256 << 20

func (k *Conn) endAllowance() {
	k.loop.allowed -= k.loop.allowances[k]
	delete(k.loop.allowances, k)
}

// allow lets a large push, such as a match's whole state, wait for the client without counting
// against OutBytesMax. Otherwise the pushes behind it would be dropped. The allowance ends when the
// client has caught up, and StallTicks still applies.
func (k *Conn) allow(bytes int) {
	l := k.loop
	if bytes <= flushBytes || k.State != Open || l.allowed+bytes > allowancesBytesMax {
		return
	}
	if l.allowances == nil {
		l.allowances = make(map[*Conn]int)
	}
	bytes = min(bytes, allowanceBytesMax-l.allowances[k])
	l.allowances[k] += bytes
	l.allowed += bytes
	k.stall()
}

// Miss records a dropped push. Later pushes are dropped too, until the client has read its backlog
// and been notified of the loss with KindMissed.
func (k *Conn) Miss() {
	k.loop.Counts.PushesLost.Add(1)
	if k.State == Open && !k.Is(Missed) {
		k.Mark(Missed, true)
		k.stall()
	}
}

// MissEarly records that a push was dropped because the client's handshake was not yet complete.
func (k *Conn) MissEarly() { k.Mark(Missed, true) }

// tellMissed tells a client that pushes to it were dropped.
func (k *Conn) tellMissed() {
	k.Mark(Missed, false)
	if k.Protocol() != nil { // clients of other protocols cannot fetch missed pushes
		k.GoodbyeWith(wire.Goodbye{Reason: wire.SlowReader, Text: tooSlow})
		return
	}
	k.AnswerEmpty(wire.KindMissed, 0, 0)
}

// Push sends a push frame to k, or drops it if the client is too far behind.
func (k *Conn) Push(kind grid.Kind, body []byte) {
	if k.allow(len(body)); !k.mayPush(wire.HeadBytes + len(body)) {
		return
	}
	k.loop.Counts.Pushes.Add(1)
	k.Answer(kind, 0, 0, body)
}
