package wallet_test

import (
	"maps"
	"strings"
	"testing"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/call"
	"github.com/thronggrid/throng/grid/core/slot/slottest"
	"github.com/thronggrid/throng/grid/profile"
	"github.com/thronggrid/throng/grid/script/backend"
	"github.com/thronggrid/throng/grid/wallet"
)

// economy is three players' wallets.
type economy struct {
	*testing.T
	services grid.Services
	calls    *call.Client
	users    []grid.ID
}

func newEconomy(t *testing.T) *economy {
	e := &economy{T: t, users: []grid.ID{{1}, {2}, {3}}}
	e.calls = slottest.New().Client(func(s *grid.Services) { e.services = *s })
	return e
}

func (e *economy) balance(user grid.ID) int64 { return e.balances(user)["coins"] }

func (e *economy) balances(user grid.ID) wallet.Amounts {
	got, err := call.Do(e.Context(), e.calls, studio, wallet.Get, &wallet.GetRequest{User: user})
	slottest.Must(e.T, err)
	return got.Amounts
}

func (e *economy) pay(user grid.ID, function string, version uint64, coins int64) {
	by := studio
	by.Source = grid.Source{Function: function, Version: version}
	_, err := call.Do(e.Context(), e.calls, by, wallet.Update,
		&wallet.UpdateRequest{Changes: []wallet.Change{{User: user, Amounts: wallet.Amounts{"coins": coins}}}})
	slottest.Must(e.T, err)
}

// Below level 6, the oldest rule for an amount stays in force. Such rules keep their meaning afterwards.
func TestEarlierRulesStayValid(t *testing.T) {
	e := newEconomy(t)
	ann := e.users[0]
	apply := func(function string, instead wallet.Amounts, want int64) {
		t.Helper()
		rule := wallet.Rule{Function: function, Version: 2, Instead: instead}
		if _, err := rule.Apply(t.Context(), &e.services, ann, false); err != nil || e.balance(ann) != want {
			t.Fatalf("%s %v: %d coins, %v; want %d", function, instead, e.balance(ann), err, want)
		}
	}
	e.pay(ann, "daily", 2, 10_000)
	e.pay(ann, "daily", 2, -70)
	e.pay(ann, "prize", 2, 3000)
	for _, old := range []wallet.Entry{
		{Amounts: wallet.Amounts{"coins": -9900}, Reverses: `{"Function":"daily","Version":2,"Instead":{"coins":100}}`},
		{Amounts: wallet.Amounts{"coins": 63}, Reverses: `{"Function":"daily","Version":2,"Instead":{"coins":-7}}`},
	} {
		wallet.StoreAsLevel6(t, e.services.Records, ann, old)
	}
	apply("prize", wallet.Amounts{"coins": 300}, 393)
	apply("daily", wallet.Amounts{"coins": 80}, 373) // the charge keeps its rule
	apply("daily", wallet.Amounts{"coins": -5}, 375)
	apply("daily", wallet.Amounts{"gems": 1}, 375)
}

// correct applies a rule for version 2 to the first player, and returns its effect.
func (e *economy) correct(function string, instead wallet.Amounts) wallet.Reversed {
	rule := wallet.Rule{Function: function, Version: 2, Instead: instead}
	done, err := rule.Apply(e.Context(), &e.services, e.users[0], false)
	slottest.Must(e.T, err)
	return done
}

func (e *economy) change(function string, c wallet.Change) {
	by := studio
	by.Source = grid.Source{Function: function, Version: 2}
	c.User = e.users[0]
	_, err := call.Do(e.Context(), e.calls, by, wallet.Update, &wallet.UpdateRequest{Changes: []wallet.Change{c}})
	slottest.Must(e.T, err)
}

func TestRuleLeavesOtherCurrencies(t *testing.T) {
	e := newEconomy(t)
	e.change("old", wallet.Change{Amounts: wallet.Amounts{"coins": 5000}, NoLedger: true})
	e.change("daily", wallet.Change{Amounts: wallet.Amounts{"coins": 10_000}})
	e.change("shop", wallet.Change{Amounts: wallet.Amounts{"coins": -4000}})
	e.correct("daily", wallet.Amounts{"coins": 10})
	e.change("tick", wallet.Change{Amounts: wallet.Amounts{"energy": 1}, NoLedger: true})
	e.change("loot", wallet.Change{Amounts: wallet.Amounts{"item": 500, "item:42": 100}})
	e.correct("loot", wallet.Amounts{"item": 5})
	done := e.correct("loot", wallet.Amounts{"item:42": 1})
	if len(done.Change) != 1 || done.Change["item:42"] != -99 || e.balance(e.users[0]) != 1010 {
		t.Errorf("got %+v, and %d coins", done, e.balance(e.users[0]))
	}
}

// importBalances replaces a wallet as an import does: by staff, or by server code if there is a source.
func (e *economy) importBalances(user grid.ID, by grid.Source, balances wallet.Amounts) {
	server := backend.Client{Calls: e.calls, Script: true, Source: by}
	batch, err := server.PlanRestore(e.Context(), profile.UpdateRequest{User: user}, balances, nil, nil)
	slottest.Must(e.T, err)
	batch.Profiles = nil // these players have no accounts
	_, err = server.Commit(e.Context(), batch)
	slottest.Must(e.T, err)
}

func (e *economy) annotate(user grid.ID, number uint64, metadata string) {
	_, err := call.Do(e.Context(), e.calls, studio, wallet.Annotate,
		&wallet.AnnotateRequest{User: user, Number: number, Metadata: metadata})
	slottest.Must(e.T, err)
}

func dailyRule(instead wallet.Amounts) wallet.Rule {
	return wallet.Rule{Functions: []string{"daily"}, Versions: []uint64{2}, Instead: instead}
}

// The command applies a rule only if one of its keys matches, so taking back a loser's prize must count as a match.
func TestRepeatedRuleTakesBackALosersPrize(t *testing.T) {
	e := newEconomy(t)
	e.pay(e.users[0], "daily", 2, 0)
	wallet.StoreAsLevel6(t, e.services.Records, e.users[0], wallet.Entry{Amounts: wallet.Amounts{"coins": 100},
		Reverses: `{"Function":"daily","Version":2,"Instead":{"coins":100},"Replaces":true}`})
	done := e.correct("daily", wallet.Amounts{"coins": 100})
	if e.balance(e.users[0]) != 0 || len(done.Matched) != 1 || done.Matched[0] != "coins" {
		t.Errorf("got %+v, and %d coins", done, e.balance(e.users[0]))
	}
}

func TestOldEntryWithSourceAndImportNote(t *testing.T) {
	e := newEconomy(t)
	ann := e.users[0]
	e.pay(ann, "daily", 2, 10_000)
	wallet.StoreAsLevel6(t, e.services.Records, ann, wallet.Entry{Amounts: wallet.Amounts{"coins": 5},
		Metadata: wallet.ImportMetadata, Function: "migrate", Version: 1})
	done := e.correct("daily", wallet.Amounts{"coins": 10})
	if e.balance(ann) != 15 || done.Skipped != 0 || !strings.Contains(done.Doubt, `"import"`) {
		t.Errorf("got %+v, and %d coins", done, e.balance(ann))
	}
}

func TestMappingOfUnusualNames(t *testing.T) {
	e := newEconomy(t)
	e.change("daily", wallet.Change{Amounts: wallet.Amounts{"item:42": 7, "a=b": 3, "5": 1}})
	rule := dailyRule(wallet.Amounts{"a=b:3": 30})
	rule.Currencies = map[string]string{"item:42": "5", "a=b:3": "x:1", "5": "item:42"}
	_, err := rule.Apply(t.Context(), &e.services, e.users[0], false)
	want := wallet.Amounts{"item:42": 1, "a=b": 0, "5": 7, "x:1": 30}
	if got := e.balances(e.users[0]); err != nil || !maps.Equal(got, want) {
		t.Errorf("got %v, %v; want %v", got, err, want)
	}
}
