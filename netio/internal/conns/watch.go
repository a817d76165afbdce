package conns

import (
	"math"

	"github.com/thronggrid/throng/netio/wire"
)

// Watch installs a callback for each outgoing frame. If the callback returns true, the frame is not
// sent. The frame is valid only during the call. Pass nil to remove the callback, which is required
// when the connection closes. Watchers are rare, so they live in a map rather than in Conn.
func (k *Conn) Watch(takes func(wire.Frame) bool) {
	l := k.loop
	if takes == nil {
		delete(l.watched, k)
		return
	}
	if l.watched == nil {
		l.watched = make(map[*Conn]func(wire.Frame) bool)
	}
	l.watched[k] = takes
}

// Omit passes a reply that the client did not ask for to the callback installed by Watch, if any.
// Nothing is sent to the client.
func (k *Conn) Omit(f wire.Frame) {
	if takes := k.loop.watched[k]; takes != nil {
		takes(f)
	}
}

// taken reports whether the callback installed by Watch intercepts the last frame in b.
func (k *Conn) taken(b []byte) bool {
	takes := k.loop.watched[k]
	if takes == nil {
		return false
	}
	f, _, _ := wire.Next(b[k.out.start:], math.MaxInt32)
	return takes(f)
}

// Resume serves a paused connection's input in a later loop iteration. Unlike ServeParked, it may
// be called while a frame is being written.
func (k *Conn) Resume() {
	k.Mark(parked, false)
	k.park()
}

// Addr returns the client's address. Behind a trusted proxy, this is the address that the proxy
// reported.
func (k *Conn) Addr() string {
	if a := k.socket.RemoteAddr(); a != nil {
		return formatAddr(a)
	}
	return ""
}

// Lang returns the language requested by a client of another protocol, or "" if there is none.
func (k *Conn) Lang() string {
	if k.ws != nil {
		if t, is := k.ws.translator.(interface{ Lang() string }); is {
			return t.Lang()
		}
	}
	return ""
}
