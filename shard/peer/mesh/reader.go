package mesh

import (
	"encoding/binary"
	"errors"
	"fmt"

	"github.com/thronggrid/throng/grid/core/clock"
	"github.com/thronggrid/throng/grid/core/invariant"
	"github.com/thronggrid/throng/shard/peer"
)

const (
	readBytes    = 64 << 10
	readKeepMax  = 1 << 20 // a larger read buffer is released once its frame is handled
	readGrowFrom = 2       // factor by which a full read buffer grows
)

// A protocolError describes a protocol violation by a peer.
type protocolError struct{ error }

func (e protocolError) Error() string { return "protocol violation: " + e.error.Error() }
func (e protocolError) Unwrap() error { return e.error }

// read dispatches incoming frames in order, and returns the error that ends the connection. It runs
// on the link's goroutine.
func (c *conn) read() error {
	buf, have := make([]byte, readBytes), 0
	for {
		n, err := c.handshake.stream.Read(buf[have:])
		if n > 0 {
			c.lastRead.Store(c.link.mesh.o.Clock.Micros())
			c.link.counts.bytesIn.Add(uint64(n))
			have += n
			used, need, wrong := c.consume(buf[:have])
			if wrong != nil {
				return protocolError{wrong}
			}
			if used > 0 { // a large frame arrives in many small records, and stays where it is
				have = copy(buf, buf[used:have])
			}
			buf = fit(buf, have, need)
		}
		if err != nil {
			return err
		}
	}
}

// fit resizes the read buffer, keeping the have bytes that were already received. The need argument
// is the size of the next frame. For a large frame, the buffer grows in steps as the data arrives.
func fit(buf []byte, have, need int) []byte {
	size := len(buf)
	switch {
	case have == size:
		size = min(max(need, readBytes), readGrowFrom*size)
	case size > readKeepMax && max(have, need) <= readBytes:
		size = readBytes
	default:
		return buf
	}
	next := make([]byte, size)
	copy(next, buf[:have])
	return next
}

// consume handles all complete frames at the start of b. It returns the number of bytes consumed
// and the size of the next, incomplete frame, or 0 if that size is unknown.
func (c *conn) consume(b []byte) (used, need int, err error) {
	for len(b)-used >= headBytes {
		h, err := decodeHead(b[used:])
		if err != nil {
			return used, 0, err
		}
		size := headBytes + int(h.length)
		if len(b)-used < size {
			return used, size, nil
		}
		body := b[used+headBytes : used+size : used+size]
		if err := c.handle(h, body); err != nil {
			return used, 0, err
		}
		invariant.Poison(body)
		used += size
	}
	return used, 0, nil
}

// handle dispatches one incoming frame: a ping, pong, proof, message, call or reply.
func (c *conn) handle(h head, body []byte) error {
	switch h.frameType {
	case framePing:
		pong := binary.BigEndian.AppendUint64(append(make([]byte, 0, pongBytes), body...),
			uint64(clock.System(c.link.mesh.o.Clock)))
		c.control(head{frameType: framePong}, pong)
		return nil
	case framePong:
		return c.measure(body)
	case frameSecrets:
		c.keepProofs(body)
		return nil
	}
	if (h.channel == peer.Snapshot) != (c.link.purpose == forBulk) {
		return fmt.Errorf("channel %d on the wrong connection", h.channel)
	}
	c.link.counts.in()
	switch h.frameType {
	case frameMessage, frameCall:
		return c.serve(h, body)
	default:
		return c.answered(h, body)
	}
}

// serve hands a message to the handler of its channel.
func (c *conn) serve(h head, body []byte) error {
	handler := c.link.mesh.handlers[h.channel]
	if h.frameType == frameMessage {
		if handler != nil {
			handler(c.origin(), body, nil)
		}
		return nil
	}
	c.mu.Lock()
	_, twice := c.mu.open[h.call]
	c.mu.open[h.call] = struct{}{}
	open := len(c.mu.open)
	c.mu.Unlock()
	if twice || open > callsMax {
		return fmt.Errorf("call %d is a duplicate or exceeds the limit (%d pending)", h.call, open)
	}
	if handler == nil {
		c.answer(head{frameType: frameUnserved, channel: h.channel, call: h.call}, nil)
		return nil
	}
	reply := head{frameType: frameAnswer, channel: h.channel, call: h.call}
	handler(c.origin(), body, func(body []byte) { c.answer(reply, body) })
	return nil
}

// answered passes an incoming reply to the callback of the matching call.
func (c *conn) answered(h head, body []byte) error {
	c.mu.Lock()
	done := c.mu.calls[h.call]
	delete(c.mu.calls, h.call)
	c.mu.Unlock()
	switch {
	case done == nil:
		return errors.New("an answer to a call that was not made")
	case h.frameType == frameUnserved:
		done(nil, peer.ErrUnreachable)
	case h.frameType == frameTooLong:
		done(nil, peer.ErrLost)
	default:
		done(body, nil)
	}
	return nil
}

// measure updates the peer's clock offset and round-trip time from a pong.
func (c *conn) measure(body []byte) error {
	sent, theirs := binary.BigEndian.Uint64(body), binary.BigEndian.Uint64(body[8:])
	now := c.link.mesh.o.Clock.Micros()
	if sent > uint64(now) || theirs > clockMax {
		return errors.New("a pong has a timestamp in the future")
	}
	var g handshake
	g.measure(int64(sent), now, int64(theirs))
	c.link.node.measured(g.offset-clock.Step(c.link.mesh.o.Clock), g.roundTrip)
	return nil
}
