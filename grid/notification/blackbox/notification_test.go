package notification_test

import (
	"cmp"
	"encoding/binary"
	"fmt"
	"slices"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/account"
	"github.com/thronggrid/throng/grid/core/bulk"
	"github.com/thronggrid/throng/grid/core/clock"
	"github.com/thronggrid/throng/grid/core/slot/slottest"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/notification"
	"github.com/thronggrid/throng/grid/record/outbox"
)

func sample(subject string) notification.Notification {
	return notification.Notification{ID: grid.ID([]byte(fmt.Sprintf("%-16s", subject))),
		Subject: subject, Content: "{}", Code: 101, Persistent: true}
}

func (w *world) send(n notification.Notification, users ...grid.ID) int {
	w.Helper()
	r, err := do(w, backend, notification.Send, &notification.SendRequest{Users: users, Notification: n})
	if err != nil {
		w.Fatal(err)
	}
	return r.Users
}

// list fetches one page of the caller's notifications, and returns their subjects and the next cursor.
func (w *world) list(c grid.Caller, limit int, cursor []byte) (subjects string, next []byte) {
	w.Helper()
	r, err := do(w, c, notification.List, &notification.ListRequest{Limit: limit, Cursor: cursor})
	if err != nil {
		w.Fatal(err)
	}
	for _, n := range r.Notifications {
		subjects += n.Subject + " "
	}
	return subjects, r.Next
}

// TestKept checks the order, pagination, deduplication and deletion of stored notifications.
func TestKept(t *testing.T) {
	w := newWorld(t)
	if got, next := w.list(ann, 10, nil); got != "" || next == nil {
		t.Errorf("at first: %q, %v", got, next)
	}
	first, brief := sample("first"), sample("brief")
	first.Content, first.Sender = `{"coins":5}`, bob.User
	w.send(first, ann.User, bob.User)
	w.send(sample("second"), ann.User)
	brief.Persistent = false
	w.send(brief, ann.User)
	w.send(first, ann.User)
	w.send(sample("third"), ann.User)
	got, next := w.list(ann, 2, nil)
	rest, last := w.list(ann, 2, next)
	none, same := w.list(ann, 2, last)
	if got != "first second " || rest != "third " || none != "" || !slices.Equal(last, same) {
		t.Errorf("%q, %q and %q, with cursors %x and %x", got, rest, none, last, same)
	}
	r, err := do(w, ann, notification.List, &notification.ListRequest{Limit: 1})
	if err != nil || len(r.Notifications) != 1 || r.Notifications[0].Created == 0 {
		t.Fatalf("%+v, %v", r, err)
	}
	if first.Created = r.Notifications[0].Created; r.Notifications[0] != first {
		t.Errorf("%+v\nwant %+v", r.Notifications[0], first)
	}
	third := sample("third")
	remove := &notification.DeleteRequest{IDs: []grid.ID{first.ID, third.ID, {77}}}
	for range 2 {
		if _, err := do(w, ann, notification.Delete, remove); err != nil {
			t.Fatal(err)
		}
	}
	w.send(sample("fourth"), ann.User)
	if got, _ := w.list(ann, 0, nil); got != "second fourth " {
		t.Errorf("unexpected result %q", got)
	}
	if got, _ := w.list(ann, 0, last); got != "fourth " {
		t.Errorf("after a deletion, got %q", got)
	}
	if got, _ := w.list(bob, 0, nil); got != "first " {
		t.Errorf("another has %q", got)
	}
}

// TestPushed checks that online users receive pushes, including broadcasts.
func TestPushed(t *testing.T) {
	w := newWorld(t)
	at := w.open(ann.User)
	w.open(backend.User)
	brief := sample("brief")
	brief.Persistent = false
	w.send(brief, ann.User, bob.User)
	other := w.open(bob.User)
	brief.Subject = "all"
	if n := w.send(brief); n != 2 {
		t.Errorf("%d were notified", n)
	}
	heard := func(at grid.Address) (subjects string) {
		for _, n := range w.pushed[at] {
			subjects += n.Subject + " "
		}
		return subjects
	}
	if heard(at) != "brief all " || heard(other) != "all " || len(w.pushed) != 2 {
		t.Errorf("%+v", w.pushed)
	}
}

// hasty is a clock that advances by two seconds on every read.
type hasty struct {
	clock.Clock
	seconds atomic.Int64
}

func (c *hasty) Micros() int64 { return c.seconds.Add(2) * 1_000_000 }

// sendAll broadcasts a notification. It returns how many users were notified, and how many requests that took.
func (w *world) sendAll(n notification.Notification) (told, requests int) {
	w.Helper()
	r := notification.SendRequest{Notification: n}
	for more := true; more; requests++ {
		reply, err := do(w, backend, notification.Send, &r)
		if err != nil {
			w.Fatal(err)
		}
		told += reply.Users
		r.Cursor, more = reply.Next, reply.Next != nil
	}
	return told, requests
}

// TestMany checks that a broadcast split over several requests reaches each user once, even with many users in one
// slot.
func TestMany(t *testing.T) {
	w := newWorld(t)
	w.services.Clock = new(hasty)
	w.begin()
	all := map[grid.Address]bool{}
	for i := uint64(1); len(all) < 250; i++ {
		var user grid.ID
		binary.BigEndian.PutUint64(user[:], i)
		if i <= 100 || grid.SlotOf(user[:]) == 2000 {
			all[w.open(user)] = true
		}
	}
	brief := sample("brief")
	brief.Persistent = false
	if told, requests := w.sendAll(brief); told != len(all) || requests < 2 || len(w.pushed) != len(all) {
		t.Errorf("%d requests notified %d users, on %d connections", requests, told, len(w.pushed))
	}
	for at, got := range w.pushed {
		if len(got) != 1 || !all[at] {
			t.Errorf("%+v received %+v", at, got)
		}
	}
}

// TestKeptForAll checks that a persistent broadcast is stored for every account if one already has it as a personal
// notification. A retry must not push it again.
func TestKeptForAll(t *testing.T) {
	w := newWorld(t)
	w.services.Clock = new(hasty)
	w.begin()
	accounts := account.Client{Calls: w.services.Calls}
	var all []grid.ID
	for i := 0; len(all) < notification.UsersMax+150; i++ {
		id := account.Identity{Provider: account.Custom, ID: fmt.Sprintf("player-%d", i)}
		if user := id.User(); i < notification.UsersMax || grid.SlotOf(user[:]) == 2000 {
			r := account.Registration{Identity: id, Name: id.ID}
			if _, _, err := accounts.Login(t.Context(), r, true); err != nil {
				t.Fatal(err)
			}
			all = append(all, user)
		}
	}
	there := w.open(all[0])
	w.send(sample("gift"), all[1])
	for range 2 {
		if told, requests := w.sendAll(sample("gift")); told != len(all) || requests != 2 {
			t.Errorf("%d requests notified %d of %d users", requests, told, len(all))
		}
	}
	for _, user := range all {
		if got, _ := w.list(grid.Caller{User: user}, 0, nil); got != "gift " {
			t.Fatalf("%v has %q", user, got)
		}
	}
	if len(w.pushed) != 1 || len(w.pushed[there]) != 1 {
		t.Errorf("pushed %+v", w.pushed)
	}
}

// TestOldestGo checks that only the newest BackendKeptMax notifications are kept.
func TestOldestGo(t *testing.T) {
	w := newWorld(t)
	for i := range notification.BackendKeptMax + 2 {
		w.send(sample(fmt.Sprint(i)), ann.User)
	}
	count, from := 0, ""
	for cursor := []byte(nil); ; {
		got, next := w.list(ann, 0, cursor)
		if got == "" {
			break
		}
		if from == "" {
			from, _, _ = strings.Cut(got, " ")
		}
		count += strings.Count(got, " ")
		cursor = next
	}
	if count != notification.BackendKeptMax || from != "2" {
		t.Errorf("%d are left, from %s on", count, from)
	}
	for range 2 {
		if err := notification.DeleteUser(t.Context(), w.services.Records, ann.User); err != nil {
			t.Fatal(err)
		}
	}
	if got, _ := w.list(ann, 0, nil); got != "" {
		t.Errorf("a deleted user has %q", got)
	}
}

// TestPlayersPushOutNothing checks that notifications caused by players never evict backend notifications. When a
// player repeats an action, the new notification must replace the old one and come last in the list.
func TestPlayersPushOutNothing(t *testing.T) {
	w := newWorld(t)
	w.send(sample("reward"), ann.User)
	chat := func(by int) {
		t.Helper()
		from := slottest.SignUp(t, w.services.Calls, fmt.Sprint(by))
		n := notification.Chat(from.User, from.Username)
		err := outbox.Update(t.Context(), &w.services, nil, func(tx *outbox.Tx) error {
			return notification.Add(tx, n, ann.User)
		})
		if err != nil {
			t.Fatal(err)
		}
	}
	chat(1)
	chat(2)
	chat(1)
	if got, _ := w.list(ann, 0, nil); got != "reward 2 wants to chat 1 wants to chat " {
		t.Errorf("unexpected result %q", got)
	}
	for by := range notification.KeptMax {
		chat(by + 3)
	}
	if got, _ := w.list(ann, 2, nil); got != "reward 3 wants to chat " {
		t.Errorf("unexpected result %q", got)
	}
}

// TestRefusals checks the error messages for invalid requests.
func TestRefusals(t *testing.T) {
	w := newWorld(t)
	send := func(c grid.Caller, change func(*notification.Notification)) error {
		n := sample("news")
		change(&n)
		_, err := do(w, c, notification.Send,
			&notification.SendRequest{Users: []grid.ID{ann.User}, Notification: n})
		return err
	}
	list := func(r notification.ListRequest) error {
		_, err := do(w, ann, notification.List, &r)
		return err
	}
	for why, err := range map[string]error{
		"send is only for backends": send(ann, func(*notification.Notification) {}),
		"needs a subject":           send(backend, func(n *notification.Notification) { n.Subject = "" }),
		"use one above 0":           send(backend, func(n *notification.Notification) { n.Code = -8 }),
		"must be a JSON object":     send(backend, func(n *notification.Notification) { n.Content = "[]" }),
		"metadata_bytes_max": send(backend, func(n *notification.Notification) {
			n.Content = `{"a":"` + strings.Repeat("x", grid.MetadataBytesDefault) + `"}`
		}),
		"between 1 and 100.": list(notification.ListRequest{Limit: 101}),
		"Cursor is invalid.": list(notification.ListRequest{Cursor: []byte("x")}),
		"about another user": list(notification.ListRequest{User: bob.User}),
	} {
		if code := fault.CodeOf(err); code != fault.InvalidArgument && code != fault.PermissionDenied ||
			!strings.Contains(fmt.Sprint(err), why) {
			t.Errorf("%v, want one that says %q", err, why)
		}
	}
	if got, _ := w.list(ann, 0, nil); got != "" {
		t.Errorf("unexpected result %q", got)
	}
}

func TestSendMore(t *testing.T) {
	w := newWorld(t)
	a, b := grid.ID{1}, grid.ID{2}
	at := w.open(a)
	r := &notification.SendRequest{Users: []grid.ID{a}, Notification: sample("won"),
		More: []notification.Kept{{User: b, Notification: sample("lost")}, {User: a, Notification: sample("paid")}}}
	for range 2 { // a retry adds nothing
		if reply, err := do(w, backend, notification.Send, r); err != nil || reply.Users != 3 {
			t.Fatal(reply, err)
		}
	}
	for user, want := range map[grid.ID]string{a: "won paid ", b: "lost "} {
		if got, _ := w.list(grid.Caller{User: user}, 10, nil); got != want {
			t.Errorf("%v has %q, want %q", user, got, want)
		}
	}
	if got := w.pushed[at]; len(got) != 2 || got[0].Subject != "won" {
		t.Errorf("the pushes are %+v", got)
	}
	for _, spoil := range []func(){
		func() { r.Users = nil }, // this must not become a broadcast
		func() { r.Users, r.More[1].Content = []grid.ID{a}, "no JSON" },
		func() { r.More = slices.Repeat(r.More[:1], notification.MoreMax+1) },
	} {
		spoil()
		if _, err := do(w, backend, notification.Send, r); fault.CodeOf(err) != fault.InvalidArgument {
			t.Errorf("an invalid request got %v", err)
		}
	}
}

func TestImportedNamesStayDuringTheMove(t *testing.T) {
	w, marker := newWorld(t), account.MoveMarker()
	n := notification.Chat(grid.ID{2}, "gone")
	n.ID = grid.ID{1} // as from Nakama
	err := outbox.Update(t.Context(), &w.services, nil,
		func(tx *outbox.Tx) error { return notification.Add(tx, n, ann.User) })
	for _, want := range []string{"gone", "A deleted player"} {
		err = cmp.Or(err, account.ImportedTombstones.Write(t.Context(), &w.services, []bulk.Item{marker}))
		if got, _ := w.list(ann, 0, nil); err != nil || got != want+" wants to chat " {
			t.Errorf("got %q, %v, want the name %q", got, err, want)
		}
		marker.Value = nil // finishes the move
	}
}
