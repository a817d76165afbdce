package leaderboard

import (
	"testing"

	"github.com/thronggrid/throng/grid"
)

// register is a fake grid.Users with fixed usernames, display names and shadow bans.
type register struct {
	grid.Users
	names    map[grid.ID]grid.Names
	shadowed map[grid.ID]bool
}

func (r register) Names(user grid.ID) grid.Names { return r.names[user] }

func (r register) Shadowed(user grid.ID) bool { return r.shadowed[user] }

// TestNamesOfOwners has a backend write records without usernames. The username and display name must then be fetched
// from the owner's account, but only once. There must be no lookup for an id that cannot have an account.
func TestNamesOfOwners(t *testing.T) {
	ada, ghost, number := grid.UserID("custom", "ada"), grid.UserID("custom", "ghost"), person(3)
	names := grid.Names{Username: "ada", DisplayName: "Countess"}
	for _, stripes := range []int{0, 8} {
		s := newSlots()
		s.level, s.users = 2, register{names: map[grid.ID]grid.Names{ada: names, number: names}}
		create := CreateRequest{Board: "weekly", Operator: Incr, Stripes: stripes}
		if _, err := s.write(&server, KindCreate, 1, &create); err != nil {
			t.Fatal(err)
		}
		s.deliver(2)
		if _, err := s.read(&player, KindInfo, &InfoRequest{Board: "weekly"}); err != nil {
			t.Fatal(err) // The read above caches the stripe layout, so stripes cause no redirects below.
		}
		submit := func(owner grid.ID) (grid.Kind, request) {
			return KindSubmit, &SubmitRequest{Board: "weekly", Owner: owner, Score: 1}
		}
		write := func(owner grid.ID) (grid.Kind, request) {
			return KindWrite, &WriteRequest{Board: "weekly", Owner: owner, Score: 1}
		}
		for i, c := range []struct {
			how       func(grid.ID) (grid.Kind, request)
			owner     grid.ID
			names     grid.Names
			redirects int
		}{
			{submit, ada, names, 2},
			{submit, ada, names, 0},
			{write, ada, names, 0},
			{submit, ghost, grid.Names{}, 2},
			// An owner without an account is looked up on every write, in case the account now exists.
			{write, ghost, grid.Names{}, 2},
			{submit, number, grid.Names{}, 0},
			{write, grid.UserID("device", "1"), grid.Names{}, 2},
		} {
			before := s.redirects
			kind, r := c.how(c.owner)
			if _, err := s.write(&server, kind, int64(3+i), r); err != nil {
				t.Fatal(err)
			}
			page, err := ask(s, &player, KindOwners,
				&OwnersRequest{Board: "weekly", Owners: []grid.ID{c.owner}}, DecodePageReply)
			if err != nil || len(page.Records) != 1 || page.Records[0].Names != c.names {
				t.Errorf("%d stripes, write %d: %+v, %v, want %+v", stripes, i, page, err, c.names)
			}
			if n := s.redirects - before; n != c.redirects {
				t.Errorf("%d stripes, write %d: %d redirects, want %d", stripes, i, n, c.redirects)
			}
		}
	}
}

// TestNamesOfRandomOwners covers version 4 ids, which belong to imported accounts and to groups. They are looked up
// only when the record is created.
func TestNamesOfRandomOwners(t *testing.T) {
	user, group := grid.ID{0: 1, 6: 0x40, 8: 0x80}, grid.ID{0: 2, 6: 0x40, 8: 0x80}
	neighbour := group // a group in the board's own slot, which needs no redirect
	for i := 0; grid.SlotOf(neighbour[:]) != grid.SlotOf("weekly"); i++ {
		neighbour[14], neighbour[15] = byte(i>>8), byte(i)
	}
	s := newSlots()
	s.level, s.users = 3, register{names: map[grid.ID]grid.Names{user: {Username: "ada"}}}
	if _, err := s.write(&server, KindCreate, 1, &CreateRequest{Board: "weekly"}); err != nil {
		t.Fatal(err)
	}
	for i, c := range []struct {
		owner       grid.ID
		given, want string
		redirects   int
	}{{user, "", "ada", 2}, {group, "", "", 2}, {group, "", "", 0}, {neighbour, "guild", "guild", 0}} {
		s.redirects = 0
		r := &WriteRequest{Board: "weekly", Owner: c.owner, Username: c.given}
		got, err := do(s, &server, KindWrite, int64(2+i), r, DecodeWriteReply)
		if err != nil || got.Record.Username != c.want || s.redirects != c.redirects {
			t.Errorf("%+v: got %+v, %v after %d redirects", c, got.Record, err, s.redirects)
		}
	}
}
