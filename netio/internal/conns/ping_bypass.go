package conns

import (
	"math"

	"github.com/thronggrid/throng/netio/wire"
)

// Pinger is a Translator for clients that time out if a ping is not answered promptly. Their pings
// are answered ahead of slow requests.
type Pinger interface {
	// HasRoom reports whether the translator can queue more messages without rejecting any.
	HasRoom() bool
	// IsPing reports whether a frame from AppendRequest is a client ping.
	IsPing(f wire.Frame) bool
}

// pinger returns k's translator if it implements Pinger and k is waiting for a slow request.
// Otherwise it returns nil.
func (k *Conn) pinger() Pinger {
	if k.ws == nil || k.Is(Choked) {
		return nil
	}
	if p, is := k.ws.translator.(Pinger); is && k.loop.handler.Blocked(k) {
		return p
	}
	return nil
}

// readsAhead reports whether to keep parsing a paused connection's input in order to find pings.
// Other frames stay queued in order.
func (k *Conn) readsAhead() bool {
	p := k.pinger()
	return p != nil && p.HasRoom()
}

// answerAhead answers a client's ping ahead of the slow request that is blocking the connection. It
// returns false if the caller must still serve the frame, for example because the frame is not a
// ping or exceeds the rate limit.
func (k *Conn) answerAhead(frames []byte) bool {
	p := k.pinger()
	if p == nil {
		return false
	}
	f, _, _ := wire.Next(frames, math.MaxInt32)
	if !p.IsPing(f) {
		return false
	}
	if k.loop.Budget--; !k.loop.handler.AdmitPing(k) {
		return k.State >= Leaving
	}
	k.AnswerEmpty(f.Kind, wire.Reply, f.ID)
	return true
}
