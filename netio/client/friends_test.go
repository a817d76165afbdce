package client

import (
	"testing"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/friend"
	"github.com/thronggrid/throng/grid/notification"
)

// TestFriends: players become friends and are notified. A block ends the friendship.
func TestFriends(t *testing.T) {
	n := startNode(t, "127.0.0.1:0")
	ctx := t.Context()
	heard := make(chan notification.Notification, 9)
	ann, err := Dial(ctx, n.addr, Options{Credential: Custom("player-0001"),
		Notified: func(_ *Client, all []notification.Notification) {
			for _, n := range all {
				heard <- n
			}
		}})
	if err != nil {
		t.Fatal(err)
	}
	defer ann.Close()
	bob, studio := connect(t, n.addr, Custom("player-0002")), connect(t, n.addr, ServerKey(testKey))
	with := func(c *Client) friend.ChangeRequest { return friend.ChangeRequest{Users: []grid.ID{c.User()}} }
	if err := bob.AddFriends(ctx, with(ann)); err != nil {
		t.Fatal(err)
	}
	first := <-heard
	if first.Code != notification.CodeFriendRequest || first.Sender != bob.User() {
		t.Errorf("ann is told %+v", first)
	}
	if err := ann.AddFriends(ctx, with(bob)); err != nil {
		t.Fatal(err)
	}
	has, err := ann.Friends(ctx, friend.ListRequest{})
	if err != nil || len(has.Entries) != 1 || has.Entries[0].State != friend.Friend {
		t.Errorf("ann has %+v, %v", has, err)
	}
	if of, err := ann.FriendsOfFriends(ctx, friend.OfFriendsRequest{}); err != nil || len(of.All) != 0 {
		t.Errorf("friends of friends: %+v, %v", of, err)
	}
	brief := notification.Notification{Subject: "Hello", Content: "{}", Code: 1}
	for _, noWinners := range [][]grid.ID{nil, {}} {
		r := notification.SendRequest{Users: noWinners, Notification: brief}
		if users, err := studio.Notify(ctx, r); err == nil {
			t.Errorf("an empty list has notified %d users", users)
		}
	}
	if among, err := ann.Friends(ctx, friend.ListRequest{Among: []grid.ID{}}); err != nil || len(among.Entries) > 0 {
		t.Errorf("friends among nobody: %+v, %v", among, err)
	}
	users, err := studio.Notify(ctx, notification.SendRequest{Everyone: true, Notification: brief})
	if err != nil || users != 2 {
		t.Errorf("%d users are told, %v", users, err)
	}
	if n := <-heard; n.Subject != "Hello" || n.Persistent {
		t.Errorf("ann is told %+v", n)
	}
	kept, err := ann.Notifications(ctx, notification.ListRequest{})
	if err != nil || len(kept.Notifications) != 1 || kept.Notifications[0] != first {
		t.Errorf("there is %+v, %v", kept, err)
	}
	if err := ann.DeleteNotifications(ctx, notification.DeleteRequest{IDs: []grid.ID{first.ID}}); err != nil {
		t.Error(err)
	}
	if kept, err = ann.Notifications(ctx, notification.ListRequest{}); err != nil || len(kept.Notifications) > 0 {
		t.Errorf("there still is %+v, %v", kept, err)
	}
	if err := ann.BlockPlayers(ctx, with(bob)); err != nil {
		t.Error(err)
	}
	counts, err := ann.CountFriends(ctx, ann.User(), bob.User())
	if err != nil || len(counts) != 2 || counts[0] != 1 || counts[1] != 0 {
		t.Errorf("after a block they have %v, %v", counts, err)
	}
	if err := ann.RemoveFriends(ctx, with(bob)); err != nil {
		t.Error(err)
	}
	if has, err = ann.Friends(ctx, friend.ListRequest{}); err != nil || len(has.Entries) != 0 {
		t.Errorf("ann still has %+v, %v", has, err)
	}
}
