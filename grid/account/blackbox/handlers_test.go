package account_test

import (
	"slices"
	"testing"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/account"
	"github.com/thronggrid/throng/grid/core/call"
	"github.com/thronggrid/throng/grid/core/slot/slottest"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/wallet"
)

// TestOperations checks that a backend can find, ban and delete any account, while players are limited to their own.
func TestOperations(t *testing.T) {
	calls, ctx := slottest.New().Client(), t.Context()
	accounts := account.Client{Calls: calls}
	studio := grid.Caller{User: grid.ID{9}, Server: true}
	login := func(name string) (account.Identity, grid.Caller, error) {
		i := account.Identity{Provider: "custom", ID: name}
		x, _, err := accounts.Login(ctx, account.Registration{Identity: i, Name: name}, true)
		if err != nil {
			return i, grid.Caller{}, err
		}
		return i, grid.Caller{User: x.User}, nil
	}
	annID, ann, err := login("ann")
	if err != nil {
		t.Fatal(err)
	}
	_, bob, err := login("bob")
	if err != nil {
		t.Fatal(err)
	}

	const own, denied = fault.OK, fault.PermissionDenied
	for _, c := range []struct {
		by   grid.Caller
		r    account.FindRequest
		want fault.Code
	}{
		{ann, account.FindRequest{}, own}, {ann, account.FindRequest{User: ann.User}, own},
		{bob, account.FindRequest{User: ann.User}, denied}, {bob, account.FindRequest{Name: "ann"}, denied},
		{bob, account.FindRequest{Identity: annID}, denied},
		{studio, account.FindRequest{User: ann.User}, own}, {studio, account.FindRequest{Name: "ann"}, own},
		{studio, account.FindRequest{Identity: annID}, own},
		{studio, account.FindRequest{}, fault.InvalidArgument},
		{studio, account.FindRequest{Name: "ann", User: ann.User}, fault.InvalidArgument},
		{studio, account.FindRequest{Name: "eve"}, fault.NotFound},
	} {
		x, err := call.Do(ctx, calls, c.by, account.Find, &c.r)
		if fault.CodeOf(err) != c.want || err == nil && (x.User != ann.User || x.Username != "ann" ||
			!slices.Equal(x.Identities, []account.Identity{annID})) {
			t.Errorf("%+v: %+v, %v", c.r, x, err)
		}
	}

	ban := func(by grid.Caller, banned bool) error {
		_, err := call.Do(ctx, calls, by, account.Ban, &account.BanRequest{User: bob.User, Banned: banned})
		return err
	}
	if err := ban(bob, false); fault.CodeOf(err) != denied {
		t.Errorf("a player bans: %v", err)
	}
	if err := ban(studio, true); err != nil {
		t.Error(err)
	}
	if _, _, err := login("bob"); err != account.ErrBanned {
		t.Errorf("who is banned logs in: %v", err)
	}
	if err := ban(studio, false); err != nil {
		t.Error(err)
	}
	if _, _, err := login("bob"); err != nil {
		t.Errorf("who is banned no longer: %v", err)
	}
}

// TestDelete checks that deleting an account also deletes the user's database rows. Repeating the deletion must remove
// any rows that were written in between.
func TestDelete(t *testing.T) {
	calls, ctx := slottest.New().Client(), t.Context()
	accounts := account.Client{Calls: calls}
	x, _, err := accounts.Login(ctx, account.Registration{
		Provider: "custom", ID: "ann"}, true)
	if err != nil {
		t.Fatal(err)
	}
	ann, studio := grid.Caller{User: x.User}, grid.Caller{User: grid.ID{9}, Server: true}
	if _, err := call.Do(ctx, calls, grid.Caller{User: grid.ID{2}}, account.Delete,
		&account.DeleteRequest{User: x.User}); fault.CodeOf(err) != fault.PermissionDenied {
		t.Errorf("a player deletes another: %v", err)
	}
	for _, by := range []grid.Caller{ann, studio} {
		if _, err := call.Do(ctx, calls, studio, wallet.Update, &wallet.UpdateRequest{
			Changes: []wallet.Change{{User: x.User, Amounts: wallet.Amounts{"coins": 5}}}}); err != nil {
			t.Fatal(err)
		}
		_, err := call.Do(ctx, calls, by, account.Delete, &account.DeleteRequest{User: x.User})
		if err != nil {
			t.Error(err)
		}
		has, err := call.Do(ctx, calls, studio, wallet.Get, &wallet.GetRequest{User: x.User})
		if err != nil || len(has.Amounts) > 0 {
			t.Errorf("%v is left, %v", has.Amounts, err)
		}
	}
	if _, err := accounts.Get(ctx, x.User); fault.CodeOf(err) != fault.NotFound {
		t.Errorf("the account: %v", err)
	}
}

// TestLogoutAll checks that a global logout revokes earlier tokens.
func TestLogoutAll(t *testing.T) {
	calls, ctx := slottest.New().Client(), t.Context()
	accounts := account.Client{Calls: calls}
	x, _, err := accounts.Login(ctx, account.Registration{
		Provider: "custom", ID: "ann"}, true)
	if err != nil {
		t.Fatal(err)
	}
	_, err = call.Do(ctx, calls, grid.Caller{User: x.User}, account.LogoutAll, &account.LogoutRequest{})
	if err != nil {
		t.Error(err)
	}
	now, err := accounts.Get(ctx, x.User)
	if err != nil || now.Accepts(grid.Grant{Login: grid.ID{1}, Version: x.Version}) ||
		!now.Accepts(grid.Grant{Login: grid.ID{1}, Version: now.Version, Refresh: true}) {
		t.Errorf("%+v, %v", now, err)
	}
}
