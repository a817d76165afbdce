package conns

import "github.com/thronggrid/throng/netio/internal/secure"

const (
	// HandshakesMax limits concurrent TLS handshakes, because each occupies a goroutine while it
	// waits for the client. Further clients wait in a queue, until their hello timeout.
	HandshakesMax = 1024

	// slowHandshakeTicks is the age at which a running TLS handshake may be aborted to make room
	// for a queued one.
	slowHandshakeTicks = 30
	queuedTurn         = 64       // queued handshakes tried per loop iteration, between ticks
	queuedBytesMax     = 32 << 10 // input limit of a connection whose handshake is queued
)

// handshakeLoop tracks an event loop's TLS handshakes.
type handshakeLoop struct {
	queued  connQueue
	running map[*Conn]uint32 // the tick at which each handshake started
}

// handshake starts or queues a TLS handshake once b holds the whole first TLS record. A client that
// stalls within that record therefore does not count towards HandshakesMax.
func (k *Conn) handshake(b []byte) {
	if k.need = int32(firstRecord(b)); int(k.need) > len(b) {
		return
	}
	k.need = 0
	if !k.startHandshake() {
		k.Pause()
		k.loop.handshakes.queued.add(k.Number())
	}
}

// startHandshake runs the handshake on a goroutine. It returns false if too many are running.
func (k *Conn) startHandshake() bool {
	l, s := k.loop, k.loop.server
	var held claim
	want := claim{amount: 1, network: s.limitedNetwork(k.socket.RemoteAddr())}
	if !s.handshakes.replace(&held, want) {
		return false
	}
	c := secure.Server(k.socket, k.tlsConfig())
	k.socket, l.handshakes.running[k] = c, l.tick
	k.Jobs++
	j := job{conn: k, work: func() func() {
		defer s.handshakes.release(&held)
		err := c.Handshake()
		return func() {
			delete(l.handshakes.running, k)
			k.secured(c, err)
		}
	}}
	go func() {
		j.execute()
		k.loop.Post()
	}()
	k.ServeParked()
	return true
}

// startQueuedHandshakes tries to start up to n queued TLS handshakes. A client goes to the back of
// the queue if its IP network already has too many handshakes running.
func (l *Loop) startQueuedHandshakes(n int) {
	queue, quota := &l.handshakes.queued, &l.server.handshakes
	for n = min(n, queue.len()); n > 0 && quota.usage() < quota.total; n-- {
		if k := l.Find(queue.take()); k != nil && k.State == Fresh && !k.startHandshake() {
			queue.add(k.Number())
		}
	}
}

// maintainHandshakes runs on every tick. It starts queued handshakes, and closes slow ones if that
// is the only way to make room.
func (l *Loop) maintainHandshakes() {
	queue, quota := &l.handshakes.queued, &l.server.handshakes
	for range queue.len() { // forget closed connections
		if number := queue.take(); l.table.get(number) != nil {
			queue.add(number)
		}
	}
	l.startQueuedHandshakes(queue.len())
	if quota.usage() < quota.total {
		return
	}
	needed := queue.len()
	for k, started := range l.handshakes.running {
		if needed > 0 && l.tick-started >= slowHandshakeTicks {
			needed--
			l.Counts.Displaced.Add(1)
			k.close()
		}
	}
}
