package wallet_test

import (
	"fmt"
	"maps"
	"strings"
	"testing"

	"github.com/thronggrid/throng/durable/recordtest/stores"
	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/call"
	"github.com/thronggrid/throng/grid/core/slot/slottest"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/record"
	"github.com/thronggrid/throng/grid/wallet"
)

// TestRefusals checks that invalid requests return a descriptive error and change nothing.
func TestRefusals(t *testing.T) {
	calls := slottest.New().Client()
	update := func(c grid.Caller, changes ...wallet.Change) error {
		_, err := call.Do(t.Context(), calls, c, wallet.Update, &wallet.UpdateRequest{Changes: changes})
		return err
	}
	coins := func(user byte, by int64) wallet.Change {
		return wallet.Change{User: grid.ID{user}, Amounts: wallet.Amounts{"coins": by}}
	}
	if err := update(studio, coins(1, 5)); err != nil {
		t.Fatal(err)
	}
	many := wallet.Amounts{}
	for i := range wallet.CurrenciesMax {
		many[fmt.Sprint(i)] = 1
	}
	text := func(n int) string { return strings.Repeat("x", n) }
	for why, c := range map[string]struct {
		changes []wallet.Change
		want    fault.Code
	}{
		"negative value at path 'coins'": {[]wallet.Change{coins(2, 1), coins(1, -6)}, fault.FailedPrecondition},
		"up to 9223372036854775807":      {[]wallet.Change{coins(1, wallet.AmountMax)}, fault.OutOfRange},
		"wallet_currencies_max":          {[]wallet.Change{{User: grid.ID{1}, Amounts: many}}, fault.ResourceExhausted},
		"no currencies":                  {[]wallet.Change{{User: grid.ID{1}}}, fault.InvalidArgument},
		"zero UUID":                      {[]wallet.Change{coins(0, 1)}, fault.InvalidArgument},
		"use up to 100":                  {make([]wallet.Change, wallet.ChangesMax+1), fault.InvalidArgument},
		"must be a JSON object": {[]wallet.Change{{User: grid.ID{1}, Amounts: wallet.Amounts{"coins": 1},
			Metadata: "[]"}}, fault.InvalidArgument},
		"metadata_bytes_max": {[]wallet.Change{{User: grid.ID{1}, Amounts: wallet.Amounts{"coins": 1},
			Metadata: `{"a":"` + text(grid.MetadataBytesDefault) + `"}`}}, fault.InvalidArgument},
		"invalid currency name": {[]wallet.Change{{User: grid.ID{1},
			Amounts: wallet.Amounts{text(wallet.CurrencyBytesMax + 1): 1}}}, fault.InvalidArgument},
	} {
		err := update(studio, c.changes...)
		if fault.CodeOf(err) != c.want || !strings.Contains(fmt.Sprint(err), why) {
			t.Errorf("%v, want %v that says %q", err, c.want, why)
		}
	}
	player := grid.Caller{User: grid.ID{1}}
	if err := update(player, coins(1, 1)); fault.CodeOf(err) != fault.PermissionDenied {
		t.Errorf("a player changes a wallet: %v", err)
	}
	_, err := call.Do(t.Context(), calls, player, wallet.Ledger, &wallet.LedgerRequest{User: player.User})
	if fault.CodeOf(err) != fault.PermissionDenied {
		t.Errorf("a player reads a ledger: %v", err)
	}
	_, err = call.Do(t.Context(), calls, player, wallet.Get, &wallet.GetRequest{User: grid.ID{2}})
	if fault.CodeOf(err) != fault.PermissionDenied {
		t.Errorf("a player looks into another's wallet: %v", err)
	}
	for user, want := range map[byte]wallet.Amounts{1: {"coins": 5}, 2: {}} {
		r, err := call.Do(t.Context(), calls, studio, wallet.Get, &wallet.GetRequest{User: grid.ID{user}})
		if err != nil || !maps.Equal(r.Amounts, want) {
			t.Errorf("user %d has %v, %v, want %v", user, r.Amounts, err, want)
		}
	}
}

func TestLargeWallets(t *testing.T) {
	many := wallet.Amounts{}
	for i := range 101 {
		many[fmt.Sprint(i)] = 1
	}
	calls := slottest.New().Client()
	for _, amounts := range []wallet.Amounts{{"coins": 1 << 53}, {strings.Repeat("x", 65): 1}, many} {
		r := &wallet.UpdateRequest{Changes: []wallet.Change{{User: grid.ID{1}, Amounts: amounts}}}
		if _, err := call.Do(t.Context(), calls, studio, wallet.Update, r); err != nil {
			t.Error(err)
		}
	}
}

// TestSpentCurrencies checks that a full wallet drops currencies with a zero balance to make room for new ones.
func TestSpentCurrencies(t *testing.T) {
	calls := slottest.New().Client()
	var limits grid.Limits
	limits[grid.CurrenciesBound] = 100
	calls.SetStateLimits(limits)
	for week := range 101 {
		for _, by := range []int64{5, -5} {
			_, err := call.Do(t.Context(), calls, studio, wallet.Update, &wallet.UpdateRequest{Changes: []wallet.Change{
				{User: grid.ID{1}, Amounts: wallet.Amounts{fmt.Sprint("tokens of week ", week): by}}}})
			if err != nil {
				t.Fatalf("week %d: %v", week, err)
			}
		}
	}
}

// TestDeleteUser checks that deleting a user removes the wallet and its whole ledger, however long. Deletion must be
// idempotent and must not affect other users.
func TestDeleteUser(t *testing.T) {
	store, err := stores.New(wallet.Feature.Tables...)
	if err != nil {
		t.Fatal(err)
	}
	const entries = 2*wallet.PageEntriesMax + 1
	wallet.Fill(t, store, grid.ID{1}, entries)
	wallet.Fill(t, store, grid.ID{2}, 1)
	count := func(user byte) (n int) {
		t.Helper()
		err := store.View(t.Context(), func(r record.Reader) error {
			page, err := r.Scan(wallet.Entries, record.Range{
				Prefix: []record.Value{record.UUID(grid.ID{user})}, Limit: entries + 1})
			n = len(page.Rows)
			return err
		})
		if err != nil {
			t.Fatal(err)
		}
		return n
	}
	if n := count(1); n != entries {
		t.Errorf("%d entries, want %d", n, entries)
	}
	for range 2 {
		if err := wallet.DeleteUser(t.Context(), store, grid.ID{1}); err != nil {
			t.Fatal(err)
		}
		has, err := wallet.OfUser(t.Context(), store, grid.ID{1})
		if n := count(1); n != 0 || err != nil || len(has) != 0 {
			t.Errorf("%d entries and %v are left, %v", n, has, err)
		}
	}
	if n := count(2); n != 1 {
		t.Errorf("another has %d entries, want 1", n)
	}
}
