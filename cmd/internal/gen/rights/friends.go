package main

import (
	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/friend"
	"github.com/thronggrid/throng/grid/notification"
)

// news returns the notification that the fixture's player has received.
func (s *fixture) news() notification.Notification {
	return notification.Notification{ID: s.eve, Subject: "news for " + s.name, Content: "{}",
		Code: 1, Persistent: true}
}

// friends returns the permission rules for friend operations. In the test fixture, the second
// player (Eve) is a friend of the first.
func friends() []rule {
	change := func(op grid.Operation[*friend.ChangeRequest, friend.ChangeReply]) *request {
		return ask(op, func(s *fixture) *friend.ChangeRequest {
			return &friend.ChangeRequest{For: s.user, Users: []grid.ID{s.eve}, Metadata: "{}"}
		})
	}
	return []rule{{
		what: "see friends, friend requests and blocked players", may: own | backend,
		ask: ask(friend.List, func(s *fixture) *friend.ListRequest {
			return &friend.ListRequest{User: s.user}
		}),
		sdk: "Friends", http: "GET /v2/friend", shows: "friend of {name}",
	}, {
		what: "see the friends of friends", may: own | backend,
		ask: ask(friend.OfFriends, func(s *fixture) *friend.OfFriendsRequest {
			return &friend.OfFriendsRequest{User: s.user}
		}),
		sdk: "FriendsOfFriends", http: "GET /v2/friend/friends", shows: "{eve}",
	}, {
		what: "see how many friends a player has", may: anyone,
		ask: ask(friend.Count, func(s *fixture) *friend.CountRequest {
			return &friend.CountRequest{Users: []grid.ID{s.user}}
		}),
		sdk: "CountFriends", shows: "[1]",
	}, {
		what: "send or accept a friend request, or set a friend's metadata",
		may:  own | backend, ask: change(friend.Add), sdk: "AddFriends",
		http: "POST /v2/friend?ids={eve}&metadata=%7B%7D",
	}, {
		what: "remove a friend, decline or withdraw a request, or unblock a player",
		may:  own | backend, ask: change(friend.Remove), sdk: "RemoveFriends",
		http: "DELETE /v2/friend?ids={eve}",
	}, {
		what: "block a player", may: own | backend, ask: change(friend.Block), sdk: "BlockPlayers",
		http: "POST /v2/friend/block?ids={eve}",
	}}
}

func notifications() []rule {
	return []rule{{
		what: "read notifications", may: own | backend,
		ask: ask(notification.List, func(s *fixture) *notification.ListRequest {
			return &notification.ListRequest{User: s.user}
		}),
		sdk: "Notifications", http: "GET /v2/notification?limit=100", shows: "news for {name}",
	}, {
		what: "delete a notification", may: own | backend,
		ask: ask(notification.Delete, func(s *fixture) *notification.DeleteRequest {
			return &notification.DeleteRequest{User: s.user, IDs: []grid.ID{s.news().ID}}
		}),
		sdk: "DeleteNotifications", http: "DELETE /v2/notification?ids={eve}",
	}, {
		what: "send notifications", may: backend,
		ask: ask(notification.Send, func(s *fixture) *notification.SendRequest {
			n := s.news()
			n.ID = s.user
			return &notification.SendRequest{Users: []grid.ID{s.user}, Notification: n}
		}),
		sdk: "Notify",
	}, {
		what: "find a notification by its id", may: backend,
		ask: ask(notification.Get, func(s *fixture) *notification.GetRequest {
			return &notification.GetRequest{User: s.user, IDs: []grid.ID{s.news().ID}}
		}),
		sdk: "NotificationsByID", shows: "news for {name}",
	}, {
		what: "change a notification", may: backend,
		ask: ask(notification.Edit, func(s *fixture) *notification.EditRequest {
			return &notification.EditRequest{Changes: []notification.Change{
				{User: s.user, ID: s.news().ID, Subject: "old news"}}}
		}),
		sdk: "EditNotifications",
	}, {
		what: "withdraw a notification to everyone", may: backend,
		ask: ask(notification.Withdraw, func(s *fixture) *notification.WithdrawRequest {
			return &notification.WithdrawRequest{ID: s.news().ID}
		}),
		sdk: "WithdrawNotification", idle: true,
	}}
}
