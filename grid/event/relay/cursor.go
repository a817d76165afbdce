package relay

import (
	"errors"
	"time"

	"github.com/thronggrid/throng/grid/event"
)

// The pause after a failure doubles from pauseFirst to pauseLongest. The receiver may request a
// pause of up to retryAfterMax.
const (
	pauseFirst    = 100 * time.Millisecond
	pauseLongest  = 10 * time.Second
	retryAfterMax = 5 * time.Minute
)

// cursor is a place in a queue, with the state of the retries there.
type cursor struct {
	after    event.Key     // the last event that was passed over
	size     int           // the most events in a batch; below PageMax after a rejection
	failures int           // since the last success
	halved   bool          // the last attempt has halved the size
	pause    time.Duration // the current backoff
	wait     time.Duration // the time until the next attempt
}

// batch returns the events of a page that fit into one request, and their lines.
func (c *cursor) batch(page []event.Kept, bytesMax int) (_ []event.Kept, lines []byte) {
	for i, e := range page {
		full := i == c.size || len(lines)+len(e.Line) > bytesMax
		if i > 0 && full {
			return page[:i], lines
		}
		lines = append(lines, e.Line...)
	}
	return page, lines
}

func (c *cursor) succeeded() {
	c.size = min(2*c.size, PageMax)
	c.failures = 0
	c.pause = 0
}

// refused halves a batch, or passes over its only event, if its content may have caused err.
func (c *cursor) refused(batch []event.Kept, err error) {
	c.failures++
	var rejection interface{ SplitAfter() int }
	if !errors.As(err, &rejection) || rejection.SplitAfter() == 0 {
		return
	}
	searching := c.size < PageMax
	switch {
	case !searching && c.failures < rejection.SplitAfter():
	case len(batch) > 1:
		c.size = len(batch) / 2
		c.halved = true
	default:
		c.size = 1
		c.after = batch[0].Key
	}
}

// backOff sets the time of the next attempt after a failure.
func (c *cursor) backOff(err error) {
	if c.halved { // this happens only a few times in a row, and good events are waiting
		c.halved = false
		c.wait = pauseFirst
		return
	}
	c.pause = min(max(2*c.pause, pauseFirst), pauseLongest)
	c.wait = c.pause
	var asked interface{ RetryAfter() time.Duration }
	if errors.As(err, &asked) {
		c.wait = max(c.wait, min(asked.RetryAfter(), retryAfterMax))
	}
}
