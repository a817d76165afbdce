package nk

import (
	"cmp"

	"github.com/heroiclabs/nakama-common/api"
	"github.com/heroiclabs/nakama-common/runtime"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/friend"
	"github.com/thronggrid/throng/grid/nakama/alias"
)

func (c *call) changeFriends(
	op grid.Operation[*friend.ChangeRequest, friend.ChangeReply], userID string,
	ids, names []string, metadata string,
) {
	r := friend.ChangeRequest{For: idOf(userID, "user"), Users: idsOf(ids, "each user"),
		Names: names, Metadata: metadata}
	if len(ids)+len(names) > 0 {
		do(c, op, &r)
	}
}

func (c *call) friendsAdd(userID, _ string, ids, names []string, metadata map[string]any) {
	c.changeFriends(friend.Add, userID, ids, names, objectOf(metadata))
}

func (c *call) friendsDelete(userID, _ string, ids, names []string) {
	c.changeFriends(friend.Remove, userID, ids, names, "")
}

func (c *call) friendsBlock(userID, _ string, ids, names []string) {
	c.changeFriends(friend.Block, userID, ids, names, "")
}

func (c *call) friendMetadataUpdate(userID, friendID string, metadata map[string]any) {
	do(c, friend.Add, &friend.ChangeRequest{For: idOf(userID, "user"), Note: true,
		Users:    []grid.ID{idOf(friendID, "friend user")},
		Metadata: cmp.Or(objectOf(metadata), "{}")})
}

func (c *call) friendsList(
	userID string, limit int, state *int, cursor string,
) ([]*api.Friend, string) {
	r := friend.ListRequest{User: idOf(userID, "user"),
		Limit:  between("limit", limit, 1, friend.PageMax),
		Cursor: cursorOf(cursor, runtime.ErrFriendInvalidCursor)}
	if state != nil {
		r.State = new(friend.State(between("state", *state, 0, int(friend.Blocked))))
	}
	all, next, err := c.api.Friends(c.ctx, &r)
	return each(ok(all, err), toFriend), alias.OfCursor(next)
}

func (c *call) usersGetFriendStatus(userID string, others []string) []*api.Friend {
	all := ok(c.api.FriendStatus(c.ctx, idOf(userID, "user"), idsOf(others, "user")))
	return each(all, toFriend)
}

func (c *call) friendsOfFriendsList(
	userID string, limit int, cursor string,
) ([]*api.FriendsOfFriendsList_FriendOfFriend, string) {
	all, next, err := c.api.FriendsOfFriends(c.ctx, idOf(userID, "user"),
		between("limit", limit, 1, 1000), cursorOf(cursor, runtime.ErrFriendInvalidCursor))
	return each(ok(all, err), toFriendOfFriend), alias.OfCursor(next)
}
