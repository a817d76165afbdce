package wallet_test

import (
	"math/rand/v2"
	"sync"
	"testing"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/call"
	"github.com/thronggrid/throng/grid/core/slot/slottest"
	"github.com/thronggrid/throng/grid/wallet"
)

// TestReversalModel compares a reversal with a replay of the right amounts, in which spending stops at zero.
func TestReversalModel(t *testing.T) {
	var s grid.Services
	calls := slottest.New().Client(func(services *grid.Services) { s = *services })
	bad := grid.Source{Function: "daily", Version: 2}
	second := grid.Source{Function: "bonus", Version: 2} // it is reversed first
	for seed := range byte(200) {
		r, user := rand.New(rand.NewPCG(uint64(seed), 0)), grid.ID{1, seed}
		instead := r.Int64N(2) * []int64{10, 10, 0}[seed%3]
		var has, want int64
		for range r.IntN(int(seed) + 2) { // some ledgers have several pages
			c, by := studio, r.Int64N(50)
			c.Source = []grid.Source{bad, {}, {Function: "daily", Version: 1},
				{Function: "shop", Version: 2}}[r.IntN(4)]
			if c.Source == bad {
				by = []int64{1000, 1000, -min(has, 3)}[seed%3] // it pays too much, or charges
				want += instead
			} else if seed%2 == 0 && r.IntN(4) == 0 {
				c.Source, by = second, 700
			} else {
				by = []int64{by, -min(has, by), -r.Int64N(has + 1)}[r.IntN(3)]
				want = max(want+by, 0)
			}
			has += by
			if _, err := call.Do(t.Context(), calls, c, wallet.Update, &wallet.UpdateRequest{
				Changes: []wallet.Change{{User: user, Amounts: wallet.Amounts{"coins": by}}}}); err != nil {
				t.Fatal(err)
			}
		}
		first, err := wallet.Rule{Source: second}.Apply(t.Context(), &s, user, false)
		slottest.Must(t, err)
		has += first.Change["coins"]
		reversal := wallet.Rule{Source: bad}
		if instead != 0 {
			reversal.Instead = wallet.Amounts{"coins": instead}
		}
		if p, err := reversal.Apply(t.Context(), &s, user, true); err != nil || has+p.Change["coins"] != want {
			t.Fatalf("seed %d: the preview changes %d by %+v, %v; want %d", seed, has, p, err, want)
		}
		var operators sync.WaitGroup
		for from := range int64(3) { // overlapping filters
			x := reversal
			x.From, x.Function = from-2, "Daily"
			operators.Go(func() {
				if _, err := x.Apply(t.Context(), &s, user, false); err != nil {
					t.Error(err)
				}
			})
		}
		operators.Wait()
		got, err := call.Do(t.Context(), calls, studio, wallet.Get, &wallet.GetRequest{User: user})
		if err != nil || got.Amounts["coins"] != want {
			t.Fatalf("seed %d: %v, %v; want %d", seed, got.Amounts, err, want)
		}
	}
}

// TestReversalTakesNoMore has a player with 500 coins who gets 1,000 instead of 10, and then further changes.
func TestReversalTakesNoMore(t *testing.T) {
	type change = wallet.Change
	coins := func(n int64) wallet.Amounts { return wallet.Amounts{"coins": n} }
	for name, c := range map[string]struct {
		later []change
		taken int64
	}{
		"a fee of the same function": {[]change{{Amounts: coins(-50)}}, 990},
		"income without an entry":    {[]change{{Amounts: coins(-1500)}, {Amounts: coins(70), NoLedger: true}}, 0},
		"spending noted as import":   {[]change{{Amounts: coins(-1000), Metadata: wallet.ImportMetadata}}, 500},
	} {
		var s grid.Services
		calls, by := slottest.New().Client(func(services *grid.Services) { s = *services }), studio
		for _, x := range append([]change{{Amounts: coins(500)}, {Amounts: coins(1000)}}, c.later...) {
			x.User = grid.ID{1}
			_, err := call.Do(t.Context(), calls, by, wallet.Update, &wallet.UpdateRequest{Changes: []change{x}})
			slottest.Must(t, err)
			by.Source = grid.Source{Function: "daily", Version: 2}
		}
		r := wallet.Rule{Source: by.Source, Instead: coins(10)}
		if done, err := r.Apply(t.Context(), &s, grid.ID{1}, false); err != nil || done.Change["coins"] != -c.taken {
			t.Errorf("%s: %+v, %v", name, done, err)
		}
	}
}
