package conns

// outgoing is an output buffer that a connection borrows from its loop.
type outgoing struct {
	frames  []byte
	start   int    // offset of the frame being built
	control []byte // WebSocket control frames to write before the next message
}

// waiting returns the encoded frames that are buffered for the connection's next flush.
func (k *Conn) waiting() []byte {
	if k.out == nil {
		return nil
	}
	return k.out.frames
}

// begin ensures that k has an output buffer and is flushed at the end of the event.
func (k *Conn) begin() {
	l := k.loop
	if k.out != nil {
		return
	}
	if n := len(l.buffers); n > 0 {
		k.out, l.buffers = l.buffers[n-1], l.buffers[:n-1]
		*l.pooled(k.out) -= cap(k.out.frames)
	} else {
		k.out = &outgoing{frames: make([]byte, 0, bufferBytes)}
	}
	l.dirty = append(l.dirty, k)
}

// flush writes once to each connection with output.
func (l *Loop) flush() {
	for i := 0; i < len(l.dirty); i++ {
		k := l.dirty[i]
		if k == nil { // already flushed by an earlier call that a panic interrupted
			continue
		}
		l.dirty[i] = nil
		l.now = k
		if l.Shutdown && k.State == Open && l.table.row(k).dismissal != staying {
			k.leaveIfDone() // before the reply can prompt another request
		}
		k.Flush()
		if k.State == Leaving {
			k.finish()
		}
		k.release()
	}
	l.dirty, l.now = l.dirty[:0], nil
}

// Flush writes the connection's buffered output and pending pushes. gnet buffers what the socket
// does not accept. If that backlog was already over the limit, the connection is closed.
func (k *Conn) Flush() {
	switch {
	case k.State == Gone:
	case k.Links != 0:
		k.writePushes()
	case len(k.waiting()) > 0 || k.hasControl():
		k.write(k.waiting())
	}
}

// write passes b to gnet, which copies any unsent bytes. It also empties k's output buffer, so b
// must include that buffer's contents.
func (k *Conn) write(b []byte) {
	l := k.loop
	l.Counts.Flushes.Add(1)
	before := k.Unread()
	if k.out != nil {
		k.out.frames = k.out.frames[:0]
	}
	if err := k.transmit(b); err != nil || k.State == Gone {
		return // gnet has closed the connection
	}
	// Compare OutBytesMax with the output that was unread before this write, because a single reply
	// may exceed that limit. Skip connections that were sent a goodbye, since a timeout will close
	// them anyway.
	switch waiting := k.Unread(); {
	case before > l.server.options.OutBytesMax && k.State < Leaving &&
		before > l.server.options.OutBytesMax+l.allowances[k]:
		l.Counts.SlowReaders.Add(1)
		k.close()
	case waiting > l.server.ChokeBytes() && !k.Is(Choked):
		k.Mark(Choked, true)
		if k.State == Open {
			k.deadline = l.tick + StallTicks*uint32(1+waiting>>20)
		}
		k.stall()
	}
}

// writePushes writes k's buffered output and pending pushes. If there is only one block of pushes
// and no other output, the block is written without copying.
func (k *Conn) writePushes() {
	l := k.loop
	b, most := l.gathered[:0], min(flushBytes, l.server.ChokeBytes())
	if k.out != nil {
		b = k.out.frames
	}
	for k.Links != 0 && k.mayPush(0) {
		frames, count := l.handler.TakePush(k)
		if len(frames) == 0 {
			continue // the client's protocol has no equivalent message
		}
		if len(frames) > int(count)*flushBytes { // large messages, not many small ones
			k.allow(len(frames))
		}
		if len(b) > 0 && len(b)+len(frames) > most {
			if k.write(b); k.State == Gone {
				return // the write closed the connection and released its buffer
			}
			if b = b[:0]; !k.mayPush(0) {
				break
			}
		}
		l.traffic.framesOut += uint64(count)
		l.Counts.Pushes.Add(1)
		if k.Links == 0 && len(b) == 0 {
			k.write(frames)
			return
		}
		b = append(b, frames...)
	}
	for k.Links != 0 {
		l.handler.TakePush(k) // discard the dropped push
	}
	if k.out != nil {
		k.out.frames = b
	} else {
		l.gathered = b[:0]
	}
	if len(b) > 0 || k.hasControl() {
		k.write(b)
	}
}

// release returns k's output buffer to the loop's pool.
func (k *Conn) release() {
	l, o := k.loop, k.out
	if k.out = nil; o == nil || cap(o.frames) > flushBytes || cap(o.control) > bufferBytes {
		return
	}
	if pooled := l.pooled(o); *pooled < pooledBytesMax {
		*pooled += cap(o.frames)
		o.frames, o.control = o.frames[:0], o.control[:0]
		l.buffers = append(l.buffers, o)
	}
}

// pooled returns the total capacity of the unused buffers in o's size class. With a single limit, a
// few large buffers would leave no room for the many small ones that a busy turn needs.
func (l *Loop) pooled(o *outgoing) *int {
	if cap(o.frames) > smallBufferBytes {
		return &l.pooledLarge
	}
	return &l.pooledSmall
}
