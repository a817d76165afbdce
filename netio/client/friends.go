package client

import (
	"context"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/friend"
)

// AddFriends sends friend requests, or accepts pending requests from the same players.
func (c *Client) AddFriends(ctx context.Context, r friend.ChangeRequest) error {
	return exec(ctx, c, &friend.Add, &r)
}

// RemoveFriends ends friendships, declines and withdraws invitations, and lifts blocks.
func (c *Client) RemoveFriends(ctx context.Context, r friend.ChangeRequest) error {
	return exec(ctx, c, &friend.Remove, &r)
}

// BlockPlayers blocks players and removes any friendship or request with them. RemoveFriends lifts
// the block.
func (c *Client) BlockPlayers(ctx context.Context, r friend.ChangeRequest) error {
	return exec(ctx, c, &friend.Block, &r)
}

// Friends returns a page of a user's friends, invitations and blocked players.
func (c *Client) Friends(ctx context.Context, r friend.ListRequest) (friend.ListReply, error) {
	if r.Among != nil && len(r.Among) == 0 {
		return friend.ListReply{}, nil // in the protocol, an empty list means all friends
	}
	return do(ctx, c, &friend.List, &r)
}

// FriendsOfFriends returns a page of the friends of a user's friends.
func (c *Client) FriendsOfFriends(
	ctx context.Context, r friend.OfFriendsRequest,
) (friend.OfFriendsReply, error) {
	return do(ctx, c, &friend.OfFriends, &r)
}

// CountFriends returns the number of entries in each user's Friends list.
func (c *Client) CountFriends(ctx context.Context, users ...grid.ID) ([]int, error) {
	r, err := do(ctx, c, &friend.Count, &friend.CountRequest{Users: users})
	return r.Counts, err
}
