package client

import (
	"context"
	"slices"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/pack"
	"github.com/thronggrid/throng/grid/presence"
	"github.com/thronggrid/throng/grid/session"
	"github.com/thronggrid/throng/netio/wire"
)

// OnlineMax is the maximum number of users in one Online call.
const OnlineMax = 1000

// Online filters a list of users down to the ones who are online, keeping their order. A backend
// sees every user with a session. A player sees only users who are visible on their own status
// stream (see TrackStatus). A disconnected user stays online until the session ends.
//
// Online normally sends one request per 100 users. At a level other than grid.Leader, it sends one
// request per user. Each request counts towards a player's rate limits.
func (c *Client) Online(
	ctx context.Context, users []grid.ID, o ...ReadOption,
) (online []grid.ID, err error) {
	if len(users) > OnlineMax {
		return nil, fault.New(fault.InvalidArgument,
			"too many users (%d): pass up to %d at a time", len(users), OnlineMax)
	}
	if i := slices.Index(users, grid.ID{}); i >= 0 {
		return nil, fault.New(fault.InvalidArgument, "user %d has the zero id: use "+
			"grid.UserID(\"custom\", id) for a player who logged in with Custom(id)", i)
	}
	var read call
	read.ask(o)
	if read.level == grid.Leader {
		return c.onlineOf(ctx, users)
	}
	return c.onlineEach(ctx, users, o)
}

// onlineOf returns the users who are online, sending one request per session.OnlineMax users.
func (c *Client) onlineOf(ctx context.Context, users []grid.ID) (online []grid.ID, err error) {
	b := c.Batch()
	var answers []Result[session.OnlineReply]
	for some := range slices.Chunk(users, session.OnlineMax) {
		r, from := session.OnlineRequest{Users: some}, len(b.bodies)
		b.bodies = r.Append(b.bodies)
		answers = append(answers,
			add(b, &session.Online.Op, r.Fields(), from, session.Online.Decode))
	}
	if err := b.Do(ctx); err != nil {
		return nil, err
	}
	for _, answer := range answers {
		r, err := answer.Get()
		if err != nil {
			return nil, err
		}
		online = append(online, r.Users...)
	}
	return online, nil
}

// onlineEach returns the users who are online, sending one request per user.
func (c *Client) onlineEach(
	ctx context.Context, users []grid.ID, o []ReadOption,
) (online []grid.ID, err error) {
	b := c.Batch()
	answers := make([]Result[bool], len(users))
	for i, user := range users {
		answers[i] = b.online(user)
		b.calls[i].ask(o)
	}
	if err := b.Do(ctx); err != nil {
		return nil, err
	}
	for i, user := range users {
		switch is, err := answers[i].Get(); {
		case err != nil:
			return nil, err
		case is:
			online = append(online, user)
		}
	}
	return online, nil
}

// online adds a query for one user's online status to the batch.
func (b *Batch) online(user grid.ID) Result[bool] {
	from := len(b.bodies)
	if b.client.user == wire.ServersUser() {
		r := session.ListRequest{User: user}
		b.bodies = r.Append(b.bodies)
		return add(b, &session.List.Op, r.Fields(), from, hasSession)
	}
	r := presence.CountRequest{Key: grid.StatusKey(nil, user)}
	b.bodies = r.Append(b.bodies)
	return add(b, &presence.Count.Op, r.Fields(), from, isPresent)
}

func hasSession(in *pack.Cursor) (bool, error) {
	l, err := session.DecodeListReply(in)
	return len(l.Sessions) > 0, err
}

func isPresent(in *pack.Cursor) (bool, error) {
	n, err := presence.DecodeCountReply(in)
	return n.Count > 0, err
}
