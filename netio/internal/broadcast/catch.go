package broadcast

import (
	"bytes"
	"slices"
	"sync"

	"github.com/thronggrid/throng/grid"
)

// The limits of a Catch.
const (
	// CaughtMax is how many messages a session's streams may have while it moves.
	CaughtMax = 1 << 14
	// CaughtBytesMax is how many bytes of them may wait for the session on its new node.
	CaughtBytesMax = 256 << 10
)

// A Catch collects the numbered messages (grid.Numbered) of a moving session's streams, in the
// order in which they enter the lanes. It is safe for concurrent use.
type Catch struct {
	fan  *FanOut
	keys [][]byte
	// listener is set on the new node, which keeps its messages. The old node keeps only numbers.
	listener *grid.Listener

	mu       sync.Mutex // lock it after a lane's
	messages []caught
	bytes    int
	hasGaps  bool // it has overflowed or been abandoned
}

type caught struct {
	number uint64
	kind   grid.Kind
	body   []byte
}

// Catch starts to collect messages. With a nil listener, it collects only their numbers. End it
// with Loop.HandOver, Loop.TakeOver or Abandon.
func (f *FanOut) Catch(keys [][]byte, listener *grid.Listener) *Catch {
	c := &Catch{fan: f, keys: keys, listener: listener}
	for _, key := range keys {
		ln := f.laneOfKey(key)
		ln.mu.Lock()
		ln.mu.catches[string(key)] = append(ln.mu.catches[string(key)], c)
		ln.mu.Unlock()
	}
	return c
}

// catch passes a message to its stream's catches, if it has a number. The caller holds mu.
func (ln *lane) catch(key []byte, to grid.Audience, kind grid.Kind, body []byte) {
	if to.Number() == 0 {
		return
	}
	for _, c := range ln.mu.catches[string(key)] {
		c.add(to, kind, body)
	}
}

func (c *Catch) add(to grid.Audience, kind grid.Kind, body []byte) {
	if c.listener == nil {
		body = nil
	} else if !to.Has(c.listener) {
		return
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	c.bytes += len(body)
	if c.hasGaps || len(c.messages) == CaughtMax || c.bytes > CaughtBytesMax {
		c.hasGaps = true
		c.messages = nil
		return
	}
	c.messages = append(c.messages, caught{to.Number(), kind, bytes.Clone(body)})
}

// removeCatch stops a catch on one stream. The caller holds mu.
func (ln *lane) removeCatch(key []byte, c *Catch) {
	left := slices.DeleteFunc(ln.mu.catches[string(key)], func(x *Catch) bool { return x == c })
	if len(left) == 0 {
		delete(ln.mu.catches, string(key))
	} else {
		ln.mu.catches[string(key)] = left
	}
}

// HasGaps reports whether the catch has overflowed or ended.
func (c *Catch) HasGaps() bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.hasGaps
}

// Abandon ends the catch, unless it has ended.
func (c *Catch) Abandon() { c.end() }

// end stops the catch and returns its messages. They are complete only in the first call.
func (c *Catch) end() (all []caught, complete bool) {
	for _, key := range c.keys {
		ln := c.fan.laneOfKey(key)
		ln.mu.Lock()
		ln.removeCatch(key, c)
		ln.mu.Unlock()
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	all = c.messages
	complete = !c.hasGaps
	c.messages = nil
	c.hasGaps = true
	return all, complete
}
