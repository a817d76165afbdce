package backend

import (
	"context"
	"slices"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/friend"
	"github.com/thronggrid/throng/grid/nakama"
)

// Friends returns a page of a user's friend list, with the friends' profiles.
func (a *API) Friends(
	ctx context.Context, r *friend.ListRequest,
) (all []nakama.Friend, next []byte, _ error) {
	ctx = nakama.ReadingUsers(ctx)
	page, err := Do(ctx, a.Client, friend.List, r)
	if err == nil {
		all, err = a.joinFriends(ctx, page.Entries)
	}
	return all, page.Next, err
}

// FriendStatus returns a user's relationships with the other users.
func (a *API) FriendStatus(
	ctx context.Context, user grid.ID, others []grid.ID,
) ([]nakama.Friend, error) {
	ctx = nakama.ReadingUsers(ctx)
	var all []friend.Entry
	for chunk := range slices.Chunk(others, friend.AmongMax) {
		page, err := Do(ctx, a.Client, friend.List, &friend.ListRequest{User: user, Among: chunk})
		if err != nil {
			return nil, err
		}
		all = append(all, page.Entries...)
	}
	return a.joinFriends(ctx, all)
}

func (a *API) joinFriends(ctx context.Context, all []friend.Entry) ([]nakama.Friend, error) {
	id := func(e friend.Entry) grid.ID { return e.User }
	return JoinUsers(ctx, a.Client, all, id, nakama.NewFriend)
}

// FriendsOfFriends returns a page of the friends of a user's friends.
func (a *API) FriendsOfFriends(
	ctx context.Context, user grid.ID, limit int, cursor []byte,
) (all []nakama.FriendOfFriend, next []byte, _ error) {
	found, next, err := collect(limit, friend.OfFriendsMax, cursor,
		func(limit int, cursor []byte) ([]friend.Acquaintance, []byte, error) {
			page, err := Do(ctx, a.Client, friend.OfFriends,
				&friend.OfFriendsRequest{User: user, Limit: limit, Cursor: cursor})
			return page.All, page.Next, err
		})
	if err == nil {
		id := func(x friend.Acquaintance) grid.ID { return x.User }
		all, err = JoinUsers(ctx, a.Client, found, id, nakama.NewFriendOfFriend)
	}
	return all, next, err
}
