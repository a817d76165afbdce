package conns

import (
	"time"

	"github.com/thronggrid/throng/netio/internal/secure"
)

const (
	httpResponseTimeout = time.Minute // time limit for sending a whole response

	// excessMax is how far the connection count may exceed ConnectionsMax while other event loops
	// close idle connections. listen.FilesReserve must cover excessMax plus RejectedMax file
	// descriptors.
	excessMax = 256
)

// waitOn moves k to a list and starts that list's timeout, unless k is already on the list.
func (k *Conn) waitOn(list waitList) {
	l := k.loop
	if l.table.row(k).list == list {
		return
	}
	if l.table.move(k, list) == idleList {
		l.Counts.HTTPIdle.Add(-1)
	}
	switch list {
	case idleList:
		l.Counts.HTTPIdle.Add(1)
		k.deadline = l.after(l.server.options.HTTPIdleTimeout)
	case receivingList:
		k.deadline = l.after(l.server.options.HTTPReadTimeout)
	}
}

// expireHTTP enforces the timeouts for idle connections and incomplete requests. It reports
// whether more may have timed out.
func (l *Loop) expireHTTP() (more bool) {
	more = l.expire(idleList, (*Conn).expireIdle)
	return l.expire(receivingList, func(k *Conn) { l.http.active[k].endInput() }) || more
}

// expireIdle closes an HTTP/1 connection that has been idle for too long. An HTTP/2 connection only
// moves to the end of the list, because net/http times it out and notifies the client.
func (k *Conn) expireIdle() {
	if k.loop.http.http2[k] == nil {
		k.closeIdle()
		return
	}
	k.waitOn(unlisted)
	k.waitOn(idleList)
}

// expire calls end for some of the list's connections that have timed out, and reports whether
// there may be more. The callback must take the connection off the front of the list.
func (l *Loop) expire(list waitList, end func(*Conn)) (more bool) {
	for range visitsTurn {
		k := l.table.first(list)
		if k == nil || !k.timedOut() {
			return false
		}
		l.now = k
		end(k)
	}
	return true
}

// closeIdle closes an HTTP connection that is between requests.
func (k *Conn) closeIdle() {
	if c, is := k.socket.(*secure.Conn); is {
		_ = c.CloseWrite() // the connection closes whether or not the alert is sent
	}
	k.close()
}

// evictIdle closes the loop's longest-idle HTTP connection, and reports whether there was one.
func (l *Loop) evictIdle() bool {
	k := l.table.first(idleList)
	if k != nil {
		l.Counts.HTTPEvicted.Add(1)
		k.closeIdle()
	}
	return k != nil
}

// evictElsewhere wakes the event loops that have idle HTTP connections, so that they close some. It
// reports whether enough are idle to remove the given excess over ConnectionsMax.
func (s *Server) evictElsewhere(excess int64) bool {
	if excess > excessMax {
		return false
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, l := range s.mu.loops {
		if idle := l.Counts.HTTPIdle.Load(); idle > 0 && excess > 0 {
			excess -= idle
			l.Post()
		}
	}
	return excess <= 0 || s.Counts.Open.Load() <= int64(s.options.ConnectionsMax)
}

// evictExcess closes idle HTTP connections while the server has more than ConnectionsMax.
func (l *Loop) evictExcess() {
	for s := l.server; s.Counts.Open.Load() > int64(s.options.ConnectionsMax) && l.evictIdle(); {
	}
}

// evictSlowSender closes the connection that has been sending its HTTP request for the longest
// time, provided that is at least graceTicks. It reports whether it closed a connection.
func (l *Loop) evictSlowSender() bool {
	k := l.table.first(receivingList)
	if k == nil || l.after(l.server.options.HTTPReadTimeout)-k.deadline < graceTicks {
		return false
	}
	l.Counts.HTTPEvicted.Add(1)
	k.releaseHTTP()
	k.refuseHTTP(noRoom(l.server.tooMany()))
	k.Flush()
	k.close()
	return true
}
