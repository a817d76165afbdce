package note_test

import (
	"fmt"
	"testing"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/account"
	"github.com/thronggrid/throng/grid/core/call"
	"github.com/thronggrid/throng/grid/core/slot/slottest"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/note"
)

func TestNotes(t *testing.T) {
	shards, staff := slottest.New(), grid.Caller{Server: true}
	calls := shards.Client(shards.Timed)
	ann := slottest.SignUp(t, calls, "ann").User
	expect := func(want string) {
		t.Helper()
		got := ""
		for r := (note.ListRequest{User: ann, Limit: 1}); got == "" || r.Cursor != nil; {
			page, err := call.Do(t.Context(), calls, staff, note.List, &r)
			for _, n := range page.Notes {
				got += n.Text
			}
			got, r.Cursor = got+fmt.Sprint(" ", fault.CodeOf(err), ";"), page.Next
		}
		if got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
	for i, r := range []note.AddRequest{{User: ann, ID: grid.ID{2}, Text: "a"}, {User: ann, ID: grid.ID{2}, Text: "a"},
		{User: ann, Text: "b"}, {User: ann, Text: " "}, {User: grid.ID{1}, Text: "c"}} {
		shards.SetTime(int64(i))
		if _, err := call.Do(t.Context(), calls, staff, note.Add, &r); (err == nil) != (i < 3) {
			t.Errorf("%+v: %v", r, err)
		}
	}
	expect("b OK;a OK;")
	_, _ = call.Do(t.Context(), calls, staff, note.Remove, &note.RemoveRequest{User: ann, ID: grid.ID{2}})
	expect("b OK;")
	_, _ = call.Do(t.Context(), calls, staff, account.Delete, &account.DeleteRequest{User: ann})
	expect(" OK;")
}

func FuzzRequests(f *testing.F) {
	slottest.FuzzServed(f, map[grid.Kind]grid.Request{
		note.KindAdd:    &note.AddRequest{User: slottest.Player(), Text: "a"},
		note.KindList:   &note.ListRequest{User: slottest.Player()},
		note.KindRemove: &note.RemoveRequest{User: slottest.Player()},
	})
}
