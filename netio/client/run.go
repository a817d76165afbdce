package client

import (
	"cmp"
	"context"
	"errors"
	"math/rand/v2"
	"runtime"
	"time"

	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/maintenance"
	"github.com/thronggrid/throng/grid/pack"
	"github.com/thronggrid/throng/netio/wire"
)

// sendBytes is the target size of one socket write.
const sendBytes = 32 << 10

// run serves connections and reconnects until the client is closed or permanently rejected. If up
// is false, the initial connection l has already closed.
func (c *Client) run(l *link, up bool, ended chan struct{}) {
	defer close(ended)
	for {
		for up {
			next := c.serve(l)
			up = next != nil
			l = cmp.Or(next, l)
		}
		next, err := c.redial(l)
		if err != nil {
			c.end(err, l)
			return
		}
		c.welcomed(next)
		l, up = next, true
	}
}

// serve reads from and writes to a connection until it closes. If the session has moved, it
// returns the next one.
func (c *Client) serve(l *link) (next *link) {
	epoch := c.attach(l)
	stop := context.AfterFunc(c.life, func() { l.conn.Close() })
	defer stop()
	written := make(chan struct{})
	go func() {
		defer close(written)
		c.writeTo(l, epoch)
	}()
	why := c.readFrom(l)
	l.conn.Close()
	next = c.finishMove(l)
	if next == nil {
		c.detach(l, why)
	}
	<-written
	return next
}

// attach prepares the client to send on a new connection. It returns an epoch number, with which
// the writer goroutine detects that the connection has ended.
func (c *Client) attach(l *link) uint64 {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.mu.epoch++
	c.mu.link = l
	c.mu.leaving, c.mu.lost = false, time.Time{}
	c.mu.again = c.mu.again[:0]
	c.mu.writes.reset(uint64(l.welcome.RequestsMax))
	c.mu.reads.reset(uint64(l.welcome.RequestsMax))
	// A ping confirms to the server that the new tokens have arrived.
	c.mu.ping = l.welcome.Resumed || l.welcome.Tokens != nil || c.mu.matches+c.mu.parties > 0
	c.mu.stale = false
	if l.moved {
		c.followAgain()
		c.wake()
		return c.mu.epoch
	}
	if l.welcome.Resumed {
		c.mu.resumedAt = time.Now()
		c.pushesLost()
	}
	c.planTokens(time.Now())
	c.rejoin(&l.welcome, c.checkRollback(&l.welcome))
	c.wake()
	c.reconnected(l.welcome.Resumed)
	return c.mu.epoch
}

// welcomed records the result of a successful handshake. Call it before using the connection.
func (c *Client) welcomed(l *link) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.mu.stats.Connects++
	if l.welcome.Resumed {
		c.mu.stats.Resumed++
	}
	c.mu.frameMax = int(l.welcome.FrameBytesMax)
	c.mu.session, c.mu.trace = l.welcome.Session, l.welcome.Trace
	c.mu.resume = l.welcome.Resume
}

// detach records that the connection has closed and stops its writer goroutine.
func (c *Client) detach(l *link, why error) {
	c.mu.Lock()
	if !errors.As(why, new(refusal)) { // Client.end reports permanent errors
		c.disconnected(why)
	}
	c.mu.epoch++
	c.mu.leaving, c.mu.lost = true, time.Now()
	c.mu.writes.reset(slots)
	c.mu.reads.reset(slots)
	c.mu.reads.expire(l.noRetryError)
	c.mu.Unlock()
	c.wake()
}

// writeTo is the writer goroutine. It sends queued calls until the connection closes.
func (c *Client) writeTo(l *link, epoch uint64) {
	var buf []byte
	for range c.wakeup {
		runtime.Gosched() // let concurrent callers share this packet
		for {
			var over bool
			buf, over = c.gather(buf[:0], epoch)
			if over {
				c.wake() // pass the wakeup on to the next connection's writer
				return
			}
			if len(buf) == 0 {
				break
			}
			if _, err := l.conn.Write(buf); err != nil {
				l.conn.Close() // makes the reader goroutine reconnect
				break
			}
		}
	}
}

// gather appends the next frames to send to buf. It returns true if the connection identified by
// epoch has ended.
func (c *Client) gather(buf []byte, epoch uint64) ([]byte, bool) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.mu.epoch != epoch {
		return buf, true
	}
	if c.mu.leaving {
		return buf, false
	}
	now := time.Now()
	if c.mu.ping {
		c.mu.ping = false
		buf = c.appendPing(buf)
	}
	if m := c.mu.move; m != nil && m.holds {
		return m.appendPing(buf), false
	}
	for _, k := range c.mu.again {
		if !k.abandoned && !k.inFlight && !k.finished {
			buf = c.send(buf, k, now)
		}
	}
	c.mu.again = c.mu.again[:0]
	for _, w := range []*window{&c.mu.reads, &c.mu.writes} {
		if w == &c.mu.writes && c.mu.rejoining > 0 {
			break
		}
		for len(buf) < sendBytes {
			k := w.take()
			if k == nil {
				break
			}
			if buf = c.send(buf, k, now); k.silent {
				w.remove(k)
			}
		}
	}
	return buf, false
}

func (c *Client) send(buf []byte, k *call, now time.Time) []byte {
	if k.first.IsZero() {
		k.first = now
	}
	k.inFlight = true
	return k.appendFrame(buf, c.mu.writes.low)
}

// readFrom dispatches incoming frames and returns the error that ends the connection. If nothing
// arrives for silenceMax, it sends a ping. If nothing arrives for as long again, it gives up.
func (c *Client) readFrom(l *link) error {
	silent, last, timeout := false, time.Now(), c.options.PingEvery
	for {
		now := time.Now()
		c.mu.Lock()
		c.notePause(now.Sub(last), timeout)
		last, timeout = now, c.silenceMax()
		err := l.frames(func(f wire.Frame) {
			if f.Kind == wire.KindGoodbye {
				c.noteGoodbye(l, f)
				return
			}
			c.answer(f, now)
		})
		c.checkDrained()
		c.requestTokens(now)
		tokens := c.mu.login.received != nil
		more := c.mu.reads.waiting() || c.mu.rejoining == 0 && c.mu.writes.waiting()
		c.mu.Unlock()
		if more {
			c.wake()
		}
		if tokens {
			c.takeTokens()
		}
		if err != nil {
			return err
		}
		if l.hasMoved() {
			return goodbyeError(l.goodbye)
		}
		l.conn.SetReadDeadline(now.Add(timeout))
		switch err := l.fill(); {
		case err == nil:
			silent = false
		case timedOut(err) && !silent:
			silent = true
			c.mu.Lock()
			c.mu.ping = true
			c.mu.Unlock()
			c.wake()
		case l.goodbye != nil:
			return goodbyeError(l.goodbye)
		default:
			return retryable(fault.New(fault.Unavailable, "the connection was lost: %v", err))
		}
	}
}

// noteGoodbye records the server's goodbye. The client stops sending on this connection but still
// receives pending replies. The caller holds mu.
func (c *Client) noteGoodbye(l *link, f wire.Frame) {
	in := pack.NewCursor(f.Body)
	var g wire.Goodbye
	if g.Decode(&in) == nil {
		l.goodbye = &g
	}
	c.mu.leaving = true
}

// redial reconnects with backoff. It stops on success, on a permanent rejection, or when the client
// is closed. The previous node is tried last. If that node asked for a reconnect delay, redial
// honours the delay only when there is no other node to try.
func (c *Client) redial(last *link) (*link, error) {
	pause := c.options.BackoffMin / 2
	resume := &last.welcome.Resume
	if g := last.goodbye; g != nil {
		if c.nodes.replacedByLateHello(g.Reason) {
			resume = c.nodes.lateToken
		} else if !g.Reason.Reconnect() {
			return nil, goodbyeError(g)
		}
		if c.nodes.single() || g.Reason == wire.Maintenance {
			pause = max(pause, g.After)
		}
	}
	c.nodes.putLast(last.addr)
	defer c.expireInBackground()()
	for {
		// Once Close has begun, make one last attempt without waiting.
		if sleep(c.life, pause/2+rand.N(pause+1), c.closing) != nil {
			return nil, errClosed
		}
		l, err := c.enter(c.life, resume)
		if err == nil {
			return l, nil
		}
		if errors.As(err, new(refusal)) {
			return nil, err
		}
		if c.isClosing() { // this was the last attempt
			return nil, errClosed
		}
		pause = min(max(2*pause, c.options.BackoffMin), c.options.BackoffMax)
		if errors.Is(err, maintenance.ErrClosed) {
			pause = max(pause, fault.Of(err).Retry)
		}
	}
}

// end fails all pending and future calls. If the server rejected the client, end keeps the last
// connection's state so that SetCredential can resume the session.
func (c *Client) end(err error, last *link) {
	c.mu.Lock()
	defer c.mu.Unlock()
	final := last.goodbye != nil && !last.goodbye.Reason.Reconnect()
	switch {
	case c.mu.err != nil: // the application closed the client
		err = c.mu.err
	case !final && errors.As(err, new(refusal)):
		c.mu.refused = last
	}
	c.fail(fault.Of(err))
}

// fail fails all pending and future calls and wakes callers blocked in Next. The caller holds mu.
func (c *Client) fail(f *fault.Error) {
	if c.mu.err == nil {
		c.disconnected(f)
		c.mu.err = f
	}
	fail := func(k *call) { k.finish(nil, k.giveUp(f.Code, f.Message)) }
	c.mu.writes.drain(fail)
	c.mu.reads.drain(fail)
	for _, s := range c.mu.streams {
		s.calls.end(f)
		s.signal()
	}
}

// sleep waits until d elapses, the channel is closed or ctx ends. It returns ctx.Err().
func sleep(ctx context.Context, d time.Duration, enough <-chan struct{}) error {
	select {
	case <-time.After(d):
	case <-enough:
	case <-ctx.Done():
	}
	return ctx.Err()
}
