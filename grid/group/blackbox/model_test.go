package group_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"pgregory.net/rapid"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/chat"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/group"
)

// verb is an admin request, such as a kick, and its expected effect. The fields superadmin and admin are transition
// tables for a caller with that role. Character i is the new state of a target user who was in state i (0 to 4). The
// last character applies to a non-member, a state written as "-".
type verb struct {
	superadmin, admin string
	ask               func(w *world, by *grid.Caller, id grid.ID, users []grid.ID) error
	once              bool // the request is not idempotent
	note              chat.Note
}

func deals(op grid.Operation[*group.UsersRequest, group.Done]) func(*world, *grid.Caller, grid.ID, []grid.ID) error {
	return func(w *world, by *grid.Caller, id grid.ID, users []grid.ID) error {
		_, err := do(w, by, op, &group.UsersRequest{Group: id, Users: users})
		return err
	}
}

func ranks(to group.State, up bool) func(*world, *grid.Caller, grid.ID, []grid.ID) error {
	return func(w *world, by *grid.Caller, id grid.ID, users []grid.ID) error {
		_, err := do(w, by, group.Rank, &group.RankRequest{Group: id, Users: users, State: to, Up: up})
		return err
	}
}

const states = "01234-"

var verbs = map[string]verb{
	"add":           {superadmin: "012242", admin: "012242", ask: deals(group.Add), note: chat.NoteAdded},
	"kick":          {superadmin: "------", admin: "01----", ask: deals(group.Kick), note: chat.NoteKicked},
	"ban":           {superadmin: "44444-", admin: "01444-", ask: deals(group.Ban), note: chat.NoteBanned},
	"promote":       {superadmin: "00134-", admin: "01134-", ask: ranks(group.None, true), once: true},
	"demote":        {superadmin: "12234-", admin: "02234-", ask: ranks(group.None, false), once: true},
	"to superadmin": {superadmin: "00034-", admin: "01234-", ask: ranks(group.Superadmin, false)},
	"to admin":      {superadmin: "11134-", admin: "01134-", ask: ranks(group.Admin, false)},
	"to member":     {superadmin: "22234-", admin: "02234-", ask: ranks(group.Member, false)},
}

// model is the expected state of a group and of each player's membership.
type model struct {
	*world
	id    grid.ID
	stand []byte // each player's membership: Nakama's state number as a digit, or '-' for none
	open  bool
	most  int
	said  []note // system messages in the group's channel
	left  int    // number of removals from the group's stream
}

func in(state byte) bool { return state >= '0' && state <= '2' }

func (m *model) count(is func(byte) bool) (n int) {
	for _, state := range m.stand {
		if is(state) {
			n++
		}
	}
	return n
}

func (m *model) isLast(i int) bool {
	return m.stand[i] == '0' && m.count(func(s byte) bool { return s == '0' }) == 1
}

// move changes player i's membership state in the model. n is the expected system message, or 0 for a promotion or
// demotion.
func (m *model) move(i int, to byte, n chat.Note) {
	was := m.stand[i]
	m.stand[i] = to
	if in(was) && !in(to) {
		m.left++
	}
	if was == to || !in(was) && !in(to) {
		return
	}
	if n == 0 {
		if n = chat.NotePromoted; to > was {
			n = chat.NoteDemoted
		}
	}
	m.said = append(m.said, note{n, m.players[i].User})
}

func (m *model) clone() *model {
	next := *m
	next.stand, next.said = slices.Clone(m.stand), slices.Clone(m.said)
	return &next
}

// act applies an admin request to the model. The by argument is the caller's player index, or -1 for the backend.
func (m *model) act(v verb, by int, users []int) (next *model, why string) {
	becomes := v.superadmin
	if by >= 0 && m.stand[by] != '0' {
		if becomes = v.admin; m.stand[by] != '1' {
			return m, "Group not found or permission denied."
		}
	}
	next = m.clone()
	for _, i := range users {
		to := becomes[strings.IndexByte(states, next.stand[i])]
		if i == by || next.isLast(i) {
			continue
		}
		if in(to) && !in(next.stand[i]) && next.count(in) == m.most {
			return m, "Group is full."
		}
		next.move(i, to, v.note)
	}
	return next, ""
}

func (m *model) join(i int) (next *model, why string) {
	next = m.clone()
	switch {
	case m.stand[i] != '-' && (m.stand[i] != '3' || !m.open):
		return m, ""
	case m.count(in) == m.most:
		return m, "Group is full."
	case m.open:
		next.move(i, '2', chat.NoteJoined)
	default:
		next.move(i, '3', 0)
	}
	return next, ""
}

func (m *model) leave(i int) (next *model, why string) {
	next = m.clone()
	switch {
	case m.stand[i] == '4':
	case m.isLast(i) && m.count(in) > 1:
		return m, "Cannot leave group when you are the last superadmin."
	default:
		next.move(i, '-', chat.NoteLeft)
	}
	return next, ""
}

// found creates a group with player i as its superadmin.
func (m *model) found(t *rapid.T, i int) {
	m.open, m.most = rapid.Bool().Draw(t, "open"), rapid.IntRange(1, 4).Draw(t, "most")
	m.id[0]++ // use a new id, because the previous group's channel still exists
	m.said, m.left = nil, len(m.slots.left)
	r := group.CreateRequest{ID: m.id, Name: "owls", Open: m.open, Most: m.most}
	for range 2 {
		g := must(m.world, m.players[i], group.Create, &r).Group
		if g.ID != m.id || g.Creator != m.players[i].User || g.Members != 1 {
			t.Fatalf("created: %+v", g)
		}
	}
	m.stand = []byte(strings.Repeat("-", len(m.players)))
	m.stand[i] = '0'
}

// TestModel compares memberships, system messages and stream removals with the model after random requests. It also
// checks that requests are idempotent.
func TestModel(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		m := &model{world: newWorld(t, 5)}
		m.found(t, 0)
		player := rapid.IntRange(0, len(m.players)-1)
		steps := map[string]func(*rapid.T){
			"": func(t *rapid.T) { m.check(t) },
			"join": func(t *rapid.T) {
				i := player.Draw(t, "player")
				m.ask(t, false, func() error {
					_, err := do(m.world, m.players[i], group.Join, &group.OneRequest{Group: m.id})
					return err
				}, func(m *model) (*model, string) { return m.join(i) })
			},
			"leave": func(t *rapid.T) {
				i := player.Draw(t, "player")
				m.ask(t, false, func() error {
					_, err := do(m.world, m.players[i], group.Leave, &group.OneRequest{Group: m.id})
					return err
				}, func(m *model) (*model, string) { return m.leave(i) })
				if m.count(in) == 0 {
					m.gone(t)
					m.found(t, i)
				}
			},
			"delete": func(t *rapid.T) {
				i := player.Draw(t, "player")
				r, err := do(m.world, m.players[i], group.Delete, &group.DeleteRequest{Group: m.id})
				if m.stand[i] != '0' {
					if fault.CodeOf(err) != fault.InvalidArgument {
						t.Fatalf("%c deletes the group: %v", m.stand[i], err)
					}
					return
				}
				if err != nil || !r.Deleted {
					t.Fatal("not deleted:", err)
				}
				m.left += m.count(in)
				m.gone(t)
				m.found(t, i)
			},
		}
		for name, v := range verbs {
			steps[name] = func(t *rapid.T) {
				by := rapid.IntRange(-1, len(m.players)-1).Draw(t, "by")
				users := rapid.SliceOfN(player, 0, 3).Draw(t, "users")
				caller, ids := m.backend, []grid.ID{}
				if by >= 0 {
					caller = m.players[by]
				}
				for _, i := range users {
					ids = append(ids, m.players[i].User)
				}
				m.ask(t, v.once, func() error { return v.ask(m.world, caller, m.id, ids) },
					func(m *model) (*model, string) { return m.act(v, by, users) })
			}
		}
		t.Repeat(steps)
	})
}

// ask sends a request and compares its error with the model's. Unless once is set, it sends the request again to check
// idempotence.
func (m *model) ask(t *rapid.T, once bool, ask func() error, want func(*model) (*model, string)) {
	next, why := want(m)
	for i := range 2 {
		err := ask()
		if i == 0 && (err == nil) != (why == "") || err != nil && !strings.HasSuffix(fmt.Sprint(err), why) {
			t.Fatalf("%s: %v, want %q", m.stand, err, why)
		}
		if once || i > 0 {
			break
		}
	}
	*m = *next
}

// gone checks that nothing is left of the group.
func (m *model) gone(t *rapid.T) {
	if r := must(m.world, m.backend, group.Get, &group.GetRequest{Groups: []grid.ID{m.id}}); len(r.Groups) > 0 {
		t.Fatalf("there still is %+v", r.Groups)
	}
	for state := group.Superadmin; state <= group.Banned; state++ {
		r := must(m.world, m.backend, group.ListMembers, &group.MembersRequest{Group: m.id, State: state})
		if len(r.Members) > 0 {
			t.Fatalf("there still are %+v", r.Members)
		}
	}
	if len(m.slots.left) != m.left {
		t.Fatalf("%d users were taken off the stream, want %d", len(m.slots.left), m.left)
	}
}

func (m *model) check(t *rapid.T) {
	got := []byte(strings.Repeat("-", len(m.players)))
	for i, p := range m.players {
		for state := group.Superadmin; state <= group.Banned; state++ {
			r := must(m.world, p, group.Places, &group.PlacesRequest{State: state})
			for _, place := range r.Places {
				if place.Group.ID != m.id || place.State != state || place.Group.Members != m.count(in) {
					t.Fatalf("%+v, want %d members", place, m.count(in))
				}
				got[i] = states[state.Number()]
			}
		}
	}
	if string(got) != string(m.stand) || !strings.Contains(string(got), "0") {
		t.Fatalf("all stand as %s, want %s", got, m.stand)
	}
	said := m.notes(m.id)
	if !slices.Equal(said, m.said[max(0, len(m.said)-100):]) || len(m.slots.left) != m.left {
		t.Fatalf("in the channel is %v\nwant %v\n%d have left the stream, want %d",
			said, m.said, len(m.slots.left), m.left)
	}
}
