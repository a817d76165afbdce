package friend_test

import (
	"context"
	"reflect"
	"slices"
	"testing"

	"pgregory.net/rapid"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/friend"
	"github.com/thronggrid/throng/grid/notification"
)

// two holds the indexes of two players, with the requester first.
type two [2]int

func (t two) turned() two { return two{t[1], t[0]} }

// told identifies a notification in the model by its sender and code.
type told struct{ by, code int }

// model is a simple reference implementation of friendships, friend requests and blocks.
type model struct {
	invited, blocked, friends map[two]bool   // friendships are stored in both directions
	told                      map[int][]told // stored notifications, by recipient
	ever                      map[int]int    // number of notifications sent to each player
}

func newModel() *model {
	return &model{map[two]bool{}, map[two]bool{}, map[two]bool{}, map[int][]told{}, map[int]int{}}
}

func (m *model) add(t two) {
	switch {
	case m.blocked[t] || m.blocked[t.turned()] || m.friends[t] || m.invited[t]:
	case m.invited[t.turned()]:
		delete(m.invited, t.turned())
		m.friends[t], m.friends[t.turned()] = true, true
		m.tell(t, notification.CodeFriendAccept)
	default:
		m.invited[t] = true
		m.tell(t, notification.CodeFriendRequest)
	}
}

func (m *model) remove(t two) {
	switch {
	case m.blocked[t]:
		delete(m.blocked, t)
	case m.invited[t]:
		m.forget(t, notification.CodeFriendRequest)
		m.end(t)
	case m.friends[t] || m.invited[t.turned()]:
		m.end(t)
		m.tell(t, notification.CodeFriendRemove)
	}
}

func (m *model) block(t two) {
	if m.invited[t] {
		m.forget(t, notification.CodeFriendRequest)
	}
	m.blocked[t] = true
	m.end(t)
}

func (m *model) end(t two) {
	for _, t := range []two{t, t.turned()} {
		delete(m.friends, t)
		delete(m.invited, t)
	}
}

// tell records that player t[0] sent a notification to player t[1]. It replaces any earlier notification with the same
// sender and code.
func (m *model) tell(t two, code int) {
	m.forget(t, code)
	m.told[t[1]] = append(m.told[t[1]], told{t[0], code})
	m.ever[t[1]]++
}

func (m *model) forget(t two, code int) {
	m.told[t[1]] = slices.DeleteFunc(m.told[t[1]], func(x told) bool { return x == told{t[0], code} })
}

// state returns the state that player t[1] has in the friend list of player t[0], or false if t[1] is not listed.
func (m *model) state(t two) (s friend.State, is bool) {
	switch {
	case m.blocked[t]:
		return friend.Blocked, true
	case m.friends[t]:
		return friend.Friend, true
	case m.invited[t]:
		return friend.Sent, true
	case m.invited[t.turned()]:
		return friend.Received, true
	}
	return 0, false
}

// TestModel compares friend lists and notifications with the model after random requests.
func TestModel(t *testing.T) {
	p := newPlayers(t, "ann", "bob", "cat", "dan")
	rapid.Check(t, func(t *rapid.T) {
		w := p.world(t)
		m := newModel()
		act := func(op grid.Operation[*friend.ChangeRequest, friend.ChangeReply], model func(two)) func(*rapid.T) {
			return func(t *rapid.T) {
				at := rapid.Permutation([]int{0, 1, 2, 3}).Draw(t, "players")
				r := friend.ChangeRequest{Users: []grid.ID{w.all[at[1]].User}}
				if rapid.Bool().Draw(t, "two at once") {
					r.Names = []string{w.all[at[2]].Username, w.all[at[1]].Username, "nobody"}
				}
				by := w.all[at[0]]
				if rapid.Bool().Draw(t, "by the server") {
					by, r.For = backend, by.User
				}
				for range rapid.IntRange(1, 2).Draw(t, "times") {
					if _, err := do(w, by, op, &r); err != nil {
						t.Fatal(err)
					}
				}
				model(two{at[0], at[1]})
				if r.Names != nil {
					model(two{at[0], at[2]})
				}
			}
		}
		t.Repeat(map[string]func(*rapid.T){
			"add":    act(friend.Add, m.add),
			"accept": act(friend.Add, m.add),
			"remove": act(friend.Remove, m.remove),
			"block":  act(friend.Block, m.block),
			"":       func(t *rapid.T) { w.check(t, m) },
		})
		gone := rapid.IntRange(0, 3).Draw(t, "deleted")
		if err := friend.DeleteUser(context.Background(), w.services.Records, w.all[gone].User); err != nil {
			t.Fatal(err)
		}
		for i := range w.all {
			m.end(two{gone, i})
			delete(m.blocked, two{gone, i})
			delete(m.blocked, two{i, gone})
		}
		w.check(t, m)
	})
}

// check compares every player's friend list and notifications with the model.
func (w *world) check(t *rapid.T, m *model) {
	for i, c := range w.all {
		want, got := map[grid.ID]friend.State{}, map[grid.ID]friend.State{}
		for j := range w.all {
			if state, is := m.state(two{i, j}); is {
				want[w.all[j].User] = state
			}
		}
		all := w.list(t, c, nil)
		for k, e := range all {
			if got[e.User] = e.State; k > 0 && (e.State < all[k-1].State ||
				e.State == all[k-1].State && e.Updated < all[k-1].Updated) {
				t.Fatalf("out of order: %+v", all)
			}
		}
		if !reflect.DeepEqual(got, want) || len(all) != len(want) {
			t.Fatalf("%s has %v\nwant %v", c.Username, all, want)
		}
		r, err := do(w, c, friend.Count, &friend.CountRequest{Users: []grid.ID{c.User}})
		if err != nil || r.Counts[0] != len(want) {
			t.Fatalf("%s has %v, %v: want %d", c.Username, r.Counts, err, len(want))
		}
		w.checkTold(t, c, m.told[i])
		for j, other := range w.all {
			err := friend.MayMeet(context.Background(), &w.services, c.User, grid.ID{1}, other.User)
			if apart := m.blocked[two{i, j}] || m.blocked[two{j, i}]; apart != (err == friend.ErrApart) {
				t.Fatalf("%s and %s may meet: %v", c.Username, other.Username, err)
			}
		}
	}
}

func (w *world) checkTold(t *rapid.T, c grid.Caller, want []told) {
	r, err := do(w, c, notification.List, &notification.ListRequest{})
	var got []told
	for _, n := range r.Notifications {
		by := slices.IndexFunc(w.all, func(c grid.Caller) bool { return c.User == n.Sender })
		got = append(got, told{by, n.Code})
	}
	if err != nil || !slices.Equal(got, want[:min(len(want), notification.PageMax)]) {
		t.Fatalf("%s received %v, %v: want %v", c.Username, got, err, want)
	}
}

// list reads a player's whole friend list, one entry per page.
func (w *world) list(t failer, c grid.Caller, state *friend.State) (all []friend.Entry) {
	r := friend.ListRequest{State: state, Limit: 1}
	for {
		page, err := do(w, c, friend.List, &r)
		if err != nil {
			t.Fatal(err)
		}
		all = append(all, page.Entries...)
		if r.Cursor = page.Next; r.Cursor == nil {
			return all
		}
	}
}
