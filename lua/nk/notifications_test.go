package nk_test

import (
	"context"
	"testing"
	"testing/fstest"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/notification"
	"github.com/thronggrid/throng/grid/pack"
	"github.com/thronggrid/throng/grid/script"
	"github.com/thronggrid/throng/lua/luatest"
)

func TestNotifications(t *testing.T) {
	luatest.Run(t, refused+`
		local user, other = "4c2ae592-b2a7-445e-98ec-697694478b1c", "5c2ae592-b2a7-445e-98ec-697694478b1c"
		nk.notification_send(user, "One", {n = 1}, 7, other, true)
		nk.notifications_send({
			{user_id = user, subject = "Two", content = {n = 2}, code = 8, persistent = true},
			{user_id = user, subject = "Gone", content = {}, code = 9},
			{user_id = other, subject = "Three", content = {}, code = 9, sender_id = user, persistent = true}})

		local all, cursor = nk.notifications_list(user)
		assert(#all == 2 and all[1].subject == "One" and nk.json_decode(all[1].content).n == 1)
		assert(all[1].code == 7 and all[1].senderId == other and all[1].persistent and all[1].createTime)
		assert(all[2].senderId == "" and cursor == nil)
		assert(#nk.notifications_list(user, 1) == 1)

		local found = nk.notifications_get_id({all[2].id, other}, user)
		assert(#found == 1 and found[1].content.n == 2 and found[1].user_id == user and found[1].sender_id == nil)
		nk.notifications_delete({{user_id = user, notification_id = all[1].id},
			{user_id = other, notification_id = all[2].id}})
		assert(#nk.notifications_list(user) == 1 and #nk.notifications_list(other) == 1)
		nk.notifications_delete_id({all[2].id}, user)
		assert(#nk.notifications_list(user) == 0)
		for i = 1, 120 do nk.notification_send(user, "Many", {i = i}, 1, nil, true) end
		all, cursor = nk.notifications_list(user, 110)
		assert(#all == 110 and #nk.notifications_list(user, 110, cursor) == 10)

		local id = all[1].id
		nk.notifications_update({{id = id, content = {i = "new"}, sender = other}, {id = other, subject = "None"}})
		nk.notifications_update({{id = id, subject = "Changed"}, {id = id, user_id = other, subject = "Not his"}})
		found = nk.notifications_get_id({id, other})
		assert(#found == 1 and found[1].user_id == user and found[1].subject == "Changed")
		assert(found[1].content.i == "new" and found[1].sender_id == other and found[1].code == 1)
		assert(#nk.notifications_get_id({id}, other) == 0 and nk.notifications_list(user, 1)[1].id == id)
		nk.notifications_delete_id({id})
		assert(#nk.notifications_get_id({id}) == 0)

		refused("expects id to be supplied", nk.notifications_update, {{subject = "a"}})
		refused("metadata_bytes_max", nk.notifications_update, {{id = id, content = {a = ("x"):rep(3e5)}}})
		refused("expects subject to be supplied", nk.notifications_send, {{user_id = user, content = {}, code = 1}})
		refused("expects content to be provided", nk.notifications_send, {{user_id = user, subject = "a", code = 1}})
		refused("a number above 0", nk.notifications_send, {{user_id = user, subject = "a", content = {}}})
		refused("expects user_id to be a valid ID", nk.notifications_send, {{subject = "a", content = {}, code = 1}})
		refused("between 1 and 1000", nk.notifications_list, user, 0)
		refused("expects notification_id", nk.notifications_delete, {{user_id = user}})
	`)
}

func TestNotifyAll(t *testing.T) {
	luatest.Run(t, refused+`
		local ann, bob = nk.authenticate_custom("ann-is-away"), (nk.authenticate_custom("bob-is-away"))
		nk.notification_send_all("Hello", {}, 3, true)
		assert(#nk.notifications_list(ann) == 1 and #nk.notifications_list(bob) == 1)
		local ids = {nk.notifications_list(ann)[1].id}
		refused("several users have", nk.notifications_delete_id, ids)
		refused("several users have", nk.notifications_update, {{id = ids[1], subject = "Bye"}})
		nk.notifications_delete_id(ids, ann)
		refused("several users have", nk.notifications_delete_id, ids) -- a repeat must not delete Bob's
		assert(#nk.notifications_get_id(ids, ann) == 0 and nk.notifications_get_id(ids, bob)[1].user_id == bob)`)
}

// TestNotifyAllGoesOn checks that notification_send_all notifies the first batch of users, and then continues with the
// rest in the background.
func TestNotifyAllGoesOn(t *testing.T) {
	w := luatest.New(t, nil)
	modules, err := luatest.Read(fstest.MapFS{"all.lua": {Data: []byte(`local nk = require("nakama")
		nk.register_rpc(function() nk.notification_send_all("Hello", {}, 3, true) end, "test")`)}})
	if err != nil {
		t.Fatal(err)
	}
	calls := &pagedSends{Calls: w.Calls, cursors: make(chan byte)}
	w.Runtime = w.Runtime.New(modules)
	if err := w.Runtime.Start(script.Node{Calls: calls}); err != nil {
		t.Fatal(err)
	}
	w.Call("test", "")
	if a, b := <-calls.cursors, <-calls.cursors; a != 1 || b != 2 {
		t.Errorf("it goes on behind %d and %d", a, b)
	}
}

// pagedSends fakes a notification.send that takes three paginated calls. The second and third calls block until the
// test has read their pagination cursor.
type pagedSends struct {
	grid.Calls
	cursors chan byte
}

func (p *pagedSends) Call(_ context.Context, _ grid.Caller, _ grid.Kind, q grid.Request) ([]byte, error) {
	next := []byte{1}
	if cursor := q.(*notification.SendRequest).Cursor; cursor != nil {
		if p.cursors <- cursor[0]; cursor[0] == 1 {
			next = []byte{2}
		} else {
			next = nil
		}
	}
	return grid.AppendCursor(pack.AppendUint(pack.AppendArray(nil, 2), 1), next), nil
}
