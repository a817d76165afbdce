package client

import (
	"context"
	"slices"
	"time"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/pack"
	follows "github.com/thronggrid/throng/grid/presence/follow"
)

// FollowAll subscribes to the statuses of other users, and returns a stream for each, in the same
// order. The streams work like the result of Follow, but the server writes nothing to its log for
// them, and a client can have 1,000. The server forgets these follows when the connection ends, so
// the client repeats them after each reconnect. A call that fails adds no follows.
//
// FollowAll calls Follow for each user instead if a script has a hook on following or unfollowing.
func (c *Client) FollowAll(ctx context.Context, users []grid.ID) ([]*Stream, error) {
	all, err := c.followUnlogged(ctx, users)
	if fault.CodeOf(err) != fault.Unimplemented {
		return all, err
	}
	for _, user := range users {
		s, err := c.Follow(ctx, user)
		if err != nil {
			for _, s := range all {
				c.abandonStream(s, err)
			}
			return nil, err
		}
		all = append(all, s)
	}
	return all, nil
}

// followUnlogged follows the users with presence.follow, which the server does not write to its
// log. If any follow fails, it undoes the others.
func (c *Client) followUnlogged(ctx context.Context, users []grid.ID) (all []*Stream, err error) {
	for i := 0; i < len(users) && err == nil; i++ {
		s := &Stream{key: string(grid.StatusKey(nil, users[i])), hidden: true, unlogged: true}
		all = append(all, s)
		err = c.addStream(s)
	}
	c.mu.Lock()
	if err == nil {
		if err = c.mu.err; err == nil {
			c.requestFollows(all)
		}
	}
	c.mu.Unlock()
	for i := 0; i < len(all) && err == nil; i++ {
		if err = all[i].awaitFollow(ctx); err == nil {
			err = all[i].failure()
		}
	}
	if err == nil {
		return all, nil
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	for _, s := range all {
		c.removeStreamLocked(s, err)
	}
	c.unfollowEnded(all)
	return nil, err
}

// requestFollows sends presence.follow for status streams, without waiting. The caller holds mu.
func (c *Client) requestFollows(all []*Stream) {
	for some := range slices.Chunk(all, follows.RequestUsersMax) {
		answered := make(chan struct{})
		for _, s := range some {
			s.answered = answered
		}
		k := c.followCall(follows.KindClientFollow, some...)
		k.hook = func(err error) {
			for _, s := range some {
				s.onFollowReply(err)
			}
			c.unfollowEnded(some) // a failed or retried request may have left follows behind
			close(answered)
		}
		c.enqueue(k)
	}
	c.wake()
}

// onFollowReply handles the result of presence.follow. The caller holds mu.
func (s *Stream) onFollowReply(err error) {
	switch {
	case s.err != nil || !s.unlogged:
	case err == nil:
		s.on = true
	case s.on && fault.CodeOf(err) == fault.Unimplemented: // the game has added a hook
		s.unlogged = false
		s.joinLater()
	default:
		s.client.removeStreamLocked(s, err)
	}
}

// awaitFollow waits for the reply to the stream's latest presence.follow, if it has sent one.
func (s *Stream) awaitFollow(ctx context.Context) error {
	s.client.mu.Lock()
	answered := s.answered
	s.client.mu.Unlock()
	if answered == nil {
		return nil
	}
	select {
	case <-answered:
		return nil
	case <-ctx.Done():
		return fault.New(contextCode(ctx.Err()),
			"the user was not followed before the call's context ended")
	}
}

// unfollowEnded sends presence.unfollow for the streams whose users the client no longer follows,
// without waiting. The caller holds mu.
func (c *Client) unfollowEnded(all []*Stream) {
	ended := slices.DeleteFunc(slices.Clone(all), func(s *Stream) bool {
		current := c.mu.streams[s.key]
		return c.mu.err != nil || current != nil && current.unlogged
	})
	for some := range slices.Chunk(ended, follows.RequestUsersMax) {
		k := c.followCall(follows.KindClientUnfollow, some...)
		k.hook = func(error) {}
		c.enqueue(k)
	}
	c.wake()
}

// unfollow sends presence.unfollow and waits for the reply.
func (s *Stream) unfollow(ctx context.Context) error {
	_, err := finish(ctx, s.client, s.client.followCall(follows.KindClientUnfollow, s),
		func(*pack.Cursor) (any, error) { return nil, nil })
	return err
}

// followCall returns a request to follow or unfollow the users of status streams.
func (c *Client) followCall(kind grid.Kind, streams ...*Stream) *call {
	var r follows.Request
	for _, s := range streams {
		r.Users = append(r.Users, grid.ID([]byte(s.key[1:])))
	}
	k := c.request(&grid.Op{Kind: kind}, &r)
	k.made = time.Now()
	return k
}
