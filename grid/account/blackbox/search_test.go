package account_test

import (
	"cmp"
	"fmt"
	"strings"
	"testing"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/account"
	"github.com/thronggrid/throng/grid/core/call"
	"github.com/thronggrid/throng/grid/core/slot/slottest"
	"github.com/thronggrid/throng/grid/fault"
)

func TestSearch(t *testing.T) {
	shards, ctx, backend := slottest.New(), t.Context(), grid.Caller{Server: true}
	calls := shards.Client()
	accounts, users := account.Client{Calls: calls}, map[string]grid.ID{}
	shards.SetLevel(2) // the accounts have an old release's format
	for name, display := range map[string]string{"Ann": "Annie", "anna": "", "ANTON": "anton", "bob": "Andy",
		"Jörg": "Straße", "odysseus": "ΟΔΥΣΣΕΥΣ", "İpek": "王小明", "50%": ""} {
		email := account.Identity{Provider: account.Email, ID: strings.ToLower(name) + "@example.com"}
		x, _, err := accounts.Login(ctx, account.Registration{Identity: email, Name: name}, true)
		if err != nil || accounts.SetDisplayName(ctx, x.User, display) != nil {
			t.Fatal(name, err)
		}
		users[name] = x.User
	}
	refused := func(by grid.Caller, r account.SearchRequest, want fault.Code) {
		t.Helper()
		if _, err := call.Do(ctx, calls, by, account.Search, &r); fault.CodeOf(err) != want {
			t.Errorf("%+v: %v, want %v", r, err, want)
		}
	}
	shards.SetLevel(7)
	refused(grid.Caller{User: users["bob"]}, account.SearchRequest{}, fault.PermissionDenied)
	for _, r := range []account.SearchRequest{{Field: "id"}, {Limit: 101}, {Text: "a\x00"}, {Text: "\xff"},
		{Text: strings.Repeat("a", 256)}, {Cursor: []byte("from another search")}} {
		refused(backend, r, fault.InvalidArgument)
	}
	finds := func(text, field, want string) {
		t.Helper()
		got := ""
		for r := (account.SearchRequest{Text: text, Field: field, Limit: 2}); got == "" || r.Cursor != nil; {
			page, err := call.Do(ctx, calls, backend, account.Search, &r)
			if err != nil {
				t.Fatal(err)
			}
			var names []string
			for _, u := range page.Users {
				names = append(names, u.Username)
			}
			got, r.Cursor = got+fmt.Sprint(names), page.Next
		}
		if got != want {
			t.Errorf("%q by %q: the pages are %s, want %s", text, field, got, want)
		}
	}
	finds("aN", "", "[bob Ann][anna ANTON]")
	finds("an", "username", "[Ann anna][ANTON]")
	finds("an", "display_name", "[bob Ann][ANTON]")
	finds("BOB@example.com", "email", "[bob]")
	finds("bob@", "email", "[]")
	for text, want := range map[string]string{"JÖ": "Jörg", "jo\u0308": "Jörg", "jo": "Jörg",
		"STRASS": "Jörg",
		"οδυς":   "odysseus", "ip": "İpek", "王": "İpek", "%": "", "50%": "50%", "bob@example.com": ""} {
		finds(text, "", "["+want+"]")
	}
	if err := cmp.Or(accounts.Rename(ctx, users["anna"], "zoe"), accounts.Delete(ctx, users["Ann"]),
		accounts.SetDisplayName(ctx, users["bob"], "")); err != nil {
		t.Fatal(err)
	}
	finds("an", "", "[ANTON]")
	finds("z", "", "[zoe]")
	finds("ann@example.com", "email", "[]")
}
