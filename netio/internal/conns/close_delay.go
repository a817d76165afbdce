package conns

import (
	"time"

	"github.com/thronggrid/throng/netio/websocket"
)

// Godot reads its WebSocket once per drawn frame, and discards the messages that arrive together
// with a close frame. So the close frame that follows a goodbye is delayed, unless the client
// closes first, as Throng's SDKs do.
const (
	closeDelay = 300 * time.Millisecond
	// closeDelayMoved outlasts a game that loads a scene, because a move must lose no push.
	closeDelayMoved = 10 * time.Second
	// closeDelayStopping lasts three frames of a game. All sockets wait at the same time.
	closeDelayStopping = 50 * time.Millisecond
)

const tooBigForClient = "a client closed its WebSocket with code 1009, because a message was too " +
	"large for it: send less at once, or raise the client's limit (in Godot, inbound_buffer_size)"

// millis returns the loop's time in milliseconds. It wraps around, and is never 0.
func (l *Loop) millis() uint32 { return uint32(l.Nanos()/int64(time.Millisecond)) | 1 }

// delaysClose reports whether the close frame must still wait. Call it once all other output has
// been sent, because the first call starts the delay.
func (k *Conn) delaysClose() bool {
	w, l := k.ws, k.loop
	if !w.saidGoodbye {
		return false
	}
	delay := closeDelay
	if w.moved {
		delay = closeDelayMoved
	}
	if w.quietSince == 0 {
		w.quietSince = l.millis()
		k.deadline = l.after(delay) + LingerTicks
	}
	if l.Shutdown {
		delay = closeDelayStopping
	}
	if time.Duration(l.millis()-w.quietSince)*time.Millisecond < delay {
		return true
	}
	w.saidGoodbye = false
	return false
}

// awaitsClose reports whether k is a WebSocket that is leaving, and still reads its client's frames
// to find the close frame.
func (k *Conn) awaitsClose() bool {
	return k.State == Leaving && k.ws != nil && (k.ws.awaitsClose || k.ws.saidGoodbye)
}

func (k *Conn) stopAwaitingClose() {
	k.ws.awaitsClose = false
	k.ws.saidGoodbye = false
}

// skipToClose discards a leaving WebSocket's input up to the client's close frame. Ending a
// dismissed connection any earlier would make a proxy reset it when another message arrives, and
// the client could lose the last replies.
func (k *Conn) skipToClose() {
	b, _ := k.socket.Peek(-1)
	for used := 0; used < len(b) && k.awaitsClose(); {
		e, n, err := k.ws.decoder.Next(b[used:])
		used += n
		if err != nil || e.Kind == websocket.Close {
			k.stopAwaitingClose()
		} else if e.Kind == websocket.More && n == 0 {
			b = b[:used]
		}
	}
	if len(b) > 0 {
		k.socket.Discard(len(b))
	}
	k.finish()
}
