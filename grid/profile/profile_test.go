package profile_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/thronggrid/throng/durable/recordtest/stores"
	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/account"
	"github.com/thronggrid/throng/grid/core/call"
	"github.com/thronggrid/throng/grid/core/slot/slottest"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/profile"
	"github.com/thronggrid/throng/grid/record"
)

var studio = grid.Caller{User: grid.ID{9}, Server: true}

// world is a test fixture with two players, ann and bob, who have accounts.
type world struct {
	*testing.T
	calls    *call.Client
	ann, bob grid.Caller
}

func newWorld(t *testing.T) *world {
	s := slottest.New()
	s.SetTime(5_000_000)
	w := &world{T: t, calls: s.Client()}
	w.ann, w.bob = w.login("ann"), w.login("bob")
	return w
}

func (w *world) login(name string) grid.Caller {
	w.Helper()
	accounts := account.Client{Calls: w.calls}
	x, _, err := accounts.Login(w.Context(), account.Registration{
		Provider: "custom", ID: name, Name: name}, true)
	if err != nil {
		w.Fatal(err)
	}
	return grid.Caller{User: x.User}
}

func (w *world) update(c grid.Caller, r profile.UpdateRequest) error {
	_, err := call.Do(w.Context(), w.calls, c, profile.Update, &r)
	return err
}

// get fetches profiles with bob as the caller.
func (w *world) get(r profile.GetRequest) []profile.User {
	w.Helper()
	reply, err := call.Do(w.Context(), w.calls, w.bob, profile.Get, &r)
	if err != nil {
		w.Fatal(err)
	}
	return reply.Users
}

// TestProfile checks that an update changes only the given profile fields. Other players must be able to read the
// profile by user id and by username.
func TestProfile(t *testing.T) {
	w := newWorld(t)
	want := profile.User{ID: w.ann.User, Username: "ann", Created: 5_000_000,
		Language: "en", Metadata: "{}"}
	check := func() {
		t.Helper()
		for _, r := range []profile.GetRequest{
			{Users: []grid.ID{w.ann.User, {7}, w.ann.User}}, {Names: []string{"ann", "nobody", "ANN", ""}},
			{Users: []grid.ID{w.ann.User}, Names: []string{"ann"}},
		} {
			got := w.get(r)
			if len(got) == 1 {
				got[0].Updated, want.Updated = 0, 0
			}
			if len(got) != 1 || got[0] != want {
				t.Errorf("got  %+v\nwant %+v", got, want)
			}
		}
	}
	check()
	for _, step := range []struct {
		by     grid.Caller
		r      profile.UpdateRequest
		change func()
	}{
		{w.ann, profile.UpdateRequest{AvatarURL: new("https://example.com/a.png"),
			Language: new("no"), Location: new("Oslo"), Timezone: new("Europe/Oslo")}, func() {
			want.AvatarURL = "https://example.com/a.png"
			want.Language, want.Location, want.Timezone = "no", "Oslo", "Europe/Oslo"
		}},
		{w.ann, profile.UpdateRequest{User: w.ann.User, AvatarURL: new("")}, func() { want.AvatarURL = "" }},
		{studio, profile.UpdateRequest{User: w.ann.User, Metadata: new(`{"clan":"red"}`)},
			func() { want.Metadata = `{"clan":"red"}` }},
		{studio, profile.UpdateRequest{User: w.ann.User, Language: new(""), Location: new("Bergen")},
			func() { want.Language, want.Location = "en", "Bergen" }},
	} {
		if err := w.update(step.by, step.r); err != nil {
			t.Fatalf("%+v: %v", step.r, err)
		}
		step.change()
		check()
	}
}

// TestRefusals checks that invalid requests return a descriptive error and change nothing.
func TestRefusals(t *testing.T) {
	w := newWorld(t)
	long := strings.Repeat("å", grid.TextCharactersMax)
	if err := w.update(w.ann, profile.UpdateRequest{Location: &long}); err != nil {
		t.Errorf("%d characters: %v", grid.TextCharactersMax, err)
	}
	other := new("x")
	for why, c := range map[string]struct {
		by   grid.Caller
		r    profile.UpdateRequest
		want fault.Code
	}{
		"No fields to update":   {w.ann, profile.UpdateRequest{}, fault.InvalidArgument},
		"has 256 characters":    {w.ann, profile.UpdateRequest{Location: new(long + "å")}, fault.InvalidArgument},
		"location is not UTF-8": {w.ann, profile.UpdateRequest{Location: new("\xff")}, fault.InvalidArgument},
		"timezone is not UTF-8": {w.ann, profile.UpdateRequest{Timezone: new("a\x00")}, fault.InvalidArgument},
		"about another user": {w.ann, profile.UpdateRequest{User: w.bob.User, Location: other},
			fault.PermissionDenied},
		"cannot change their": {w.ann, profile.UpdateRequest{Metadata: new("{}")}, fault.PermissionDenied},
		"must specify a user": {studio, profile.UpdateRequest{Location: other}, fault.InvalidArgument},
		"must be a JSON object": {studio, profile.UpdateRequest{User: w.ann.User, Metadata: other},
			fault.InvalidArgument},
		"metadata_bytes_max": {studio, profile.UpdateRequest{User: w.ann.User,
			Metadata: new(`{"a":"` + strings.Repeat("x", grid.MetadataBytesDefault) + `"}`)}, fault.InvalidArgument},
	} {
		err := w.update(c.by, c.r)
		if fault.CodeOf(err) != c.want || !strings.Contains(fmt.Sprint(err), why) {
			t.Errorf("%v, want %v that says %q", err, c.want, why)
		}
	}
	if got := w.get(profile.GetRequest{Users: []grid.ID{w.ann.User}}); len(got) != 1 || got[0].Location != long {
		t.Errorf("there is %+v", got)
	}
	_, err := call.Do(t.Context(), w.calls, w.ann, profile.Get,
		&profile.GetRequest{Users: []grid.ID{{1}}, Names: make([]string, profile.UsersMax)})
	if fault.CodeOf(err) != fault.InvalidArgument {
		t.Errorf("too many users: %v", err)
	}
}

// TestDeleteUser checks that deleting a user's profile is idempotent and does not affect other users.
func TestDeleteUser(t *testing.T) {
	store, err := stores.New(profile.Feature.Tables...)
	if err != nil {
		t.Fatal(err)
	}
	has := func(user byte) (has bool) {
		t.Helper()
		err := store.View(t.Context(), func(r record.Reader) error {
			row, err := r.Get(profile.Table, record.UUID(grid.ID{user}))
			has = row != nil
			return err
		})
		if err != nil {
			t.Fatal(err)
		}
		return has
	}
	profile.Fill(t, store, grid.ID{1}, "Oslo")
	profile.Fill(t, store, grid.ID{2}, "Bergen")
	if !has(1) {
		t.Error("there is no profile")
	}
	for range 2 {
		if err := profile.DeleteUser(t.Context(), store, grid.ID{1}); err != nil {
			t.Fatal(err)
		}
	}
	if has(1) || !has(2) {
		t.Errorf("there is one of the user: %v, and of another: %v", has(1), has(2))
	}
}
