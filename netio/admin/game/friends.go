package game

import (
	"time"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/friend"
	"github.com/thronggrid/throng/netio/admin/route"
)

// The routes for a player's friends. Players are notified as if they had made the change.
var (
	ListFriends = route.New(route.Spec{Name: "friend.list", Pattern: "GET /admin/friends",
		Doc: "List a player's friends, requests and blocks", Scope: route.SocialRead}, listFriends)
	AddFriend = route.New(route.Spec{Name: "friend.add", Pattern: "POST /admin/friends/add",
		Doc: "Make two players friends", Scope: route.SocialWrite, Changes: true}, addFriend)
	RemoveFriend = route.New(route.Spec{Name: "friend.remove",
		Pattern: "POST /admin/friends/remove", Doc: "Remove a friend, request or block",
		Scope: route.SocialWrite, Changes: true}, removeFriend)
	BlockFriend = route.New(route.Spec{Name: "friend.block", Pattern: "POST /admin/friends/block",
		Doc: "Block a player for another", Scope: route.SocialWrite, Changes: true}, blockFriend)

	friendRoutes = route.List(ListFriends, AddFriend, RemoveFriend, BlockFriend)
)

// Friend is an entry in a player's friend list.
type Friend struct {
	User     route.ID  `json:"user_id"`
	Username string    `json:"username"`
	State    string    `json:"state"` // "friend", "sent", "received" or "blocked"
	Since    time.Time `json:"since"`
	Metadata string    `json:"metadata"`
}

// FriendList is a page of a friend list, ordered by state.
type FriendList struct {
	Friends []Friend `json:"friends"`
	Cursor  string   `json:"cursor,omitempty"`
}

func listFriends(c *route.Call, q *PlayerPageRequest) (FriendList, error) {
	cursor, err := decodeCursor(q.Cursor)
	if err != nil {
		return FriendList{}, err
	}
	page, err := route.Do(c, friend.List,
		&friend.ListRequest{User: grid.ID(q.User), Limit: q.Limit, Cursor: cursor})
	if err != nil {
		return FriendList{}, err
	}
	names, err := usernames(c, convert(page.Entries, func(e friend.Entry) grid.ID {
		return e.User
	}))
	return FriendList{convert(page.Entries, func(e friend.Entry) Friend {
		return Friend{route.ID(e.User), names[e.User], e.State.Words()[e.State], timeOf(e.Updated),
			e.Metadata}
	}), encodeCursor(page.Next)}, err
}

// FriendRequest names a player and an entry in that player's friend list.
type FriendRequest struct {
	User   route.ID `json:"user_id" audit:"target"`
	Friend route.ID `json:"friend_id" audit:"target"`
}

func friendChange(owner, other route.ID) *friend.ChangeRequest {
	return &friend.ChangeRequest{For: grid.ID(owner), Users: []grid.ID{grid.ID(other)}}
}

// addFriend sends a request in each direction. Such requests also succeed if they are discarded
// because of a block, so it then checks the result.
func addFriend(c *route.Call, q *FriendRequest) (done route.Empty, _ error) {
	for _, pair := range [][2]route.ID{{q.Friend, q.User}, {q.User, q.Friend}} {
		_, err := changePlayer(c, pair[0], friend.Add, friendChange(pair[0], pair[1]))
		if err != nil {
			return done, err
		}
	}
	now, err := route.Do(c, friend.List,
		&friend.ListRequest{User: grid.ID(q.User), Among: []grid.ID{grid.ID(q.Friend)}})
	if err == nil && (len(now.Entries) == 0 || now.Entries[0].State != friend.Friend) {
		err = invalid("the players did not become friends: check for a block or a shadow ban")
	}
	return done, err
}

func removeFriend(c *route.Call, q *FriendRequest) (route.Empty, error) {
	return changePlayer(c, q.User, friend.Remove, friendChange(q.User, q.Friend))
}

func blockFriend(c *route.Call, q *FriendRequest) (route.Empty, error) {
	if err := accounts(c).Check(c, grid.ID(q.Friend)); err != nil {
		return route.Empty{}, err
	}
	return changePlayer(c, q.User, friend.Block, friendChange(q.User, q.Friend))
}
