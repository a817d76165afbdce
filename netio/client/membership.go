package client

import (
	"cmp"
	"context"
	"maps"
	"time"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/party"
	"github.com/thronggrid/throng/grid/session"
)

// The server may reorder a client's requests. The joins and leaves of one stream are therefore sent
// one at a time, even if their callers have stopped waiting.

var (
	errJoinCancelled = fault.New(fault.Cancelled, "the join was cancelled")
	errLeft          = fault.New(fault.Cancelled, "the stream was left")
)

// lateJoinMax is how long a server may still work on a join from a connection that was lost.
const lateJoinMax = 30 * time.Second

// departure is a request to leave a stream.
type departure struct {
	done chan struct{} // closed when the other fields are set
	at   time.Time
	err  error
}

func isClosed(c <-chan struct{}) bool {
	select {
	case <-c:
		return true
	default:
		return false
	}
}

// beginJoin registers a stream, and waits until any earlier leave is answered.
func (c *Client) beginJoin(ctx context.Context, s *Stream) error {
	s.joining, s.waits = ctx.Done(), true
	if err := c.addStream(s); err != nil {
		return err
	}
	c.mu.Lock()
	d := c.mu.departures[s.key]
	s.restored = c.mu.restored[s.key] != nil
	c.mu.Unlock()
	if d != nil {
		select {
		case <-d.done:
		case <-ctx.Done():
		}
	}
	if ctx.Err() != nil {
		c.removeStream(s, fault.New(contextCode(ctx.Err()), "the context ended before the join"))
	}
	return s.failure()
}

// sendJoin sends a join request and waits for its reply. If that fails, the stream is abandoned.
func (s *Stream) sendJoin(ctx context.Context, k *call) error {
	c, asked := s.client, make(chan struct{})
	k.made, k.hook = time.Now(), func(error) {
		s.onJoinReply(k)
		close(asked)
	}
	c.mu.Lock()
	err := cmp.Or(s.err, c.mu.err)
	if err == nil {
		s.asked, s.waits = asked, false
		c.enqueue(k)
	}
	c.mu.Unlock()
	if c.wake(); err == nil {
		select {
		case <-asked:
			err = k.err
		case <-ctx.Done():
			err = fault.New(contextCode(ctx.Err()), "no answer before the call's context ended")
			c.mu.Lock()
			if !k.finished && !k.inFlight { // so the leave has nothing to wait for
				c.dropCall(k)
				close(asked)
			}
			c.mu.Unlock()
		}
	}
	if err != nil {
		c.abandonStream(s, err)
	}
	return err
}

// markJoined records that the server has confirmed the join. The caller holds mu.
func (s *Stream) markJoined() {
	c := s.client
	if kept := c.mu.restored[s.key]; kept != nil {
		s.queue, s.dropped = append(kept.queue, s.queue...), s.dropped+kept.dropped
		delete(c.mu.restored, s.key)
	}
	if s.on {
		s.resendCalls()
	}
	s.on, s.in = true, c.mu.session
	s.askShared()
	s.reportShared()
	s.resolve()
}

// abandonStream unregisters a stream and asynchronously leaves it, in case the join succeeded.
func (c *Client) abandonStream(s *Stream, err error) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.abandonLocked(s, err)
}

func (c *Client) abandonLocked(s *Stream, err error) *departure {
	// Do not undo a later join, or give up the place that the session had before a restart.
	if c.removeStreamLocked(s, err); c.mu.streams[s.key] != nil ||
		s.restored && err != errLeft {
		return nil
	}
	return c.leaveLater(s.key, s.asked)
}

// Leave removes the session from the stream. Next returns any queued events and then an error. If
// ctx ends first, the client leaves in the background.
func (s *Stream) Leave(ctx context.Context) error {
	c := s.client
	c.mu.Lock()
	if s.unlogged {
		c.removeStreamLocked(s, errLeft)
		c.mu.Unlock()
		return s.unfollow(ctx)
	}
	d := c.abandonLocked(s, errLeft)
	if c.mu.Unlock(); d == nil {
		return nil
	}
	select {
	case <-d.done:
		return d.err
	case <-ctx.Done():
		err := fault.New(contextCode(ctx.Err()), "no answer before the call's context ended")
		err.Unknown = true
		return err
	}
}

// leaveLater leaves a stream once the channel is closed, which may be nil. The caller holds mu.
func (c *Client) leaveLater(key string, asked chan struct{}) *departure {
	d, before := &departure{done: make(chan struct{})}, c.mu.departures[key]
	c.mu.departures[key] = d
	go func() {
		if before != nil {
			<-before.done
		}
		if asked != nil {
			<-asked
		}
		if ctx := context.Background(); grid.StreamKind(key[0]) == grid.StreamParty {
			d.err = exec(ctx, c, &party.Leave, &party.Request{Party: grid.ID([]byte(key[1:]))})
		} else {
			d.err = exec(ctx, c, &session.Untrack, &session.UntrackRequest{Key: key})
		}
		c.mu.Lock()
		defer c.mu.Unlock()
		d.at = time.Now()
		close(d.done)
		maps.DeleteFunc(c.mu.departures, func(_ string, d *departure) bool {
			return isClosed(d.done) && !c.inDoubt(d)
		})
	}()
	return d
}

// inDoubt reports whether the session may be on a stream despite a leave, because that has timed
// out or a join from an earlier connection may follow it. The caller holds mu.
func (c *Client) inDoubt(d *departure) bool {
	late := time.Since(c.mu.resumedAt) < lateJoinMax
	return late && !isClosed(d.done) ||
		isClosed(d.done) && (late && time.Since(d.at) < lateJoinMax || Retryable(d.err))
}

// leaveIfStray handles the news that the session is on a stream. The caller holds mu.
func (c *Client) leaveIfStray(key string) {
	if d := c.mu.departures[key]; d != nil && c.mu.streams[key] == nil && c.inDoubt(d) {
		c.leaveLater(key, nil)
	}
}
