package wallet_test

import (
	"context"
	"errors"
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/call"
	"github.com/thronggrid/throng/grid/core/slot/slottest"
	"github.com/thronggrid/throng/grid/wallet"
)

// economy is three players' wallets, with a model that knows only their changes and the rules in force.
type economy struct {
	*testing.T
	services grid.Services
	calls    *call.Client
	level    uint64
	users    []grid.ID
	changes  map[grid.ID][]*modelChange
}

type modelChange struct {
	source       grid.Source
	coins, right int64
}

func newEconomy(t *testing.T) *economy {
	e := &economy{T: t, level: 6, users: []grid.ID{{1}, {2}, {3}}, changes: map[grid.ID][]*modelChange{}}
	e.calls = slottest.New().Client(func(s *grid.Services) { e.services = *s })
	e.services.FeatureLevel = func() uint64 { return e.level }
	return e
}

func (e *economy) balance(user grid.ID) int64 {
	got, err := call.Do(e.Context(), e.calls, studio, wallet.Get, &wallet.GetRequest{User: user})
	slottest.Must(e.T, err)
	return got.Amounts["coins"]
}

func (e *economy) pay(user grid.ID, function string, version uint64, coins int64) {
	by := studio
	by.Source = grid.Source{Function: function, Version: version}
	_, err := call.Do(e.Context(), e.calls, by, wallet.Update,
		&wallet.UpdateRequest{Changes: []wallet.Change{{User: user, Amounts: wallet.Amounts{"coins": coins}}}})
	slottest.Must(e.T, err)
	e.changes[user] = append(e.changes[user], &modelChange{by.Source, coins, coins})
}

// play makes one change: a reward, a prize, a purchase, spending or a trade.
func (e *economy) play(r *rand.Rand) {
	user, version := e.users[r.IntN(3)], uint64(2+r.IntN(2))
	switch part := r.Int64N(e.balance(user) + 1); r.IntN(5) {
	case 0:
		e.pay(user, "daily", version, 10_000)
	case 1:
		e.pay(user, "prize", version, []int64{3000, 2000, 5}[r.IntN(3)])
	case 2:
		e.pay(user, "purchase", version, 500)
	case 3:
		e.pay(user, "shop", version, -part)
	case 4:
		e.pay(user, "trade", version, -part)
		e.pay(e.users[r.IntN(3)], "trade", version, part)
	}
}

// modelRule is a rule with its meaning.
type modelRule struct {
	wallet.Rule
	right     func(coins int64) int64
	gainsOnly bool // charges keep their earlier rules
}

func randomRule(r *rand.Rand) modelRule {
	typo := 1 + r.Int64N(100)
	rule := []modelRule{
		{wallet.Rule{}, func(int64) int64 { return 0 }, false},
		{wallet.Rule{Withdrawn: true}, func(n int64) int64 { return n }, false},
		{wallet.Rule{Instead: wallet.Amounts{"coins": typo}}, func(int64) int64 { return typo }, true},
		{wallet.Rule{Instead: wallet.Amounts{"coins:3000": 300, "coins:2000": -200}}, func(n int64) int64 {
			if mapped, is := map[int64]int64{3000: 300, 2000: -200}[n]; is {
				return mapped
			}
			return n
		}, true},
	}[r.IntN(4)]
	rule.Functions = [][]string{{"daily"}, {"prize"}, {"trade"}, {"daily", "trade", "prize"}}[r.IntN(4)]
	rule.Versions = [][]uint64{{2}, {3}, {2, 3}}[r.IntN(3)]
	return rule
}

// command applies a rule to some players, as a command does that may be interrupted.
func (e *economy) command(rule modelRule, users []grid.ID) {
	for _, user := range users {
		before := e.balance(user)
		preview, previewErr := rule.Apply(e.Context(), &e.services, user, true)
		_, err := rule.Apply(e.Context(), &e.services, user, false)
		slottest.Must(e.T, errors.Join(previewErr, err))
		if got := e.balance(user) - before; got != preview.Change["coins"] {
			e.Fatalf("the preview was %+v, but the wallet changed by %d", preview, got)
		}
		for _, c := range e.changes[user] {
			selected := slices.Contains(rule.Functions, c.source.Function) &&
				slices.Contains(rule.Versions, c.source.Version)
			if selected && (c.coins >= 0 || !rule.gainsOnly) {
				c.right = rule.right(c.coins)
			}
		}
	}
}

func (e *economy) check(seed uint64) {
	for _, user := range e.users {
		var want, forgiven int64
		for _, c := range e.changes[user] {
			forgiven += max(-want-c.right, 0)
			want = max(want+c.right, 0)
		}
		review, err := wallet.ReviewWallet(e.Context(), &e.services, user, wallet.Rule{})
		if got := e.balance(user); err != nil || got != want || review.Forgiven["coins"] != forgiven ||
			len(review.Pending) > 0 {
			e.Fatalf("seed %d: %d coins, %+v, %v; want %d, and %d forgiven", seed, got, review, err, want, forgiven)
		}
	}
}

// TestRulesDecideTheBalance applies, corrects and withdraws rules in random orders, while the players go on. The
// balances must always equal a model's, which knows nothing of earlier rules or of the order of commands.
func TestRulesDecideTheBalance(t *testing.T) {
	cancelled, cancel := context.WithCancel(t.Context())
	cancel()
	commands := 0
	for seed := range uint64(100) {
		r, e := rand.New(rand.NewPCG(seed, 0)), newEconomy(t)
		for range 12 {
			for range r.IntN(8) {
				e.play(r)
			}
			rule := randomRule(r)
			e.command(rule, e.users[:r.IntN(4)])
			if r.IntN(2) == 0 {
				_, _ = rule.Apply(cancelled, &e.services, e.users[2], false) // it may or may not take effect
				e.command(rule, e.users)
			}
			commands++
			e.check(seed)
		}
	}
	t.Logf("%d rules in 100 economies: every balance equalled the model's", commands)
}

// Below level 6, the oldest rule for an amount stays in force. Such rules keep their meaning afterwards.
func TestEarlierRulesStayValid(t *testing.T) {
	e := newEconomy(t)
	ann := e.users[0]
	apply := func(function string, instead wallet.Amounts, want int64) {
		t.Helper()
		rule := wallet.Rule{Writes: grid.Writes{Source: grid.Source{Function: function, Version: 2}}, Instead: instead}
		if _, err := rule.Apply(t.Context(), &e.services, ann, false); err != nil || e.balance(ann) != want {
			t.Fatalf("%s %v: %d coins, %v; want %d", function, instead, e.balance(ann), err, want)
		}
	}
	e.pay(ann, "daily", 2, 10_000)
	e.pay(ann, "daily", 2, -70)
	e.pay(ann, "prize", 2, 3000)
	e.level = 5
	apply("daily", wallet.Amounts{"coins": 100}, 3030)
	correction := wallet.Rule{Writes: grid.Writes{Source: grid.Source{Function: "daily", Version: 2}},
		Instead: wallet.Amounts{"coins": 80}}
	if _, err := correction.Apply(t.Context(), &e.services, ann, false); err == nil {
		t.Error("a correction without any effect has succeeded")
	}
	apply("daily", wallet.Amounts{"coins": -7}, 3093)
	withdrawal := wallet.Rule{Functions: []string{"daily"}, Versions: []uint64{2}, Withdrawn: true}
	if _, err := withdrawal.Apply(t.Context(), &e.services, ann, false); err == nil {
		t.Error("a node of the last release could not read this rule")
	}
	e.level = 6
	apply("prize", wallet.Amounts{"coins": 300}, 393)
	apply("daily", wallet.Amounts{"coins": 80}, 373) // the charge keeps its rule
	apply("daily", wallet.Amounts{"coins": -5}, 375)
	apply("daily", wallet.Amounts{"gems": 1}, 375)
}

// correct applies a rule for version 2 to the first player, and returns its effect.
func (e *economy) correct(function string, instead wallet.Amounts) wallet.Reversed {
	rule := wallet.Rule{Writes: grid.Writes{Source: grid.Source{Function: function, Version: 2}}, Instead: instead}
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
