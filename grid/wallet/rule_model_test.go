package wallet_test

import (
	"context"
	"encoding/json"
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/call"
	"github.com/thronggrid/throng/grid/core/slot/slottest"
	"github.com/thronggrid/throng/grid/record"
	"github.com/thronggrid/throng/grid/wallet"
)

// TestRulesDecideTheBalance applies, corrects and withdraws rules in random orders, while the players go on and the
// cluster is upgraded. The balances must always equal a model's, which knows only what each change should be now.
func TestRulesDecideTheBalance(t *testing.T) {
	for seed := range uint64(150) {
		t.Run(fmt.Sprint(seed), func(t *testing.T) {
			m := &model{economy: newEconomy(t), random: rand.New(rand.NewPCG(seed, 0)),
				changes: map[grid.ID][]*modelChange{}}
			oldRounds := m.random.IntN(5)
			for round := range 14 {
				m.oldRelease = round < oldRounds
				m.round()
			}
		})
	}
}

type model struct {
	*economy
	random     *rand.Rand
	oldRelease bool // the node in use is of the release with feature level 6
	changes    map[grid.ID][]*modelChange
}

type modelChange struct {
	source   grid.Source
	written  wallet.Amounts
	right    map[string]modelAmount // by the currency that was written
	imported wallet.Amounts         // the balances, if the change is an import
	hasNote  bool                   // it was made with the metadata of an import
	byHand   bool                   // a credit by staff or a backend
}

type modelAmount struct {
	currency   string
	amount     int64
	losersGain bool // the old release has paid for a change of zero
}

func pick[T any](r *rand.Rand, values ...T) T { return values[r.IntN(len(values))] }

func (m *model) round() {
	for range m.random.IntN(10) {
		m.play()
	}
	rule := m.randomRule()
	for _, user := range m.users[:m.random.IntN(4)] { // a command may be interrupted
		m.command(rule, user)
	}
	if !m.oldRelease && m.random.IntN(2) == 0 {
		cancelled, cancel := context.WithCancel(m.Context())
		cancel()
		_, _ = rule.Apply(cancelled, &m.services, m.users[2], false) // it may or may not take effect
		for _, user := range m.users {
			m.command(rule, user)
		}
	}
	for _, user := range m.users {
		m.check(rule, user)
	}
}

// randomMetadata includes the notes by which the old release recognised its own entries.
func (m *model) randomMetadata() string {
	return pick(m.random, "", "", "", "", `{"for":"a win"}`, wallet.ImportMetadata, `{"reason":"reversal"}`,
		`{"gift":"sorry"}`, `{"admin_request":"1"}`)
}

// play makes one random change.
func (m *model) play() {
	user := pick(m.random, m.users...)
	currency := pick(m.random, "coins", "coins", "gems")
	part := m.random.Int64N(m.balances(user)[currency] + 1)
	version := pick[uint64](m.random, 2, 3)
	run := func(function string, user grid.ID, amounts wallet.Amounts) {
		m.update(user, grid.Source{Function: function, Version: version}, amounts, m.randomMetadata())
	}
	switch m.random.IntN(14) {
	case 0, 1:
		run("daily", user, wallet.Amounts{currency: 10_000})
	case 2, 3, 4:
		run("prize", user, wallet.Amounts{currency: pick[int64](m.random, 3000, 2000, 5, 0, 0)})
	case 5:
		run("prize", user, wallet.Amounts{"gems": 3000, "coins": -min(m.balance(user), 20)})
	case 6:
		run("purchase", user, wallet.Amounts{currency: 500})
	case 7, 8:
		run("shop", user, wallet.Amounts{currency: -part})
	case 9:
		run("trade", user, wallet.Amounts{currency: -part})
		run("trade", pick(m.random, m.users...), wallet.Amounts{currency: part})
	case 10:
		metadata := `{"admin_request":"1"}`
		if !m.oldRelease { // the old release cannot tell a backend's notes from its own
			metadata = m.randomMetadata()
		}
		m.update(user, grid.Source{}, wallet.Amounts{currency: 810}, metadata).byHand = true
	case 11:
		m.gift(user, pick(m.random, grid.Source{}, grid.Source{Function: "daily", Version: version}))
	case 12:
		m.editMetadata(user)
	case 13:
		if m.random.IntN(2) == 0 {
			m.importWallet(user, pick(m.random, grid.Source{}, grid.Source{Function: "migrate", Version: version}))
		}
	}
}

func (m *model) record(user grid.ID, source grid.Source, amounts wallet.Amounts) *modelChange {
	c := &modelChange{source: source, written: amounts, right: map[string]modelAmount{}}
	for currency, n := range amounts {
		c.right[currency] = modelAmount{currency: currency, amount: n}
	}
	m.changes[user] = append(m.changes[user], c)
	return c
}

func (m *model) update(user grid.ID, source grid.Source, amounts wallet.Amounts, metadata string) *modelChange {
	if m.oldRelease {
		wallet.StoreAsLevel6(m.T, m.services.Records, user,
			wallet.Entry{Amounts: amounts, Metadata: metadata, Function: source.Function, Version: source.Version})
	} else {
		by := studio
		by.Source = source
		_, err := call.Do(m.Context(), m.calls, by, wallet.Update,
			&wallet.UpdateRequest{Changes: []wallet.Change{{User: user, Amounts: amounts, Metadata: metadata}}})
		slottest.Must(m.T, err)
	}
	c := m.record(user, source, amounts)
	c.hasNote = metadata == wallet.ImportMetadata
	return c
}

func (m *model) gift(user grid.ID, source grid.Source) {
	c := wallet.Change{User: user, Amounts: wallet.Amounts{"coins": 70}, Metadata: `{"gift":"sorry"}`}
	if m.oldRelease {
		m.update(user, grid.Source{}, c.Amounts, c.Metadata)
		return
	}
	listed := m.random.IntN(2) == 0
	slottest.Must(m.T, m.services.Records.Update(m.Context(), func(tx record.Tx) error {
		return wallet.Apply(tx, &m.services, 1, c, wallet.Order{Source: source, Listed: listed})
	}))
	m.record(user, source, c.Amounts).byHand = listed && source.Function == ""
}

func (m *model) importWallet(user grid.ID, source grid.Source) {
	balances := wallet.Amounts{"coins": m.balance(user)/2 + 77, "gems": m.balances(user)["gems"] + 1}
	change := m.balances(user).ChangeTo(balances)
	if m.oldRelease {
		m.update(user, grid.Source{}, change, wallet.ImportMetadata).imported = balances
		return
	}
	m.importBalances(user, source, balances)
	c := m.record(user, source, change)
	c.imported = balances
	c.hasNote = true
}

// editMetadata must not matter once no old node is left, so the model ignores it.
func (m *model) editMetadata(user grid.ID) {
	page, err := call.Do(m.Context(), m.calls, studio, wallet.Ledger, &wallet.LedgerRequest{User: user})
	slottest.Must(m.T, err)
	if m.oldRelease {
		return
	}
	for _, e := range page.Entries {
		if m.random.IntN(2) == 0 {
			m.annotate(user, e.Number, m.randomMetadata())
		}
	}
}

// modelRule is a rule with its meaning.
type modelRule struct {
	wallet.Rule
	currency string // the one that it concerns, or "" for all
	signs    string // of the changes that it concerns
	right    func(n int64) int64
	to       func(n int64) string // the right currency; nil or "" if it stays
}

func (m *model) randomRule() modelRule {
	type amounts = wallet.Amounts
	type names = map[string]string
	same := func(n int64) int64 { return n }
	always := func(right int64) func(int64) int64 { return func(int64) int64 { return right } }
	only := func(rights map[int64]int64) func(int64) int64 {
		return func(n int64) int64 {
			if right, listed := rights[n]; listed {
				return right
			}
			return n
		}
	}
	typo := 10 + m.random.Int64N(100)
	rules := []modelRule{
		{wallet.Rule{}, "", "+0-", always(0), nil},
		{wallet.Rule{Withdrawn: true}, "", "+0-", same, nil},
		{wallet.Rule{Instead: amounts{"coins": typo}}, "coins", "+", always(typo), nil},
		{wallet.Rule{Instead: amounts{"coins": 100}}, "coins", "+", always(100), nil},
		{wallet.Rule{Instead: amounts{"gems": typo}}, "gems", "+", always(typo), nil},
		{wallet.Rule{Instead: amounts{"coins": -typo}}, "coins", "-", always(-typo), nil},
		{wallet.Rule{Instead: amounts{"coins": 0}}, "coins", "+-", always(0), nil},
		{wallet.Rule{Instead: amounts{"coins:0": 7}}, "coins", "0", only(map[int64]int64{0: 7}), nil},
		{wallet.Rule{Instead: amounts{"coins:3000": 300, "coins:2000": -200}}, "coins", "+",
			only(map[int64]int64{3000: 300, 2000: -200}), nil},
	}
	if !m.oldRelease {
		toCoins := func(int64) string { return "coins" }
		rules = append(rules,
			modelRule{wallet.Rule{Currencies: names{"gems": "coins"}}, "gems", "+-", same, toCoins},
			modelRule{wallet.Rule{Currencies: names{"coins": "gold"}}, "coins", "+-", same,
				func(int64) string { return "gold" }},
			modelRule{wallet.Rule{Currencies: names{"gems": "coins"}, Instead: amounts{"gems": typo}},
				"gems", "+", always(typo), toCoins},
			modelRule{wallet.Rule{Currencies: names{"gems:3000": "coins"}, Instead: amounts{"gems:3000": 100}},
				"gems", "+", only(map[int64]int64{3000: 100}),
				func(n int64) string { return map[int64]string{3000: "coins"}[n] }})
	}
	rule := pick(m.random, rules...)
	rule.Functions = pick(m.random, []string{"daily"}, []string{"prize"}, []string{"trade"},
		[]string{"daily", "trade", "prize"})
	rule.Versions = pick(m.random, []uint64{2}, []uint64{3}, []uint64{2, 3})
	return rule
}

func (r *modelRule) selects(c *modelChange) bool {
	return slices.Contains(r.Functions, c.source.Function) && slices.Contains(r.Versions, c.source.Version)
}

// correct sets what a change should have been.
func (r *modelRule) correct(c *modelChange, oldRelease bool) {
	for currency, n := range c.written {
		if r.currency != "" && r.currency != currency {
			continue
		}
		sign := map[bool]string{true: "+", false: "-"}[n > 0]
		if n == 0 {
			sign = "0"
		}
		concerned := strings.Contains(r.signs, sign)
		concernedAsOld := oldRelease && n >= 0 && strings.ContainsAny(r.signs, "+0")
		switch {
		case concerned || concernedAsOld:
			right := modelAmount{currency, r.right(n), n == 0 && !concerned}
			if r.to != nil && r.to(n) != "" {
				right.currency = r.to(n)
			}
			c.right[currency] = right
		case c.right[currency].losersGain && strings.Contains(r.signs, "+"):
			c.right[currency] = modelAmount{currency: currency}
		}
	}
}

// splitAt returns a user's changes up to the last barrier, and the changes after it.
func (m *model) splitAt(user grid.ID, isBarrier func(*modelChange) bool) (before, after []*modelChange) {
	all := m.changes[user]
	for i, c := range slices.Backward(all) {
		if isBarrier(c) {
			return all[:i+1], all[i+1:]
		}
	}
	return nil, all
}

func isImport(c *modelChange) bool { return c.imported != nil }

func (r *modelRule) count(changes []*modelChange) (selected int) {
	for _, c := range changes {
		if r.selects(c) {
			selected++
		}
	}
	return selected
}

// isCorrectedByHand reports whether a credit by hand follows a selected change.
func (r *modelRule) isCorrectedByHand(changes []*modelChange) bool {
	first := slices.IndexFunc(changes, r.selects)
	return first >= 0 && slices.ContainsFunc(changes[first:], func(c *modelChange) bool { return c.byHand })
}

// command applies a rule to one player, and to the model.
func (m *model) command(rule modelRule, user grid.ID) {
	skipped, reached := m.splitAt(user, func(c *modelChange) bool { return isImport(c) || m.oldRelease && c.hasNote })
	if !m.oldRelease {
		m.apply(rule, user, skipped, reached)
	}
	for _, c := range reached {
		if rule.selects(c) {
			rule.correct(c, m.oldRelease)
		}
	}
	if m.oldRelease && rule.count(reached) > 0 {
		rule.Replaces = true
		text, err := json.Marshal(rule.Rule)
		slottest.Must(m.T, err)
		want, _ := m.replay(user)
		wallet.StoreAsLevel6(m.T, m.services.Records, user,
			wallet.Entry{Amounts: m.balances(user).ChangeTo(want), Reverses: string(text)})
	}
}

// apply previews and applies a rule.
func (m *model) apply(rule modelRule, user grid.ID, skipped, reached []*modelChange) {
	before := m.balances(user)
	preview, err := rule.Apply(m.Context(), &m.services, user, true)
	slottest.Must(m.T, err)
	done, err := rule.Apply(m.Context(), &m.services, user, false)
	slottest.Must(m.T, err)
	if change := before.ChangeTo(m.balances(user)); !sameAmounts(change, preview.Change) {
		m.Fatalf("the preview was %+v, but the wallet changed by %v", preview, change)
	}
	for _, result := range []wallet.Reversed{preview, done} {
		if rule.isCorrectedByHand(reached) && !strings.Contains(result.Doubt, "credited") {
			m.Fatalf("a credit by hand is not marked: %+v", result)
		}
		if result.Skipped != rule.count(skipped) {
			m.Fatalf("got %+v, want %d skipped entries", result, rule.count(skipped))
		}
	}
}

func (m *model) replay(user grid.ID) (balances, forgiven wallet.Amounts) {
	balances = wallet.Amounts{}
	forgiven = wallet.Amounts{}
	for _, c := range m.changes[user] {
		if isImport(c) {
			balances = maps.Clone(c.imported)
			forgiven = wallet.Amounts{}
			continue
		}
		for _, right := range c.right {
			balances[right.currency] += right.amount
		}
		for currency, n := range balances {
			forgiven[currency] += max(-n, 0)
			balances[currency] = max(n, 0)
		}
	}
	return balances, forgiven
}

// check compares a wallet with the model, and the review of the changes that a rule selects.
func (m *model) check(rule modelRule, user grid.ID) {
	review, err := wallet.ReviewWallet(m.Context(), &m.services, user,
		wallet.Rule{Functions: rule.Functions, Versions: rule.Versions})
	slottest.Must(m.T, err)
	want, forgiven := m.replay(user)
	if got := m.balances(user); !sameAmounts(got, want) || len(review.Pending) > 0 {
		m.Fatalf("the wallet has %v, with %v pending; want %v", got, review.Pending, want)
	}
	skipped, reached := m.splitAt(user, isImport)
	// Old rules forget what was forgiven before a note that they take for an import.
	hasNote := slices.ContainsFunc(reached, func(c *modelChange) bool { return c.hasNote })
	if !hasNote && !sameAmounts(review.Forgiven, forgiven) {
		m.Fatalf("%v were forgiven, want %v", review.Forgiven, forgiven)
	}
	if strings.Contains(review.Doubt, "credited") != rule.isCorrectedByHand(reached) {
		m.Fatalf("the review's check is %q; a credit by hand: %t", review.Doubt, rule.isCorrectedByHand(reached))
	}
	if review.BeforeImport != rule.count(skipped) {
		m.Fatalf("got %+v, want %d entries before an import", review, rule.count(skipped))
	}
	unexplained := wallet.Amounts{}
	for _, sum := range review.Sums {
		unexplained[sum.Currency] += sum.Right
	}
	for _, c := range reached {
		for _, right := range c.right {
			if rule.selects(c) {
				unexplained[right.currency] -= right.amount
			}
		}
	}
	if !sameAmounts(unexplained, nil) {
		m.Fatalf("the sums %+v are off by %v", review.Sums, unexplained)
	}
}

// sameAmounts counts a missing currency as zero.
func sameAmounts(a, b wallet.Amounts) bool {
	for _, n := range a.ChangeTo(b) {
		if n != 0 {
			return false
		}
	}
	return true
}
