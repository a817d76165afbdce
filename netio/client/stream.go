package client

import (
	"context"
	"slices"
	"time"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/presence"
	"github.com/thronggrid/throng/grid/session"
	"github.com/thronggrid/throng/netio/wire"
)

// Stream is a stream that the session has joined, until Leave. If the session is lost, the client
// automatically rejoins with its new session. The methods are safe for concurrent use, but only one
// goroutine at a time may call Next.
type Stream struct {
	client  *Client
	key     string
	more    chan struct{} // signalled when Next may have an event
	entered chan struct{} // closed when the join succeeds or fails
	hidden  bool          // the presence is invisible to others
	party   bool          // set for parties, which are not rejoined automatically
	enter   func() *call  // builds the join request; nil for the default

	spectator bool // the session watches a match, and has no seat

	joining  <-chan struct{} // closed if the caller cancels the join
	restored bool            // the session was on the stream before a restart

	// Guarded by Client.mu.
	waits   bool           // an earlier leave is unanswered, so pushes concern the earlier join
	in      grid.SessionID // the session that joined last
	asked   chan struct{}  // closed when the latest join request has its reply
	result  string         // set by the handler of a match that has ended
	status  string
	on      bool // has been joined at least once
	pending bool // the stream is being rejoined, which holds back writes
	err     error
	queue   []Event
	dropped int
	follow  *follow     // nil except for chat rooms
	shared  *replica    // nil except for matches that share state
	calls   *matchCalls // nil except for matches that answer calls
	turn    uint64      // last turn queued, for turn-based matches

	watchedCode string // of a spectator's match, from the server's reply

	unlogged bool          // the stream is followed with presence.follow; see FollowAll
	answered chan struct{} // closed when the latest presence.follow has its reply
}

// QueueMax is the number of events that a stream buffers for Next. Further events are dropped,
// except chat messages, which are fetched later.
const QueueMax = 256

const (
	// enterEvery is the retry interval for a join. Retries are needed because the push that
	// confirms a join may be lost.
	enterEvery = time.Second
	// rejoinMax is how long writes wait for streams to be rejoined.
	rejoinMax = 5 * time.Second
)

// TrackStatus makes the session present on its user's own status stream.
func (c *Client) TrackStatus(ctx context.Context, status string) (*Stream, error) {
	return c.track(ctx, &Stream{key: string(grid.StatusKey(nil, c.user)), status: status})
}

// Follow subscribes to another user's status. Presences returns the current status and Next returns
// changes. Followers are invisible to other users. For many users, FollowAll is much cheaper.
func (c *Client) Follow(ctx context.Context, user grid.ID) (*Stream, error) {
	if user == c.user {
		return nil, fault.New(fault.InvalidArgument,
			"cannot follow the client's own user: use TrackStatus")
	}
	return c.track(ctx, &Stream{key: string(grid.StatusKey(nil, user)), hidden: true})
}

// Track joins a custom stream and waits until the session is present.
func (c *Client) Track(ctx context.Context, name, status string) (*Stream, error) {
	key := string(grid.AppendKey(nil, grid.StreamCustom, name))
	return c.track(ctx, &Stream{key: key, status: status})
}

// track joins a stream and waits for the server's confirmation.
func (c *Client) track(ctx context.Context, s *Stream) (*Stream, error) {
	if err := c.beginJoin(ctx, s); err != nil {
		return nil, err
	}
	for {
		if err := s.sendJoin(ctx, s.request(s.status)); err != nil {
			return nil, s.explainRefusal(ctx, err)
		}
		select {
		case <-s.entered:
			return s, s.failure()
		case <-time.After(enterEvery):
		case <-ctx.Done():
			err := fault.New(contextCode(ctx.Err()),
				"the stream was not entered before the call's context ended")
			c.abandonStream(s, err)
			return nil, err
		}
	}
}

func (c *Client) addStream(s *Stream) error {
	s.client, s.more, s.entered = c, make(chan struct{}, 1), make(chan struct{})
	c.mu.Lock()
	defer c.mu.Unlock()
	if old := c.mu.streams[s.key]; old != nil && !old.on && isClosed(old.joining) {
		c.abandonLocked(old, errJoinCancelled) // its caller has yet to notice
	}
	if c.mu.streams[s.key] != nil {
		return fault.New(fault.AlreadyExists,
			"this client is on that stream already: use the Stream that it has, or leave it first")
	}
	c.mu.streams[s.key] = s
	c.countSeats(s, 1)
	return nil
}

// removeStream unregisters a stream. Events that are already queued remain readable.
func (c *Client) removeStream(s *Stream, err error) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.removeStreamLocked(s, err)
}

// removeStreamLocked is removeStream for callers that hold mu.
func (c *Client) removeStreamLocked(s *Stream, err error) {
	if c.mu.streams[s.key] == s {
		delete(c.mu.streams, s.key)
		c.countSeats(s, -1)
	}
	if s.err == nil {
		s.err = err
	}
	s.calls.end(s.err)
	s.resolve()
}

// resolve marks the join as finished, successfully or not. The caller holds mu.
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

// ask sends the request to join the stream and waits for the reply.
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

// rejoin rejoins streams after a reconnect. If the session was resumed, it rejoins only the streams
// that the session is no longer on. If the session is new or the server was rolled back, it rejoins
// all of them. Writes wait meanwhile, because they may require presence on a stream. The caller
// holds mu.
func (c *Client) rejoin(w *wire.Welcome, setBack bool) {
	c.mu.rejoining = 0
	var unlogged []*Stream
	for _, s := range c.mu.streams {
		if s.unlogged {
			unlogged = append(unlogged, s)
			continue
		}
		there := w.Resumed && !setBack && slices.Contains(w.Streams, s.key)
		if s.party {
			// Party membership can be lost only on a reconnect, so skip the first connection.
			if c.mu.epoch > 1 && !s.waits && (!w.Resumed || setBack || s.on && !there) {
				s.endOr(func() { c.removeStreamLocked(s, errPartyLost) })
			}
			continue
		}
		if !s.on || there && !s.pending {
			continue // already joined, or Client.track is still retrying the join
		}
		s.pending = true
		c.mu.rejoining++
		s.endOr(s.joinLater)
		s.pushesLost()
	}
	for _, key := range w.Streams {
		c.leaveIfStray(key)
	}
	c.requestFollows(unlogged)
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

// joinLater sends the request to join the stream, without waiting. If the request fails, the stream
// ends. The caller holds mu.
func (s *Stream) joinLater() {
	k, asked := s.request(s.status), make(chan struct{})
	s.asked = asked
	k.hook = func(err error) {
		if close(asked); err != nil {
			s.client.removeStreamLocked(s, s.expired(err))
		}
	}
	s.client.enqueue(k)
}

// pushesLost records that any stream may have missed pushes. The caller holds mu.
func (c *Client) pushesLost() {
	for _, s := range c.mu.streams {
		s.pushesLost()
	}
}

// pushesLost records that this stream may have missed pushes. The caller holds mu.
func (s *Stream) pushesLost() {
	s.requestView()
	s.resendCalls()
	if s.follow != nil {
		s.follow.pushesLost()
		s.signal()
	}
}

// signal wakes a caller that is blocked in Next.
func (s *Stream) signal() {
	select {
	case s.more <- struct{}{}:
	default:
	}
}

// SetStatus changes the status of the session on this stream.
func (s *Stream) SetStatus(ctx context.Context, status string) error {
	if err := s.checkPlayer("set a status"); err != nil {
		return err
	}
	if s.hidden {
		return fault.New(fault.FailedPrecondition,
			"a follower cannot set a status: use TrackStatus to set your own")
	}
	// Setting a status also joins the stream. Do not rejoin a stream that has ended, because nobody
	// would read its events.
	if err := s.failure(); err != nil {
		return err
	}
	s.client.mu.Lock()
	s.status = status
	s.client.mu.Unlock()
	return s.ask(ctx)
}

// Presences returns up to limit presences with session ids greater than after, sorted by session
// id. Pass 0 for the first page.
func (s *Stream) Presences(
	ctx context.Context, after grid.SessionID, limit int, o ...ReadOption,
) (presence.ListReply, error) {
	if err := s.awaitFollow(ctx); err != nil { // so that later changes arrive as events
		return presence.ListReply{}, err
	}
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

// Dropped returns the number of events dropped because the queue was full (see QueueMax), or
// because they were match data from a time when the process was paused.
func (s *Stream) Dropped() int {
	s.client.mu.Lock()
	defer s.client.mu.Unlock()
	return s.dropped
}
