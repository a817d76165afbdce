package conns

import (
	"net/http"

	"github.com/thronggrid/throng/netio/websocket"
	"github.com/thronggrid/throng/netio/wire"
)

// A connection is unauthenticated until its session is open. Anyone can create such connections, so
// the oldest are evicted when there are too many. In a mass reconnect, however, the oldest are
// about to be served, and evicting them would only cause more reconnects. Each connection therefore
// gets a short grace period first.

// addUnauthenticated starts a new connection's handshake timeout and lists it as unauthenticated.
func (k *Conn) addUnauthenticated() {
	l := k.loop
	k.deadline = l.tick + ticksPerHello
	l.unauthenticated = append(l.unauthenticated, k.Number())
	l.unauthenticatedCount++
	l.makeRoom()
}

// makeRoom ends the oldest unauthenticated connections while there are too many.
func (l *Loop) makeRoom() {
	most := max(1, l.server.options.UnauthenticatedMax/l.server.options.Loops)
	for l.unauthenticatedCount > most && l.evictOldest(l.server.tooManyUnauthenticated()) {
	}
}

// evictOldest evicts the oldest unauthenticated connection if its grace period is over, and reports
// whether it did. The argument is the message sent to the client.
func (l *Loop) evictOldest(why string) bool {
	k := l.oldestUnauthenticated()
	if k == nil || int32(l.tick-(k.deadline-ticksPerHello)) < graceTicks {
		return false
	}
	l.Counts.Displaced.Add(1)
	k.drop(wire.Goodbye{Reason: wire.Overloaded, Text: why})
	return true
}

// oldestUnauthenticated returns the oldest connection without a session, nil when there is none.
func (l *Loop) oldestUnauthenticated() *Conn {
	for len(l.unauthenticated) > 0 {
		if k := l.table.get(l.unauthenticated[0]); k != nil && k.State < Open {
			return k
		}
		l.unauthenticated = l.unauthenticated[1:]
	}
	return nil
}

// expireHellos closes connections whose handshake has timed out.
func (l *Loop) expireHellos() {
	for k := l.oldestUnauthenticated(); k != nil && k.timedOut(); k = l.oldestUnauthenticated() {
		l.now = k
		l.Counts.HelloLate.Add(1)
		g := l.server.tooLate(k.State)
		if b, err := k.socket.Peek(-1); err == nil && k.State == Fresh && websocket.IsHTTP(b) {
			k.refuseForeign(true, http.StatusRequestTimeout, g.Text)
			continue
		}
		k.GoodbyeWith(g)
	}
}

// AnswerProbe answers the ping that may precede hello. A client that dials several nodes sends its
// hello only to the first that answers. The handshake's time limit keeps running.
func (k *Conn) AnswerProbe(id uint32) {
	k.State = Probed
	k.AnswerEmpty(wire.KindPing, wire.Reply, id)
}

// Greet records that hello has arrived and pauses input until Welcome. WebSocket clients always
// answer pings, regardless of answersPings.
func (k *Conn) Greet(answersPings bool) {
	k.watch(answersPings || k.ws != nil)
	k.State = Greeting
}

// Welcome marks the session as open. After sending the reply, call ServeParked to serve buffered
// input.
func (k *Conn) Welcome() {
	k.State = Open
	k.loop.unauthenticatedCount--
	k.accept()
	if k.Is(Missed) {
		k.stall()
	}
}
