package client

import (
	"context"
	"time"

	"github.com/thronggrid/throng/grid/fault"
)

// An error with a retry delay of at least persistentRetryMin counts as persistent, like a full
// disk. Rate limit errors have shorter delays and clear by themselves.
const persistentRetryMin = time.Second

// expiries is the number of timeout checks per Options.Patience period.
const expiries = 10

// patience returns how long k may wait for a node to accept it.
func (c *Client) patience(k *call) time.Duration {
	if k.hook != nil { // an internal call, such as a rejoin, has no caller to retry it
		return RetryFor
	}
	return c.options.Patience
}

// timeLeft returns how much longer a rejected call may be retried. The caller holds mu.
func (c *Client) timeLeft(w *window, k *call, e *fault.Error, now time.Time) time.Duration {
	lasts := e.Code == fault.Unavailable ||
		e.Code == fault.ResourceExhausted && e.Retry >= persistentRetryMin
	if !lasts || k.hook != nil {
		return RetryFor - now.Sub(k.first)
	}
	if w.refused.IsZero() {
		w.refused = k.first
	}
	// Measure the timeout from when the server began rejecting calls, not from when this call was
	// sent. Otherwise queued calls would wait for several Patience periods.
	since := w.refused
	if since.Before(k.made) {
		since = k.made
	}
	if k.first.Before(since) {
		since = k.first
	}
	return c.options.Patience - now.Sub(since)
}

// expireInBackground times out calls until stop is called. It needs its own goroutine because a
// single connection attempt can outlast the calls' deadlines.
func (c *Client) expireInBackground() (stop func()) {
	life, cancel := context.WithCancel(c.life)
	ended := make(chan struct{})
	go func() {
		defer close(ended)
		for c.expire(); sleep(life, c.options.Patience/expiries, nil) == nil; c.expire() {
		}
	}()
	return func() { cancel(); <-ended }
}

// expire fails calls that have waited too long for a node, or that are so old that the server may
// have forgotten their request ids.
func (c *Client) expire() {
	c.mu.Lock()
	defer c.mu.Unlock()
	now := time.Now()
	over := func(k *call) *fault.Error {
		since, patience := k.made, c.patience(k)
		if since.Before(c.mu.lost) {
			since = c.mu.lost
		}
		switch {
		case !k.first.IsZero() && now.Sub(k.first) > RetryFor:
			return k.giveUp(fault.DeadlineExceeded, "no answer in "+RetryFor.String())
		case now.Sub(since) >= patience:
			return retryable(k.giveUp(fault.Unavailable,
				"no node was found in "+patience.String()+" that accepts connections"))
		}
		return nil
	}
	c.mu.writes.expire(over)
	c.mu.reads.expire(over)
}
