package nakama

import (
	"time"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/call"
	"github.com/thronggrid/throng/grid/friend"
	"github.com/thronggrid/throng/grid/internal/tables"
	"github.com/thronggrid/throng/grid/nakama/alias"
	"github.com/thronggrid/throng/grid/profile"
)

var friendMethods = []Method{
	{Name: "AddFriends", Route: "POST /v2/friend", Handler: Handle(addFriends)},
	{Name: "DeleteFriends", Route: "DELETE /v2/friend", Handler: Handle(deleteFriends)},
	{Name: "BlockFriends", Route: "POST /v2/friend/block", Handler: Handle(blockFriends)},
	{Name: "ListFriends", Route: "GET /v2/friend", Handler: Handle(listFriends)},
	{Name: "ListFriendsOfFriends", Route: "GET /v2/friend/friends",
		Handler: Handle(listFriendsOfFriends)},
}

// Friend is an entry in a player's friend list: a friend, an invitation or a block.
type Friend struct {
	User       User      `json:"user" pb:"1"`
	State      int       `json:"state" pb:"2,value"`
	UpdateTime time.Time `json:"update_time" pb:"3"`
	Metadata   JSON      `json:"metadata" pb:"4"`
}

// NewFriend converts a friend list entry. u is the user that the entry refers to.
func NewFriend(e *friend.Entry, u User) Friend {
	return Friend{u, int(e.State), fromMicros(e.Updated), metadataOf(e.Metadata)}
}

// FriendOfFriend is a user who shares a friend, the referrer, with the player.
type FriendOfFriend struct {
	Referrer string `json:"referrer" pb:"1"`
	User     User   `json:"user" pb:"2"`
}

// NewFriendOfFriend converts a friend of a friend to Nakama's form. u is that user's profile.
func NewFriendOfFriend(a *friend.Acquaintance, u User) FriendOfFriend {
	return FriendOfFriend{a.Referrer.String(), u}
}

type addFriendsRequest struct {
	usersRequest
	Metadata string `json:"metadata" pb:"3"`
}

func addFriends(c *Call, q *addFriendsRequest) (Empty, error) {
	return changeFriends(c, friend.Add, &q.usersRequest, q.Metadata)
}

func deleteFriends(c *Call, q *usersRequest) (Empty, error) {
	return changeFriends(c, friend.Remove, q, "")
}

func blockFriends(c *Call, q *usersRequest) (Empty, error) {
	return changeFriends(c, friend.Block, q, "")
}

func changeFriends[R any](
	c *Call, op grid.Operation[*friend.ChangeRequest, R], q *usersRequest, metadata string,
) (Empty, error) {
	ids, err := parseIDs(q.IDs, "Invalid user ID '{id}'.")
	if err == nil {
		_, err = do(c, op,
			&friend.ChangeRequest{Users: ids, Names: q.Usernames, Metadata: metadata})
	}
	return Empty{}, err
}

// statePage requests a page of friends or group members, optionally filtered by friendship or
// membership state.
type statePage struct {
	pagination `pb:"limit=1,cursor=3"`
	State      *int `json:"state" pb:"2,value"`
}

type friendList struct {
	Friends []Friend `json:"friends,omitempty" pb:"1"`
	Cursor  string   `json:"cursor,omitempty" pb:"2"`
}

func listFriends(c *Call, q *statePage) (out friendList, err error) {
	r := new(friend.ListRequest)
	if r.Limit, r.Cursor, err = q.parse(friend.PageMax, friend.PageMax); err != nil {
		return out, err
	}
	if q.State != nil { // clamp the state, so that an invalid number cannot overflow to a valid one
		r.State = new(friend.State(min(uint64(*q.State), uint64(friend.Blocked)+1)))
	}
	ctx := tables.WithUserRows(c.Context(), profile.Table)
	page, err := call.Do(ctx, c.Calls, c.Caller, friend.List, r)
	if err != nil {
		return out, err
	}
	all, err := joinUsers(ctx, c, page.Entries, NewFriend, withoutEdgeCounts,
		func(e *friend.Entry) grid.ID { return e.User })
	for i := range all {
		all[i].Metadata = normalize(all[i].Metadata)
	}
	return friendList{all, alias.OfCursor(page.Next)}, err
}

type friendOfFriendList struct {
	Friends []FriendOfFriend `json:"friends_of_friends,omitempty" pb:"1"`
	Cursor  string           `json:"cursor,omitempty" pb:"2"`
}

func listFriendsOfFriends(c *Call, q *pagination) (out friendOfFriendList, err error) {
	r := new(friend.OfFriendsRequest)
	if r.Limit, r.Cursor, err = q.parse(10, friend.OfFriendsMax); err != nil {
		return out, err
	}
	page, err := do(c, friend.OfFriends, r)
	if err != nil {
		return out, err
	}
	all, err := joinUsers(ReadingUsers(c.Context()), c, page.All, NewFriendOfFriend, withEdgeCounts,
		func(a *friend.Acquaintance) grid.ID { return a.User })
	return friendOfFriendList{all, alias.OfCursor(page.Next)}, err
}
