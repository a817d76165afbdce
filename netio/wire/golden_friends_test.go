package wire

import (
	"time"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/account"
	"github.com/thronggrid/throng/grid/core/clock"
	"github.com/thronggrid/throng/grid/friend"
	"github.com/thronggrid/throng/grid/notification"
)

// Micros implements clock.Clock. It returns the time of the last write.
func (w *world) Micros() int64 {
	w.mu.Lock()
	defer w.mu.Unlock()
	return w.at
}

// AfterFunc implements clock.Clock with a real timer, because no vector depends on it.
func (*world) AfterFunc(d time.Duration, f func()) clock.Timer { return time.AfterFunc(d, f) }

// gateway records pushes that do not come from a slot.
type gateway struct{ world *world }

func (g gateway) Forward(e *grid.Effects) {
	g.world.mu.Lock()
	defer g.world.mu.Unlock()
	for i := range e.Pushes {
		g.world.pushed[e.Pushes[i].Kind] = e.Of(e.Pushes[i].Body)
	}
}

func (gateway) Relay(grid.Slot, []byte, grid.Kind, []byte, bool) {}
func (gateway) Flush()                                           {}

// friendVectors returns the test vectors for friends and notifications.
func friendVectors(w *world) goldens {
	all := goldens{}
	accounts := account.Client{Calls: calls{world: w}}
	for _, r := range []account.Registration{
		{Provider: ProviderCustom, ID: "player-0001", Name: "Ada"},
		{Provider: ProviderDevice, ID: "a-device-0001", Name: "a-device-0001"}} {
		if _, _, err := accounts.Login(w.Context(), r, true); err != nil {
			w.Fatal(err)
		}
	}
	w.alice.Username, w.bob.Username = "Ada", "Bob"
	change := names("for", "users", "names", "metadata")
	with := func(user grid.ID) *friend.ChangeRequest { return &friend.ChangeRequest{Users: []grid.ID{user}} }
	noted := with(w.bob.User)
	noted.Metadata = `{"from":"work"}`
	w.ask(all, "friend_add", "a player invites another, and notes something", &w.alice,
		readOf(friend.KindAdd, grid.Leader, 70, noted), change, nil)
	told := names("user id", "limit", "cursor")
	w.ask(all, "notification_list", "the other has been told", &w.bob,
		readOf(notification.KindList, grid.Leader, 71, &notification.ListRequest{Limit: 10}),
		told, names("notifications", "cursor"))
	state := friend.Sent
	w.ask(all, "friend_list", "the invitations that a player has sent", &w.alice,
		readOf(friend.KindList, grid.Leader, 72, &friend.ListRequest{State: &state, Limit: 10}),
		names("user id", "state", "limit", "cursor"), names("friends", "cursor"))
	w.ask(all, "friend_of_friends", "the friends of a player's friends: there are none", &w.alice,
		readOf(friend.KindOfFriends, grid.Leader, 73, &friend.OfFriendsRequest{}), told, names("friends", "cursor"))
	w.ask(all, "friend_count", "how many two players have", &w.alice,
		readOf(friend.KindCount, grid.Leader, 74, &friend.CountRequest{Users: []grid.ID{w.alice.User, w.bob.User}}),
		names("users"), names("counts"))
	byName := &friend.ChangeRequest{For: w.bob.User, Names: []string{"player-0001"}}
	w.ask(all, "friend_remove", "a server declines an invitation for a player", &w.server,
		readOf(friend.KindRemove, grid.Leader, 75, byName), change, nil)
	w.ask(all, "friend_block", "a player blocks another", &w.bob,
		readOf(friend.KindBlock, grid.Leader, 76, with(w.alice.User)), change, nil)
	news := notification.Notification{
		ID: grid.ID{15: 7}, Subject: "A gift", Content: `{"coins":5}`, Code: 101, Persistent: true}
	send := &notification.SendRequest{Users: []grid.ID{w.alice.User}, Notification: news}
	w.ask(all, "notification_send", "a server tells a player something", &w.server,
		readOf(notification.KindSend, grid.Leader, 77, send),
		names("users", "notification", "cursor"), names("users", "next"))
	w.push(all, "notification_notified", "the player is told", notification.KindNotified, names("notifications"))
	w.ask(all, "notification_edit", "a server changes what was kept", &w.server,
		writeOf(notification.KindEdit, 79, 8, 8,
			&notification.EditRequest{Changes: []notification.Change{{ID: news.ID, Content: `{"coins":0}`}}}),
		names("seq", "low", "changes"), nil)
	w.ask(all, "notification_get", "a server finds a notification by its id", &w.server,
		readOf(notification.KindGet, grid.Leader, 80, &notification.GetRequest{IDs: []grid.ID{news.ID}}),
		names("user id", "ids"), names("notifications"))
	w.ask(all, "notification_delete", "a player deletes what was kept", &w.alice,
		writeOf(notification.KindDelete, 78, 7, 7, &notification.DeleteRequest{IDs: []grid.ID{news.ID}}),
		names("seq", "low", "user id", "ids"), nil)
	w.ask(all, "notification_withdraw", "a backend withdraws a broadcast that does not exist", &w.server,
		writeOf(notification.KindWithdraw, 81, 9, 9, &notification.WithdrawRequest{ID: news.ID}),
		names("seq", "low", "id"), names("found"))
	return all
}
