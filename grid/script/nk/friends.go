package nk

import (
	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/friend"
)

// nk.friends_add(userId: string, username: string, ids?: string[], usernames?: string[],
// metadata?: Data): void - Sends or accepts friend requests for a player.
// Differs: up to 1,000 users per call; adding a friend again replaces the metadata
//
// nk.friends_delete(userId: string, username: string, ids?: string[], usernames?: string[]): void -
// Removes a player's friends, requests or blocks.
// nk.friends_block(userId: string, username: string, ids?: string[], usernames?: string[]): void -
// Blocks others for a player.
// Differs: up to 1,000 users per call
func friendsChange(
	op grid.Operation[*friend.ChangeRequest, friend.ChangeReply], failure string,
) func(Call) {
	return func(c Call) {
		r := friend.ChangeRequest{For: c.id(1, "user ID")}
		c.nonEmpty(2, "username string") // the username is unused, but Nakama requires it
		r.Users, r.Names = c.ids(3, "user ID"), c.stringList(4, "username")
		if r.Users == nil && r.Names == nil {
			return
		}
		if op.Kind == friend.KindAdd {
			r.Metadata = c.metadata(5)
		}
		must(c, failure, op, &r)
	}
}

// friendMetadataUpdate does nothing if the other player is not in the user's friend list.
// nk.friend_metadata_update(userId: string, friendId: string, metadata: Data): void - Sets a
// player's metadata about a friend.
func friendMetadataUpdate(c Call) {
	r := friend.ChangeRequest{For: c.id(1, "user ID"), Users: []grid.ID{c.id(2, "user ID")},
		Metadata: c.encode(c.table(3)), Note: true}
	must(c, "error updating friends metadata", friend.Add, &r)
}

// nk.friends_list(userId: string, limit?: number, state?: number,
// cursor?: string): Required<FriendList> - Lists a player's friends, requests and blocks.
func friendsList(c Call) {
	r := friend.ListRequest{User: c.id(1, "user ID"), Limit: c.limit(2, friend.PageMax),
		Cursor: c.cursor(4)}
	if state := c.stateFilter(3, int(friend.Blocked)); state >= 0 {
		r.State = new(friend.State(state))
	}
	all, next, err := c.api.Friends(c.CallContext(), &r)
	c.check("error while trying to list friends for a user", err)
	c.returnPageOmitEmpty("friends", list(all, friendRecord), next)
}

// nk.users_get_friend_status(userId: string, otherIds: string[]): Friend[] - Returns a player's
// relationships with the listed players.
func friendStatus(c Call) {
	all, err := c.api.FriendStatus(c.CallContext(), c.id(1, "user ID"), c.requiredIDs(2, "user ID"))
	c.check("failed to get users friend status", err)
	c.Return(list(all, friendRecord))
}

// nk.friends_of_friends_list(userId: string, limit?: number,
// cursor?: string): Required<FriendsOfFriendsList> - Lists the friends of a player's friends.
// Differs: ordered by when the friendships began; omits players who have blocked the user
func friendsOfFriends(c Call) {
	all, next, err := c.api.FriendsOfFriends(c.CallContext(), c.id(1, "user ID"),
		c.limit(2, friendsMax), c.cursor(3))
	c.check("error while trying to list friends of friends for a user", err)
	c.returnPageOmitEmpty("friends_of_friends", list(all, friendOfFriendRecord), next)
}
