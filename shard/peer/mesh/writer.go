package mesh

import (
	"net"
	"runtime"
)

// write is the writer goroutine. It sends queued frames in batches until the connection ends.
func (c *conn) write() {
	var box outbox
	var bufs net.Buffers
	if err := c.put(net.Buffers{c.first}); err != nil {
		c.shut(err)
		return
	}
	for c.take(&box) {
		bufs = box.pieces(bufs[:0])
		if err := c.flush(bufs); err != nil {
			c.shut(err)
			return
		}
		clear(bufs)
		c.mu.Lock()
		c.mu.waiting -= box.bytes
		c.mu.Unlock()
		c.link.counts.bytesOut.Add(uint64(box.bytes))
		box.reset()
	}
}

// take waits until frames are queued for sending, and then moves them into box, which must be
// empty. It returns false once the connection has ended.
func (c *conn) take(box *outbox) bool {
	for {
		c.mu.Lock()
		if c.mu.end != nil {
			c.mu.Unlock()
			return false
		}
		if c.mu.out.bytes > 0 {
			c.mu.out, *box = *box, c.mu.out
			c.mu.Unlock()
			return true
		}
		c.mu.Unlock()
		<-c.wake
		// Yield so that other senders, such as Raft groups replying to the same heartbeat, can add
		// their frames. Otherwise each frame would get its own write.
		runtime.Gosched()
	}
}

// flush writes bufs in chunks of about writeBytesMax, so that the keepalive timer does not mistake
// a long write for a stuck one.
func (c *conn) flush(bufs net.Buffers) error {
	for len(bufs) > 0 {
		n, bytes := 1, len(bufs[0])
		for n < len(bufs) && bytes+len(bufs[n]) <= writeBytesMax {
			bytes += len(bufs[n])
			n++
		}
		if err := c.put(bufs[:n]); err != nil {
			return err
		}
		bufs = bufs[n:]
	}
	return nil
}

// put writes the buffers, and records the start time so that the keepalive can detect a stuck
// write.
func (c *conn) put(bufs net.Buffers) error {
	c.writing.Store(c.link.mesh.o.Clock.Micros())
	err := c.handshake.stream.writeAll(bufs)
	c.writing.Store(0)
	return err
}
