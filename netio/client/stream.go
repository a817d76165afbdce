package client

import (
	"context"
	"slices"
	"time"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/pack"
	"github.com/thronggrid/throng/grid/presence"
	"github.com/thronggrid/throng/grid/session"
	"github.com/thronggrid/throng/netio/wire"
)

// Stream is a stream on which the session is present, until Leave. When the
// session is lost and another one is opened, the client enters its streams again
// by itself. Its methods may be called from any goroutine, but Next from one at a
// time.
type Stream struct {
	client  *Client
	key     string
	more    chan struct{} // holds a token when there may be something for Next
	entered chan struct{} // closed when the session is on it, or was refused
	hidden  bool          // from all others
	party   bool          // of a party, which a session does not enter by itself
	enter   func() *call  // returns the request that enters it; nil: that of other streams

	// Guarded by Client.mu.
	status  string
	on      bool // has entered once
	pending bool // Client.mu.rejoining counts it
	err     error
	queue   []Event
	dropped int
	follow  *follow // of a room; else nil
	turn    uint64  // of a turn-based match: the last that was queued
}

// QueueMax is how many events of one stream wait for Next. What comes then is
// dropped, but for a room's messages: these are fetched later.
const QueueMax = 256

const (
	// enterEvery is how often a stream is tracked again until a push has come that
	// the session is on it, which may be lost.
	enterEvery = time.Second
	// rejoinMax is how long writes wait for streams to be entered again.
	rejoinMax = 5 * time.Second
)

// TrackStatus makes the session present on its user's own status stream.
func (c *Client) TrackStatus(ctx context.Context, status string) (*Stream, error) {
	return c.track(ctx, &Stream{key: string(grid.StatusKey(nil, c.user)), status: status})
}

// Follow has the status of another user pushed to the client: Presences says who is online how, and
// Next what becomes of that. Nobody sees who follows whom.
func (c *Client) Follow(ctx context.Context, user grid.ID) (*Stream, error) {
	if user == c.user {
		return nil, fault.New(fault.InvalidArgument,
			"this is the client's own user: TrackStatus has its status pushed, too")
	}
	return c.track(ctx, &Stream{key: string(grid.StatusKey(nil, user)), hidden: true})
}

// Track makes the session present on a custom stream, and returns once it is.
func (c *Client) Track(ctx context.Context, name, status string) (*Stream, error) {
	key := string(grid.AppendKey(nil, grid.StreamCustom, name))
	return c.track(ctx, &Stream{key: key, status: status})
}

// track enters a stream.
func (c *Client) track(ctx context.Context, s *Stream) (*Stream, error) {
	s.client, s.more, s.entered = c, make(chan struct{}, 1), make(chan struct{})
	if err := c.addStream(s); err != nil {
		return nil, err
	}
	for {
		if err := s.ask(ctx); err != nil {
			c.abandonStream(s, err)
			return nil, err
		}
		timer := time.NewTimer(enterEvery)
		select {
		case <-s.entered:
			timer.Stop()
			return s, s.failure()
		case <-timer.C:
		case <-ctx.Done():
			timer.Stop()
			err := fault.New(contextCode(ctx.Err()),
				"the stream was not entered before the call's context ended")
			c.abandonStream(s, err)
			return nil, err
		}
	}
}

// addStream registers a stream of the client's.
func (c *Client) addStream(s *Stream) error {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.mu.streams[s.key] != nil {
		return fault.New(fault.AlreadyExists,
			"this client is on that stream already: use the Stream that it has, or leave it first")
	}
	c.mu.streams[s.key] = s
	return nil
}

// removeStream removes a stream, which then gives no events but those that wait.
func (c *Client) removeStream(s *Stream, err error) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.removeStreamLocked(s, err)
}

// abandonStream removes a stream that the session may be on, and leaves it, without
// waiting for that.
func (c *Client) abandonStream(s *Stream, err error) {
	c.mu.Lock()
	c.removeStreamLocked(s, err)
	if c.mu.err == nil {
		c.untrackLater(s.key)
	}
	c.mu.Unlock()
	c.wake()
}

// removeStreamLocked is removeStream, under mu.
func (c *Client) removeStreamLocked(s *Stream, err error) {
	if c.mu.streams[s.key] == s {
		delete(c.mu.streams, s.key)
	}
	if s.err == nil {
		s.err = err
	}
	s.resolve()
}

// resolve notes, under mu, that it is decided whether the session is on the stream.
func (s *Stream) resolve() {
	select {
	case <-s.entered:
	default:
		close(s.entered)
	}
	if s.pending {
		s.pending = false
		s.client.mu.rejoining--
		s.client.wake()
	}
	s.signal()
}

func (s *Stream) failure() error {
	s.client.mu.Lock()
	defer s.client.mu.Unlock()
	return s.err
}

// ask sends a track request and waits for its answer.
func (s *Stream) ask(ctx context.Context) error {
	s.client.mu.Lock()
	status := s.status
	s.client.mu.Unlock()
	_, err := finish(ctx, s.client, s.request(status), session.Track.Decode)
	return err
}

func (s *Stream) request(status string) *call {
	if s.enter != nil {
		return s.enter()
	}
	op := &session.Track.Op
	if grid.StreamKind(s.key[0]).Closed() {
		op = &session.Enter.Op
	}
	return s.client.request(op,
		&session.TrackRequest{Key: s.key, Status: status, Hidden: s.hidden})
}

// rejoin enters all streams again with a new session, under mu; if it was resumed,
// those that it had not entered yet, or is not on any more. A server that was set back has
// neither the streams nor the statuses of later. Writes wait meanwhile: they may need the
// session to be there.
func (c *Client) rejoin(w *wire.Welcome, setBack bool) {
	c.mu.rejoining = 0
	for _, s := range c.mu.streams {
		there := w.Resumed && !setBack && slices.Contains(w.Streams, s.key)
		if s.party {
			// Before the first connection there was no session that it could be lost with.
			if c.mu.epoch > 1 && (!w.Resumed || setBack || s.on && !there) {
				c.removeStreamLocked(s, errPartyLost)
			}
			continue
		}
		if !s.on || there && !s.pending {
			continue // whoever waits in track asks again
		}
		s.pending = true
		c.mu.rejoining++
		k := s.request(s.status)
		k.hook = func(err error) {
			if err != nil {
				c.removeStreamLocked(s, err)
			}
		}
		c.enqueue(k)
		s.pushesLost()
	}
	if c.mu.rejoining == 0 {
		return
	}
	epoch := c.mu.epoch
	time.AfterFunc(rejoinMax, func() {
		c.mu.Lock()
		if c.mu.epoch == epoch {
			for _, s := range c.mu.streams {
				s.pending = false
			}
			c.mu.rejoining = 0
		}
		c.mu.Unlock()
		c.wake()
	})
}

// pushesLost notes, under mu, that pushes of all streams may have been lost.
func (c *Client) pushesLost() {
	for _, s := range c.mu.streams {
		s.pushesLost()
	}
}

// pushesLost notes, under mu, that pushes of this stream may have been lost.
func (s *Stream) pushesLost() {
	s.askView()
	if s.follow != nil {
		s.follow.pushesLost()
		s.signal()
	}
}

// signal wakes Next, for there may be something for it.
func (s *Stream) signal() {
	select {
	case s.more <- struct{}{}:
	default:
	}
}

// SetStatus changes the status of the session on this stream.
func (s *Stream) SetStatus(ctx context.Context, status string) error {
	if s.hidden {
		return fault.New(fault.FailedPrecondition,
			"who follows a user has no status there: use TrackStatus for one's own")
	}
	if err := s.failure(); err != nil { // it would be entered, and nobody would hear of it
		return err
	}
	s.client.mu.Lock()
	s.status = status
	s.client.mu.Unlock()
	return s.ask(ctx)
}

// Leave ends the session's presence on the stream. Events that have come can still be
// taken; then Next returns an error.
func (s *Stream) Leave(ctx context.Context) error {
	s.client.removeStream(s, fault.New(fault.Cancelled, "the stream was left"))
	_, err := finish(ctx, s.client, s.client.untrack(s.key), session.Track.Decode)
	return err
}

func (c *Client) untrack(key string) *call {
	return c.request(&session.Untrack.Op, &session.UntrackRequest{Key: key})
}

// untrackLater leaves a stream, under mu, without waiting for that.
func (c *Client) untrackLater(key string) {
	k := c.untrack(key)
	k.hook = func(error) {}
	c.enqueue(k)
}

// Presences returns those present on the stream in order of their sessions, at
// most limit of them, behind the session after; 0: from the first on.
func (s *Stream) Presences(
	ctx context.Context, after grid.SessionID, limit int, o ...ReadOption,
) (presence.ListReply, error) {
	r := presence.ListRequest{Key: []byte(s.key), After: after, Limit: limit}
	k := s.client.begin(&presence.List.Op, r.Fields(), o...)
	k.body = r.Append(k.body)
	return finish(ctx, s.client, k, presence.List.Decode)
}

// Count returns how many sessions are present on the stream.
func (s *Stream) Count(ctx context.Context, o ...ReadOption) (int, error) {
	r := presence.CountRequest{Key: []byte(s.key)}
	k := s.client.begin(&presence.Count.Op, r.Fields(), o...)
	k.body = r.Append(k.body)
	reply, err := finish(ctx, s.client, k, presence.Count.Decode)
	return reply.Count, err
}

// Dropped returns how many events have been dropped because QueueMax waited.
func (s *Stream) Dropped() int {
	s.client.mu.Lock()
	defer s.client.mu.Unlock()
	return s.dropped
}

// streamOf finds the stream of a push by the key that its body begins with,
// under mu. nil: the client is not on it.
func (c *Client) streamOf(body []byte) *Stream {
	in := pack.NewCursor(body)
	in.Array()
	key, err := grid.ReadStream(&in, nil)
	if err != nil {
		return nil
	}
	return c.mu.streams[string(key)]
}
