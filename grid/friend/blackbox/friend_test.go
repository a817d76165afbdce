package friend_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/call"
	"github.com/thronggrid/throng/grid/core/slot/slottest"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/friend"
	"github.com/thronggrid/throng/grid/pack"
	"github.com/thronggrid/throng/grid/record"
	"github.com/thronggrid/throng/grid/session"
)

// change sends a request to add, remove or block friends, and fails the test on error.
func (w *world) change(
	t testing.TB, c grid.Caller, op grid.Operation[*friend.ChangeRequest, friend.ChangeReply], r friend.ChangeRequest,
) {
	t.Helper()
	if _, err := do(w, c, op, &r); err != nil {
		t.Fatal(err)
	}
}

func users(all ...grid.Caller) (r friend.ChangeRequest) {
	for _, c := range all {
		r.Users = append(r.Users, c.User)
	}
	return r
}

// TestMetadata checks that each side of a relationship keeps its own metadata until the relationship ends.
func TestMetadata(t *testing.T) {
	p := newPlayers(t, "ann", "bob")
	w, ann, bob := p.world(t), p.all[0], p.all[1]
	has := func(c grid.Caller, want string) {
		t.Helper()
		if all := w.list(t, c, nil); len(all) != 1 || all[0].Metadata != want {
			t.Errorf("%s has %+v, want %q", c.Username, all, want)
		}
	}
	r := users(bob)
	r.Metadata = `{"from":"work"}`
	w.change(t, ann, friend.Add, r)
	w.change(t, bob, friend.Add, users(ann))
	w.change(t, ann, friend.Add, users(bob))
	has(ann, r.Metadata)
	has(bob, "")
	r.Metadata = `{"from":"school"}`
	w.change(t, ann, friend.Add, r)
	has(ann, r.Metadata)
	r.Metadata, r.Note = `{"from":"home"}`, true
	w.change(t, ann, friend.Add, r)
	has(ann, r.Metadata)
	w.change(t, ann, friend.Block, users(bob))
	w.change(t, ann, friend.Add, r)
	has(ann, "")
	w.change(t, ann, friend.Remove, users(bob))
	w.change(t, ann, friend.Add, r)
	if all := w.list(t, ann, nil); len(all) != 0 {
		t.Errorf("Note created a relationship: %+v", all)
	}
}

// TestAmong lists a user's relationships with chosen players (ListRequest.Among). The reply must be in request order,
// and must not reveal who has blocked the caller.
func TestAmong(t *testing.T) {
	p := newPlayers(t, "ann", "bob", "cat", "dan", "eve")
	w, ann, bob, cat, dan, eve := p.world(t), p.all[0], p.all[1], p.all[2], p.all[3], p.all[4]
	w.change(t, ann, friend.Add, users(bob, cat))
	w.change(t, dan, friend.Add, users(ann))
	w.change(t, eve, friend.Block, users(ann))
	for _, c := range []struct {
		state *friend.State
		want  []grid.ID
	}{{nil, []grid.ID{dan.User, bob.User}}, {new(friend.Sent), []grid.ID{bob.User}}, {new(friend.Friend), nil}} {
		r := friend.ListRequest{State: c.state, Among: users(eve, dan, ann, bob).Users}
		reply, err := do(w, ann, friend.List, &r)
		var got []grid.ID
		for _, e := range reply.Entries {
			got = append(got, e.User)
		}
		if err != nil || !slices.Equal(got, c.want) || reply.Next != nil {
			t.Errorf("in state %v: %v, %v; want %v", c.state, got, err, c.want)
		}
	}
}

// TestOfFriends checks that friends of friends come in the same order for every page size. The user's own friends and
// blocked players must be left out.
func TestOfFriends(t *testing.T) {
	p := newPlayers(t, "ann", "bob", "cat", "dan", "eve", "fay", "gus")
	w := p.world(t)
	befriend := func(a int, others ...int) {
		for _, b := range others {
			w.change(t, p.all[a], friend.Add, users(p.all[b]))
			w.change(t, p.all[b], friend.Add, users(p.all[a]))
		}
	}
	const ann, bob, cat, dan, eve, fay, gus = 0, 1, 2, 3, 4, 5, 6
	befriend(ann, bob, cat)
	befriend(bob, cat, dan, eve, gus)
	befriend(cat, fay, dan)
	w.change(t, p.all[gus], friend.Block, users(p.all[ann]))
	names := map[grid.ID]string{}
	for _, c := range p.all {
		names[c.User] = c.Username
	}
	for limit := range 6 {
		r, got := friend.OfFriendsRequest{Limit: limit}, ""
		for {
			page, err := do(w, p.all[ann], friend.OfFriends, &r)
			if err != nil || limit > 0 && len(page.All) > limit {
				t.Fatalf("%+v, %v", page, err)
			}
			for _, a := range page.All {
				got += names[a.Referrer] + ":" + names[a.User] + " "
			}
			if r.Cursor = page.Next; r.Cursor == nil {
				break
			}
		}
		if got != "bob:dan bob:eve cat:fay cat:dan " {
			t.Errorf("in pages of %d: %s", limit, got)
		}
	}
}

// TestLimits checks that a user cannot exceed RelationsMax. When a user receives too many friend requests, the oldest
// must be dropped.
func TestLimits(t *testing.T) {
	p := newPlayers(t, "ann", "bob", "cat")
	w, ann, bob, cat := p.world(t), p.all[0], p.all[1], p.all[2]
	w.change(t, bob, friend.Add, users(ann))
	fill := func(c grid.Caller, friends, sent, received uint64) {
		t.Helper()
		err := w.services.Records.Update(t.Context(), func(tx record.Tx) error {
			return tx.Put(friend.Counts, &record.Row{Key: []record.Value{record.UUID(c.User)}, Columns: []record.Value{
				record.Uint(friends), record.Uint(sent), record.Uint(received), record.Uint(0)}})
		})
		if err != nil {
			t.Fatal(err)
		}
	}
	fill(ann, friend.RelationsMax, friend.RelationsMax, friend.RelationsMax)
	w.change(t, cat, friend.Add, users(ann))
	if all := w.list(t, ann, nil); len(all) != 1 || all[0].User != cat.User {
		t.Errorf("unexpected result %+v", all)
	}
	if all := w.list(t, bob, nil); len(all) != 0 {
		t.Errorf("the oldest invitation is still there: %+v", all)
	}
	for who, r := range map[string]friend.ChangeRequest{
		"you have reached the limit of 10000 sent requests": users(bob),
		"you have reached the limit of 10000 friends":       users(cat)} {
		_, err := do(w, ann, friend.Add, &r)
		if fault.CodeOf(err) != fault.ResourceExhausted || !strings.Contains(fmt.Sprint(err), who) {
			t.Errorf("%v, want one that says %s", err, who)
		}
	}
	fill(ann, 0, 0, 1)
	fill(cat, friend.RelationsMax, 1, 0)
	r := users(cat)
	if _, err := do(w, ann, friend.Add, &r); fault.CodeOf(err) != fault.ResourceExhausted {
		t.Errorf("the other has too many: %v", err)
	}
}

// TestRefusals checks the error messages for invalid requests, and that unknown users are skipped.
func TestRefusals(t *testing.T) {
	p := newPlayers(t, "ann", "bob")
	w, ann := p.world(t), p.all[0]
	state := friend.Friend
	first, err := do(w, ann, friend.List, &friend.ListRequest{})
	if err != nil || first.Next != nil {
		t.Fatalf("%+v, %v", first, err)
	}
	change := func(op grid.Operation[*friend.ChangeRequest, friend.ChangeReply], r friend.ChangeRequest) error {
		_, err := do(w, ann, op, &r)
		return err
	}
	list := func(r friend.ListRequest) error {
		_, err := do(w, ann, friend.List, &r)
		return err
	}
	of := func(r friend.OfFriendsRequest) error {
		_, err := do(w, ann, friend.OfFriends, &r)
		return err
	}
	unknown := friend.ChangeRequest{Names: []string{"nobody"}}
	for _, c := range []struct {
		err  error
		want string
	}{
		{change(friend.Add, users(ann)), "Cannot add self as friend."},
		{change(friend.Add, friend.ChangeRequest{Names: []string{"bob", "ann"}}), "Cannot add self as friend."},
		{change(friend.Remove, users(ann)), "Cannot delete self."},
		{change(friend.Block, users(ann)), "Cannot block self."},
		{change(friend.Add, friend.ChangeRequest{Names: []string{""}}), "Username must not be empty."},
		{change(friend.Add, unknown), "No valid ID or username was provided."},
		{change(friend.Block, unknown), "No valid ID or username was provided."},
		{change(friend.Remove, unknown), ""},
		{change(friend.Add, users(grid.Caller{User: grid.ID{1}})), ""},
		{change(friend.Add, friend.ChangeRequest{}), ""},
		{change(friend.Add, friend.ChangeRequest{Metadata: "[]"}), "must be a JSON object"},
		{change(friend.Add, friend.ChangeRequest{For: p.all[1].User}), "about another user"},
		{change(friend.Add, friend.ChangeRequest{Names: make([]string, 1000),
			Metadata: `{"a":"` + strings.Repeat("x", 4000) + `"}`}), "use up to 3276"},
		{change(friend.Add, friend.ChangeRequest{Users: make([]grid.ID, 1001)}), "name up to 1000"},
		{list(friend.ListRequest{Limit: 1001}), "limit must be between 1 and 1000."},
		{list(friend.ListRequest{State: new(friend.State(4))}), "state must be between 0 and 3."},
		{list(friend.ListRequest{Cursor: []byte("x")}), "Cursor is invalid."},
		{list(friend.ListRequest{State: &state, Cursor: []byte("\x00xyz")}), "Cursor is invalid."},
		{of(friend.OfFriendsRequest{Limit: 101}), "limit must be between 1 and 100."},
		{of(friend.OfFriendsRequest{Cursor: []byte("x")}), "Cursor is invalid."},
	} {
		if (c.err == nil) != (c.want == "") || !strings.Contains(fmt.Sprint(c.err), c.want) {
			t.Errorf("%v, want one that says %q", c.err, c.want)
		}
	}
	if all := w.list(t, ann, nil); len(all) != 0 {
		t.Errorf("unexpected result %+v", all)
	}
}

// TestTalk checks that a block removes both players from their direct message stream and prevents rejoining.
func TestTalk(t *testing.T) {
	shards := slottest.New()
	p := newPlayersOn(t, shards, "ann", "bob", "cat")
	for i := range p.all {
		c := &p.all[i]
		c.Origin, c.Conn = grid.OriginOf(1, 1), uint64(i+1)
		r := session.OpenRequest{User: c.User, Origin: c.Origin, Conn: c.Conn}
		in := pack.NewCursor(shards.Command(t, grid.SlotOf(c.User[:]), session.KindOpen, &r))
		opened, err := session.DecodeOpenReply(&in)
		if err != nil {
			t.Fatal(err)
		}
		c.Session = opened.Session
	}
	ann, bob, cat := p.all[0], p.all[1], p.all[2]
	enter := func(c grid.Caller, other grid.ID) error {
		_, err := call.Do(t.Context(), p.calls, c, session.Enter,
			&session.TrackRequest{Key: grid.DirectKey(ann.User, other)})
		return err
	}
	streams := func(c grid.Caller) int {
		r, err := call.Do(t.Context(), p.calls, c, session.List, &session.ListRequest{})
		if err != nil {
			t.Fatal(err)
		}
		return len(r.Sessions[0].Keys)
	}
	refused := func(err error) {
		t.Helper()
		if !strings.Contains(fmt.Sprint(err), "User ID not found: Invalid channel target") {
			t.Errorf("%v", err)
		}
	}
	for _, c := range []grid.Caller{ann, bob} {
		if err := enter(c, bob.User); err != nil {
			t.Fatal(err)
		}
	}
	refused(enter(cat, bob.User))
	refused(enter(ann, grid.ID{1}))
	if a, b := streams(ann), streams(bob); a != 1 || b != 1 {
		t.Errorf("they are on %d and %d streams", a, b)
	}
	r := users(ann)
	if _, err := call.Do(t.Context(), p.calls, bob, friend.Block, &r); err != nil {
		t.Fatal(err)
	}
	if a, b := streams(ann), streams(bob); a != 0 || b != 0 {
		t.Errorf("after a block they are on %d and %d streams", a, b)
	}
	refused(enter(ann, bob.User))
	refused(enter(bob, bob.User))
	if err := enter(ann, cat.User); err != nil {
		t.Error(err)
	}
}
