package group_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/friend"
	"github.com/thronggrid/throng/grid/group"
	"github.com/thronggrid/throng/grid/notification"
	"github.com/thronggrid/throng/grid/record"
)

// search returns the names of the groups on all pages of a search.
func (w *world) search(r group.ListRequest) (names []string) {
	w.Helper()
	for {
		page := must(w, w.backend, group.List, &r)
		for _, g := range page.Groups {
			names = append(names, g.Name)
		}
		if r.Cursor = page.Next; r.Cursor == nil {
			return names
		}
	}
}

func (w *world) create(by int, r group.CreateRequest) grid.ID {
	w.Helper()
	return must(w, w.players[by], group.Create, &r).Group.ID
}

// TestSearch checks paginated searches for groups by name prefix. It also checks that searches without a name return
// the largest groups first.
func TestSearch(t *testing.T) {
	w := newWorld(t, 3)
	no := group.Texts{Language: "no"}
	for _, r := range []group.CreateRequest{
		{Name: "Owls"}, {Name: "OWLETS", Open: true}, {Name: "owls"}, {Name: "Ørn", Texts: no, Open: true},
		{Name: "Elg", Texts: no}, {Name: "ΟΔΟΣ", Open: true}, {Name: "50% off"},
	} {
		id := w.create(0, r)
		if r.Name == "Ørn" || r.Name == "OWLETS" {
			must(w, w.players[1], group.Join, &group.OneRequest{Group: id})
		}
		if r.Name == "Ørn" {
			must(w, w.players[2], group.Join, &group.OneRequest{Group: id})
		}
	}
	for _, c := range []struct {
		r      group.ListRequest
		sorted bool // sort the results first, because groups of equal size come in random order
		want   string
	}{
		{r: group.ListRequest{Name: "owls"}, sorted: true, want: "Owls owls"},
		{r: group.ListRequest{Name: "OW%"}, sorted: true, want: "OWLETS Owls owls"},
		{r: group.ListRequest{Name: "ørn"}, want: "Ørn"},
		{r: group.ListRequest{Name: "οδος"}, want: "ΟΔΟΣ"},
		{r: group.ListRequest{Name: "50%%"}, want: "50% off"},
		{r: group.ListRequest{Name: "owl"}, want: ""},
		{r: group.ListRequest{Language: "no"}, want: "Ørn Elg"},
		{r: group.ListRequest{Open: new(true)}, want: "Ørn OWLETS ΟΔΟΣ"},
		{r: group.ListRequest{Open: new(true), Language: "en"}, want: "OWLETS ΟΔΟΣ"},
		{r: group.ListRequest{Open: new(true), Members: 2}, want: "OWLETS ΟΔΟΣ"},
		{r: group.ListRequest{Language: "no", Members: 2}, want: "Elg"},
		{r: group.ListRequest{Members: 1}, sorted: true, want: "50% off Elg Owls owls ΟΔΟΣ"},
	} {
		for _, c.r.Limit = range []int{0, 1} {
			got := w.search(c.r)
			if c.sorted {
				slices.Sort(got)
			}
			if strings.Join(got, " ") != c.want {
				t.Errorf("%+v finds %q, want %s", c.r, got, c.want)
			}
		}
	}
}

// TestFrom checks that groups are listed in id order, starting at ListRequest.From.
func TestFrom(t *testing.T) {
	w := newWorld(t, 1)
	for i := range byte(5) {
		w.create(0, group.CreateRequest{ID: grid.ID{10 * (5 - i)}, Name: string('a' + 5 - i)})
	}
	for from, want := range map[byte]string{1: "bcdef", 20: "cdef", 21: "def", 51: ""} {
		for limit := range 4 {
			got := strings.Join(w.search(group.ListRequest{From: grid.ID{from}, Limit: limit}), "")
			if got != want {
				t.Errorf("from %d on: %q, want %q", from, got, want)
			}
		}
	}
	if _, err := do(w, w.backend, group.List, &group.ListRequest{From: grid.ID{1}, Name: "b"}); err == nil {
		t.Error("the name filter was ignored")
	}
}

// TestCursors checks that a pagination cursor is rejected when used with a different list request.
func TestCursors(t *testing.T) {
	w := newWorld(t, 2)
	ann, bob := w.players[0], w.players[1]
	var ids [2]grid.ID
	for i, name := range []string{"Owls", "Elks"} {
		ids[i] = w.create(0, group.CreateRequest{Name: name, Open: true})
		must(w, bob, group.Join, &group.OneRequest{Group: ids[i]})
	}
	groups := must(w, ann, group.List, &group.ListRequest{Limit: 1}).Next
	members := must(w, ann, group.ListMembers, &group.MembersRequest{Group: ids[0], Limit: 1}).Next
	places := must(w, ann, group.Places, &group.PlacesRequest{Limit: 1}).Next
	if len(must(w, ann, group.Places, &group.PlacesRequest{User: ann.User, Cursor: places}).Places) != 1 {
		t.Error("the second page lacks a group")
	}
	_, err1 := do(w, ann, group.List, &group.ListRequest{Members: 5, Cursor: groups})
	_, err2 := do(w, ann, group.ListMembers, &group.MembersRequest{Group: ids[1], Cursor: members})
	_, err3 := do(w, bob, group.Places, &group.PlacesRequest{Cursor: places})
	if err1 != grid.ErrCursor || err2 != grid.ErrCursor || err3 != grid.ErrCursor {
		t.Errorf("%v, %v, %v", err1, err2, err3)
	}
}

// TestRefusals checks the error messages for invalid requests, because games rely on their text.
func TestRefusals(t *testing.T) {
	w := newWorld(t, 2)
	ann, bob := w.players[0], w.players[1]
	owls := w.create(0, group.CreateRequest{Name: "Owls", Most: 1})
	elks := w.create(0, group.CreateRequest{Name: "Elks"})
	long := strings.Repeat("å", grid.TextCharactersMax+1)
	create := func(c *grid.Caller, r group.CreateRequest) error {
		_, err := do(w, c, group.Create, &r)
		return err
	}
	update := func(c *grid.Caller, r group.UpdateRequest) error {
		_, err := do(w, c, group.Update, &r)
		return err
	}
	join := func(c *grid.Caller, id, user grid.ID) error {
		_, err := do(w, c, group.Join, &group.OneRequest{Group: id, User: user})
		return err
	}
	list := func(r group.ListRequest) error {
		_, err := do(w, ann, group.List, &r)
		return err
	}
	_, addStranger := do(w, ann, group.Add, &group.UsersRequest{Group: elks, Users: []grid.ID{{7}}})
	for _, c := range []struct {
		err  error
		code fault.Code
		why  string
	}{
		{create(ann, group.CreateRequest{}), fault.InvalidArgument, "Group name must be set."},
		{create(bob, group.CreateRequest{Name: "Owls"}), fault.AlreadyExists, "Group name is in use."},
		{create(bob, group.CreateRequest{Name: "x", ID: owls}), fault.AlreadyExists, "another group has this id"},
		{create(bob, group.CreateRequest{Name: "x", Most: -1}), fault.InvalidArgument, "max count must be >= 1"},
		{create(bob, group.CreateRequest{Name: long}), fault.InvalidArgument, "256 characters"},
		{create(bob, group.CreateRequest{Name: "x", Metadata: "{}"}),
			fault.PermissionDenied, "metadata"},
		{create(bob, group.CreateRequest{Name: "x", User: ann.User}), fault.PermissionDenied, "about another user"},
		{create(w.backend, group.CreateRequest{Name: "x", User: grid.ID{7}}), fault.InvalidArgument, "users not found"},
		{update(ann, group.UpdateRequest{Group: elks}), fault.InvalidArgument, "Specify at least one field"},
		{update(ann, group.UpdateRequest{Group: elks, Name: new("Owls")}), fault.AlreadyExists, "name is in use."},
		{update(ann, group.UpdateRequest{Group: elks, Metadata: new("{}")}), fault.PermissionDenied, "metadata"},
		{update(ann, group.UpdateRequest{Group: elks, Creator: bob.User}), fault.PermissionDenied, "creator"},
		{update(bob, group.UpdateRequest{Group: elks, Name: new("x")}), fault.NotFound, "allowed to update."},
		{update(ann, group.UpdateRequest{Group: grid.ID{7}, Name: new("x")}), fault.NotFound, "allowed to update."},
		{update(w.backend, group.UpdateRequest{Group: elks, Metadata: new("x")}), fault.InvalidArgument, "JSON object"},
		{join(bob, owls, grid.ID{}), fault.InvalidArgument, "Group is full."},
		{join(bob, grid.ID{7}, grid.ID{}), fault.NotFound, "Group not found."},
		{join(bob, elks, ann.User), fault.PermissionDenied, "about another user"},
		{join(w.backend, elks, grid.ID{7}), fault.InvalidArgument, "users not found"},
		{addStranger, fault.InvalidArgument, "One or more users not found."},
		{list(group.ListRequest{Name: "x", Members: 1}), fault.InvalidArgument, "cannot be combined"},
		{list(group.ListRequest{Limit: group.PageMax + 1}), fault.InvalidArgument, "between 1 and 100"},
		{list(group.ListRequest{Cursor: []byte("x")}), fault.InvalidArgument, "Cursor is invalid."},
	} {
		if fault.CodeOf(c.err) != c.code || !strings.Contains(fmt.Sprint(c.err), c.why) {
			t.Errorf("%v, want %v that says %q", c.err, c.code, c.why)
		}
	}
}

// TestAdmit checks that only a group's members may join its stream.
func TestAnUnreachableMemberLimitIsRefused(t *testing.T) {
	w := newWorld(t, 1)
	const huge = group.MembersMax + 1
	player := w.players[0]
	nakama, script := *player, *player
	nakama.Nakama = true
	script.Script = true
	if _, err := do(w, player, group.Create, &group.CreateRequest{Name: "a", Most: huge}); err == nil {
		t.Error("the group was created")
	}
	for name, c := range map[string]*grid.Caller{"nakama": &nakama, "script": &script} {
		id := must(w, c, group.Create, &group.CreateRequest{Name: name, Most: huge}).Group.ID
		must(w, player, group.Update, &group.UpdateRequest{Group: id, Most: huge}) // unchanged
		must(w, player, group.Update, &group.UpdateRequest{Group: id, Most: group.MembersMax})
		if _, err := do(w, w.backend, group.Update, &group.UpdateRequest{Group: id, Most: huge}); err == nil {
			t.Error("the limit was raised")
		}
		must(w, c, group.Update, &group.UpdateRequest{Group: id, Most: huge})
	}
}

func TestAdmit(t *testing.T) {
	w := newWorld(t, 2)
	id := w.create(0, group.CreateRequest{Name: "Owls"})
	must(w, w.players[1], group.Join, &group.OneRequest{Group: id})
	key := grid.AppendKey(nil, grid.StreamGroup, id[:])
	admit := func(i int) fault.Code {
		return fault.CodeOf(group.Feature.Admit(t.Context(), grid.Services{Records: w.store}, w.players[i], key))
	}
	if in, asks := admit(0), admit(1); in != fault.OK || asks != fault.InvalidArgument {
		t.Errorf("a member: %v, a requester: %v", in, asks)
	}
	must(w, w.players[0], group.Add, &group.UsersRequest{Group: id, Users: []grid.ID{w.players[1].User}})
	if code := admit(1); code != fault.OK {
		t.Errorf("an added member: %v", code)
	}
}

// TestNotifications checks that a join request notifies each admin once, and that accepting it notifies the user once.
// Withdrawing a request must delete its notifications.
func TestNotifications(t *testing.T) {
	w := newWorld(t, 2)
	ann, bob := w.players[0], w.players[1]
	id := w.create(0, group.CreateRequest{Name: "Owls"})
	for range 3 {
		must(w, bob, group.Join, &group.OneRequest{Group: id})
		must(w, bob, group.Leave, &group.OneRequest{Group: id})
	}
	for range 2 {
		must(w, bob, group.Join, &group.OneRequest{Group: id})
	}
	of := &group.UsersRequest{Group: id, Users: []grid.ID{bob.User}}
	must(w, ann, group.Add, of)
	must(w, ann, group.Kick, of)
	for range 2 {
		must(w, ann, group.Add, of)
	}
	told := map[grid.ID]int{}
	err := w.store.View(t.Context(), func(r record.Reader) error {
		page, err := r.Scan(notification.Table, record.Range{Limit: 10})
		for _, row := range page.Rows {
			told[row.Key[0].UUID()]++
		}
		return err
	})
	if err != nil || told[ann.User] != 1 || told[bob.User] != 1 {
		t.Errorf("%v, %v", told, err)
	}
}

// TestBlocks checks that a block suppresses group notifications between two players.
func TestBlocks(t *testing.T) {
	w := newWorld(t, 2)
	ann, bob := w.players[0], w.players[1]
	must(w, ann, friend.Block, &friend.ChangeRequest{Users: []grid.ID{bob.User}})
	hers, his := w.create(0, group.CreateRequest{Name: "Owls"}), w.create(1, group.CreateRequest{Name: "Trolls"})
	must(w, bob, group.Add, &group.UsersRequest{Group: his, Users: []grid.ID{ann.User}})
	must(w, bob, group.Join, &group.OneRequest{Group: hers})
	for table, want := range map[*record.Table]int{notification.Table: 0, group.Members: 4} {
		var rows int
		err := w.store.View(t.Context(), func(r record.Reader) error {
			page, err := r.Scan(table, record.Range{Limit: 10})
			rows = len(page.Rows)
			return err
		})
		if err != nil || rows != want {
			t.Errorf("%s has %d rows, want %d: %v", table.Name, rows, want, err)
		}
	}
}

// TestDeleteUser checks that a group keeps a superadmin for as long as it has members.
func TestDeleteUser(t *testing.T) {
	w := newWorld(t, 4)
	id := w.create(0, group.CreateRequest{Name: "Owls"})
	all := []grid.ID{w.players[1].User, w.players[2].User}
	must(w, w.players[0], group.Add, &group.UsersRequest{Group: id, Users: all})
	must(w, w.players[0], group.Rank, &group.RankRequest{Group: id, Users: all[1:], State: group.Admin})
	must(w, w.players[3], group.Join, &group.OneRequest{Group: id}) // this join request is never accepted
	for left, heir := range []int{2, 1, -1} {
		gone := []int{0, 2, 1}[left]
		for range 2 {
			if err := group.DeleteUser(t.Context(), w.store, w.players[gone].User); err != nil {
				t.Fatal(err)
			}
		}
		groups := must(w, w.backend, group.Get, &group.GetRequest{Groups: []grid.ID{id}}).Groups
		members := must(w, w.backend, group.ListMembers, &group.MembersRequest{Group: id}).Members
		if heir < 0 {
			if len(groups)+len(members) > 0 || len(w.search(group.ListRequest{Name: "%"})) > 0 {
				t.Errorf("nobody is in it, and there are %+v and %+v", groups, members)
			}
			continue
		}
		if len(groups) != 1 || groups[0].Members != 2-left || members[0].User != w.players[heir].User ||
			members[0].State != group.Superadmin {
			t.Errorf("%d is gone, and there are %+v and %+v", gone, groups, members)
		}
	}
	w.create(1, group.CreateRequest{Name: "Owls"}) // the deleted group's name can be reused
}
