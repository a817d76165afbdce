package load

import (
	"errors"
	"fmt"
	"math/rand/v2"
	"net"
	"os"
	"sync"
	"time"

	"github.com/HdrHistogram/hdrhistogram-go"
)

const readBytes = 32 << 10

// conn is one connection of a Generator. The statistics in mu are shared; only the connection's own
// goroutine uses the other fields.
type conn struct {
	g       *Generator
	net     net.Conn
	dialect Dialect
	source  Source
	random  *rand.Rand
	sliding bool

	depth     uint64
	next, low uint64      // numbers of the next and the oldest unanswered request
	at        []time.Time // scheduled send time of request n, at index n%depth
	busy      []bool      // whether request n is unanswered, at index n%depth
	again     []int       // indexes of the operations that need a second request
	inFlight  int         // requests without a reply
	ended     bool        // there are no more operations to send

	gap time.Duration // mean time between requests; only for a fixed-rate load
	due time.Time     // when the next request is due; only for a fixed-rate load

	in, out []byte

	mu struct {
		sync.Mutex
		ops     int64
		pushes  int64
		latency *hdrhistogram.Histogram
	}
}

func (c *conn) loop() error {
	c.due = time.Now()
	for {
		if c.g.stop.Load() {
			c.ended = true
		}
		if c.inFlight == 0 || c.sliding || c.gap > 0 {
			c.fill()
		}
		if len(c.out) > 0 {
			if _, err := c.net.Write(c.out); err != nil {
				return fmt.Errorf("send requests: %w", err)
			}
			c.out = c.out[:0]
		}
		if c.inFlight == 0 && c.ended {
			return nil
		}
		if err := c.read(); err != nil {
			return err
		}
	}
}

// fill appends the requests that may be sent now to the output buffer.
func (c *conn) fill() {
	for _, slot := range c.again {
		c.out = c.dialect.(twoStep).Again(c.out, slot)
		c.inFlight++
	}
	c.again = c.again[:0]
	now := time.Now()
	for !c.ended && c.next < c.low+c.depth {
		at := now
		if c.gap > 0 {
			if c.due.After(now) {
				return
			}
			at = c.due
			c.due = c.due.Add(time.Duration(c.random.ExpFloat64() * float64(c.gap)))
		}
		op, ok := c.source()
		if !ok {
			c.ended = true
			return
		}
		op.Due = at
		slot := c.next % c.depth
		c.at[slot], c.busy[slot] = at, true
		c.out = c.dialect.Append(c.out, c.next, c.low, op)
		c.next++
		c.inFlight++
	}
}

// read waits for replies and handles them. At a fixed rate, it stops waiting when the next request
// is due.
func (c *conn) read() error {
	if c.gap > 0 {
		var until time.Time
		if !c.ended && c.next < c.low+c.depth {
			until = c.due
		}
		c.net.SetReadDeadline(until)
		if c.g.stop.Load() && !c.ended {
			// Stop interrupts reads by setting a deadline, which the call above may have
			// overwritten.
			return nil
		}
	}
	if len(c.in) == cap(c.in) {
		if cap(c.in) >= 2*ReplyBytesMax {
			return fmt.Errorf("reply exceeds %d bytes", ReplyBytesMax)
		}
		c.in = append(make([]byte, 0, 2*cap(c.in)), c.in...)
	}
	n, err := c.net.Read(c.in[len(c.in):cap(c.in)])
	c.in = c.in[:len(c.in)+n]
	if err != nil && !(c.gap > 0 && errors.Is(err, os.ErrDeadlineExceeded)) {
		return fmt.Errorf("wait for replies: %w", err)
	}
	return c.replies()
}

// wake interrupts a fixed-rate connection that is waiting to send its next request.
func (c *conn) wake() {
	if c.gap > 0 {
		c.net.SetReadDeadline(time.Unix(1, 0))
	}
}

func (c *conn) replies() error {
	now := time.Now()
	used := 0
	c.mu.Lock()
	defer c.mu.Unlock()
	for {
		r, err := c.dialect.Next(c.in[used:])
		if err != nil {
			return err
		}
		if r.Size == 0 {
			break
		}
		used += r.Size
		if r.Push {
			c.mu.pushes++
		}
		if r.Push || r.Skip {
			continue
		}
		c.inFlight--
		if r.More {
			c.again = append(c.again, r.Slot)
			continue
		}
		if !c.busy[r.Slot] {
			return errors.New("received an unsolicited reply")
		}
		c.busy[r.Slot] = false
		c.mu.ops++
		Record(c.mu.latency, now.Sub(c.at[r.Slot]))
	}
	for c.low < c.next && !c.busy[c.low%c.depth] {
		c.low++
	}
	c.in = c.in[:copy(c.in, c.in[used:])]
	return nil
}
