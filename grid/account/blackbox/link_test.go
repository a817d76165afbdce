package account_test

import (
	"slices"
	"strings"
	"testing"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/account"
	"github.com/thronggrid/throng/grid/core/call"
	"github.com/thronggrid/throng/grid/core/slot/slottest"
	"github.com/thronggrid/throng/grid/fault"
)

// desk is a test fixture with three callers that try to change ann's account: ann, bob and a backend.
type desk struct {
	*testing.T
	accounts         account.Client
	ann, bob, studio grid.Caller
}

func newDesk(t *testing.T) *desk {
	d := &desk{T: t, accounts: account.Client{Calls: slottest.New().Client()},
		studio: grid.Caller{User: grid.ID{9}, Server: true}}
	for name, c := range map[string]*grid.Caller{"ann": &d.ann, "bob": &d.bob} {
		x, _, err := d.accounts.Login(t.Context(), account.Registration{
			Provider: account.Custom, ID: "custom-" + name, Name: name}, true)
		if err != nil {
			t.Fatal(err)
		}
		c.User = x.User
	}
	return d
}

// step is one request to change ann's account, with its expected outcome.
type step struct {
	by   grid.Caller
	do   string // the action: "rename name", "link provider:id password" or "unlink provider:id"
	want fault.Code
	has  string // ann's expected name and identities
}

func (d *desk) does(steps []step) {
	d.Helper()
	for _, s := range steps {
		what := append(strings.Split(s.do, " "), "")
		provider, id, _ := strings.Cut(what[1], ":")
		i := account.Identity{Provider: provider, ID: id}
		var err error
		switch what[0] {
		case "rename":
			_, err = call.Do(d.Context(), d.accounts.Calls, s.by, account.Rename,
				&account.RenameRequest{User: d.ann.User, Name: what[1]})
		case "link":
			_, err = call.Do(d.Context(), d.accounts.Calls, s.by, account.Link,
				&account.LinkRequest{User: d.ann.User, Identity: i, Password: what[2]})
		case "unlink":
			_, err = call.Do(d.Context(), d.accounts.Calls, s.by, account.Unlink,
				&account.UnlinkRequest{User: d.ann.User, Identity: i})
		}
		if fault.CodeOf(err) != s.want {
			d.Errorf("%s: %v, want %v", s.do, err, s.want)
		}
		x, err := d.accounts.Get(d.Context(), d.ann.User)
		if err != nil {
			d.Fatal(err)
		}
		has := []string{x.Username}
		for _, i := range x.Identities {
			has = append(has, i.Provider+":"+i.ID)
		}
		if want := strings.Split(s.has, " "); !slices.Equal(has, want) {
			d.Errorf("%s: then there is %q, want %q", s.do, has, want)
		}
	}
}

const denied, invalid, taken = fault.PermissionDenied, fault.InvalidArgument, fault.AlreadyExists

// TestRename checks that players can rename themselves and a backend can rename anyone.
func TestRename(t *testing.T) {
	d := newDesk(t)
	d.does([]step{
		{d.ann, "rename anna", fault.OK, "anna custom:custom-ann"},
		{d.studio, "rename Ann", fault.OK, "Ann custom:custom-ann"},
		{d.bob, "rename eve", denied, "Ann custom:custom-ann"},
		{d.ann, "rename bob", taken, "Ann custom:custom-ann"},
		{d.ann, "rename \xff", invalid, "Ann custom:custom-ann"},
		{d.ann, "rename ", invalid, "Ann custom:custom-ann"},
	})
	_, err := call.Do(t.Context(), d.accounts.Calls, d.studio, account.Rename, &account.RenameRequest{Name: "eve"})
	if fault.CodeOf(err) != invalid {
		t.Errorf("the backend renames itself: %v", err)
	}
}

// TestLink checks that players can change their identities, and that a backend can do it for them.
func TestLink(t *testing.T) {
	d := newDesk(t)
	d.does([]step{
		{d.ann, "unlink custom:", denied, "ann custom:custom-ann"},
		{d.ann, "link device:lost-phone", fault.OK, "ann custom:custom-ann device:lost-phone"},
		{d.studio, "link device:next-phone", fault.OK, "ann custom:custom-ann device:lost-phone device:next-phone"},
		{d.studio, "unlink device:", invalid, "ann custom:custom-ann device:lost-phone device:next-phone"},
		{d.studio, "unlink device:lost-phone", fault.OK, "ann custom:custom-ann device:next-phone"},
		{d.studio, "unlink device:lost-phone", denied, "ann custom:custom-ann device:next-phone"},
		{d.bob, "unlink custom:", denied, "ann custom:custom-ann device:next-phone"},
		{d.ann, "unlink email:", fault.OK, "ann custom:custom-ann device:next-phone"},
		{d.ann, "unlink custom:", fault.OK, "ann device:next-phone"},

		{d.bob, "link device:bobs-phone", denied, "ann device:next-phone"},
		{d.ann, "link custom:custom-bob", taken, "ann device:next-phone"},
		{d.ann, "link device:phone", invalid, "ann device:next-phone"},
		{d.ann, "link device:two\tphones", invalid, "ann device:next-phone"},
		{d.ann, "link device:other-phone password", invalid, "ann device:next-phone"},
		{d.studio, "link jwt:subject", invalid, "ann device:next-phone"},
		{d.studio, "unlink jwt:", invalid, "ann device:next-phone"},
	})
}

// TestPassword checks that a backend can reset a player's password.
func TestPassword(t *testing.T) {
	d := newDesk(t)
	d.does([]step{
		{d.ann, "link email:Ann@example.com", invalid, "ann custom:custom-ann"},
		{d.ann, "link email:Ann@example.com forgotten", fault.OK, "ann custom:custom-ann email:ann@example.com"},
		{d.studio, "link email:ann@example.com remembered", fault.OK, "ann custom:custom-ann email:ann@example.com"},
	})
	x, err := d.accounts.Get(t.Context(), d.ann.User)
	if err != nil {
		t.Fatal(err)
	}
	for password, want := range map[string]fault.Code{
		"forgotten": fault.Unauthenticated, "remembered": fault.OK} {
		if err := d.accounts.VerifyPassword(t.Context(), password, x.Secret); fault.CodeOf(err) != want {
			t.Errorf("%s: %v, want %v", password, err, want)
		}
	}
	d.does([]step{{d.ann, "unlink email:ANN@example.com", fault.OK, "ann custom:custom-ann"}})
}

// TestMoveKeepsAWorkingLogin moves an address without a password to an account that has only an address.
func TestMoveKeepsAWorkingLogin(t *testing.T) {
	d := newDesk(t)
	d.does([]step{
		{d.ann, "link email:ann@example.com password", fault.OK, "ann custom:custom-ann email:ann@example.com"},
		{d.ann, "unlink custom:", fault.OK, "ann email:ann@example.com"},
	})
	imported := account.Identity{Provider: account.Email, ID: "bob@example.com"}
	if err := d.accounts.Link(t.Context(), d.bob.User, imported, nil); err != nil {
		t.Fatal(err)
	}
	_, err := call.Do(t.Context(), d.accounts.Calls, d.studio, account.MoveLogin,
		&account.MoveLoginRequest{User: d.ann.User, Identity: imported})
	if fault.CodeOf(err) != fault.FailedPrecondition {
		t.Errorf("the move: %v", err)
	}
	if bob, err := d.accounts.Get(t.Context(), d.bob.User); err != nil || bob.Version != account.FirstVersion {
		t.Errorf("bob was logged out: %+v, %v", bob, err)
	}
}
