package conns

import (
	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/netio/websocket"
	"github.com/thronggrid/throng/netio/wire"
)

// frames serves the complete frames in b and returns the bytes consumed. Serving a frame may close
// the connection.
func (k *Conn) frames(b []byte) (used int) {
	l := k.loop
	k.need = 0
	for used < len(b) {
		f, size, err := wire.Next(b[used:], k.frameMax())
		if err != nil {
			l.Counts.BadFrames.Add(1)
			k.GoodbyeWith(wire.Goodbye{Reason: wire.BadFrame, Text: k.badFrame(err)})
			return len(b)
		}
		if size > len(b)-used {
			k.need = int32(size)
			return used
		}
		if !l.handler.Serve(k, f, len(b)-used) {
			k.park()
			return used
		}
		used += size
		l.traffic.framesIn++
		switch {
		case k.State >= Leaving:
			return len(b)
		case k.State == Greeting:
			return used
		}
	}
	return used
}

// frameMax returns the size limit for the next frame.
func (k *Conn) frameMax() int {
	switch {
	case !k.State.AwaitsHello():
		return k.FrameMax()
	case k.Protocol() != nil: // the server builds this hello from the upgrade request
		return websocket.HandshakeBytesMax
	}
	return wire.HelloBytesMax
}

// FrameMax returns the frame size limit that applies after hello.
func (k *Conn) FrameMax() int {
	most := k.loop.server.options.FrameBytesMax
	if k.Is(IsServer) {
		most = max(most, wire.ServerFrameBytesMax)
	} else if k.Protocol() != nil { // its messages have their own limit, and a frame adds little
		most = max(most, k.loop.server.options.MessageBytesMax+1<<10)
	}
	return most
}

// Head starts an outgoing frame. The caller appends the body to the result and passes it to End.
// Nothing is sent unless End is called.
func (k *Conn) Head(kind grid.Kind, flags wire.Flags, id uint32) []byte {
	if flags&wire.Reply != 0 && k.State != Gone {
		k.loop.load.finish(&k.loop.table.row(k).ticket)
	}
	k.begin()
	k.out.start = len(k.out.frames)
	return wire.Begin(k.out.frames, kind, flags, id)
}

// End queues the frame started by Head, flushing early if the buffer is large.
func (k *Conn) End(frames []byte) {
	frames = wire.End(frames, k.out.start)
	if len(k.loop.watched) > 0 && k.taken(frames) {
		k.Drop(frames)
		return
	}
	if k.ws != nil && k.ws.translator != nil {
		frames = k.translateOut(frames)
	}
	k.out.frames = frames
	k.loop.traffic.framesOut++
	if len(frames) >= flushBytes {
		k.Flush()
	}
}

// Drop discards the frame started by Head but keeps the buffer, which may have grown.
func (k *Conn) Drop(frames []byte) { k.out.frames = frames[:k.out.start] }

// Answer sends a frame with an already encoded body.
func (k *Conn) Answer(kind grid.Kind, flags wire.Flags, id uint32, body []byte) {
	k.End(append(k.Head(kind, flags, id), body...))
}

// AnswerEmpty sends a frame whose body is an empty array.
func (k *Conn) AnswerEmpty(kind grid.Kind, flags wire.Flags, id uint32) {
	k.End(append(k.Head(kind, flags, id), wire.EmptyArray))
}

// AppendPush appends a push frame to b, in the encoding that Handler.TakePush returns.
func AppendPush(b []byte, kind grid.Kind, body []byte) []byte {
	return wire.End(append(wire.Begin(b, kind, 0, 0), body...), len(b))
}
