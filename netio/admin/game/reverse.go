package game

import (
	"cmp"
	"slices"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/call"
	"github.com/thronggrid/throng/grid/wallet"
	"github.com/thronggrid/throng/netio/admin/route"
)

// ReviewLedger reports how far wallets have been repaired.
var ReviewLedger = route.New(route.Spec{Name: "wallet.review", Pattern: "POST /admin/wallet/review",
	Doc: "Sum up a version's wallet changes and their reversals", Scope: route.WalletsRead,
	Export: true, Slow: true}, reviewLedger)

// LedgerFilter selects ledger entries of up to route.PageMax players.
type LedgerFilter struct {
	WriteFilter
	// An entry must also have one of these functions, and one of these versions, if any are set.
	Functions []string   `json:"functions,omitempty" audit:"detail"`
	Versions  []int      `json:"versions,omitempty" audit:"detail"`
	Users     []route.ID `json:"user_ids"`
}

func (f *LedgerFilter) rule() (wallet.Rule, error) {
	writes, err := f.writes()
	r := wallet.Rule{Writes: writes, Functions: f.Functions}
	for _, version := range f.Versions {
		if version < 0 {
			return r, invalid("the version must not be negative")
		}
		r.Versions = append(r.Versions, uint64(version))
	}
	return r, cmp.Or(err, checkBatch(len(f.Users)))
}

// ReverseRequest applies a rule to some players' wallets; see wallet.Rule.
type ReverseRequest struct {
	LedgerFilter
	Instead map[string]route.Int64 `json:"instead,omitempty" audit:"detail"`
	// Currencies has the right currency for changes that it names as instead does.
	Currencies map[string]string `json:"currencies,omitempty" audit:"detail"`
	Withdraw   bool              `json:"withdraw,omitempty" audit:"detail"`
	Preview    bool              `json:"preview,omitempty" audit:"detail"`
}

// ReversedWallets lists the players whose wallets a rule changes.
type ReversedWallets struct {
	Wallets  []ReversedWallet `json:"wallets"`
	Selected int              `json:"selected"`          // entries, also of unchanged wallets
	Matched  []string         `json:"matched,omitempty"` // the request's keys that apply to any
	Skipped  []SkippedEntries `json:"skipped,omitempty"`
	// Used lists the request's right currencies that any of the players has had before.
	Used []string `json:"used_currencies,omitempty"`
}

// SkippedEntries counts a player's entries that a rule selects but cannot correct.
type SkippedEntries struct {
	User    route.ID `json:"user_id"`
	Entries int      `json:"entries"`
	Reason  string   `json:"reason"`
}

// ReversedWallet is the effect on one wallet.
type ReversedWallet struct {
	User     route.ID               `json:"user_id"`
	Entries  int                    `json:"entries"`
	Change   map[string]route.Int64 `json:"change"`
	Forgiven map[string]route.Int64 `json:"forgiven"`        // already spent
	Doubt    string                 `json:"doubt,omitempty"` // why to look at the ledger
}

// AddNames adds to Matched and Used, which list each name once.
func (r *ReversedWallets) AddNames(matched, used []string) {
	r.Matched = union(r.Matched, matched)
	r.Used = union(r.Used, used)
}

func union(a, b []string) []string {
	all := slices.Concat(a, b)
	slices.Sort(all)
	return slices.Compact(all)
}

func reverseLedger(c *route.Call, q *ReverseRequest) (out ReversedWallets, _ error) {
	r, err := q.rule()
	if err := cmp.Or(err, c.Require(route.WalletsRead)); err != nil {
		return out, err
	}
	r.Instead = convertAmounts[int64](q.Instead)
	r.Currencies = q.Currencies
	r.Withdrawn = q.Withdraw
	s := services(c)
	all := make([]wallet.Reversed, len(q.Users))
	err = call.Each(len(all), func(i int) (err error) {
		all[i], err = r.Apply(c, s, grid.ID(q.Users[i]), q.Preview)
		if err != nil && isFinal(c, err) {
			all[i].Change = nil
		}
		return err
	})
	for i, done := range all {
		out.Selected += done.Selected
		out.AddNames(done.Matched, done.Used)
		if done.Skipped > 0 {
			out.Skipped = append(out.Skipped,
				SkippedEntries{q.Users[i], done.Skipped, done.SkipReason})
		}
		if !done.Changes() {
			continue
		}
		if !q.Preview {
			c.Concerns(grid.ID(q.Users[i]))
		}
		out.Wallets = append(out.Wallets, ReversedWallet{q.Users[i], done.Entries,
			convertAmounts[route.Int64](done.Change), convertAmounts[route.Int64](done.Forgiven),
			done.Doubt})
	}
	c.Detail("players", len(out.Wallets))
	c.Unchanged(q.Preview || len(out.Wallets) == 0)
	return out, err
}

// ReviewedWallets has one item for each player of the request.
type ReviewedWallets struct {
	Wallets []ReviewedWallet `json:"wallets"`
}

// ReviewedWallet describes how far a wallet has been repaired.
type ReviewedWallet struct {
	User     route.ID               `json:"user_id"`
	Sums     []LedgerSum            `json:"sums,omitempty"`
	Forgiven map[string]route.Int64 `json:"forgiven"`
	Pending  map[string]route.Int64 `json:"pending"` // what the rules in force still call for
	Doubt    string                 `json:"doubt,omitempty"`
	// BeforeImport counts the selected entries that precede an import, and are not in the sums.
	BeforeImport int `json:"before_import,omitempty"`
}

// LedgerSum adds up one function's changes to a currency.
type LedgerSum struct {
	Function string      `json:"function"`
	Version  int         `json:"version"`
	Currency string      `json:"currency"`
	Entries  int         `json:"entries"`
	Unruled  int         `json:"without_rule"` // entries
	Written  route.Int64 `json:"written"`
	Right    route.Int64 `json:"right"` // by the rules in force
}

func reviewLedger(c *route.Call, q *LedgerFilter) (ReviewedWallets, error) {
	r, err := q.rule()
	if err != nil {
		return ReviewedWallets{}, err
	}
	s := services(c)
	all := make([]ReviewedWallet, len(q.Users))
	err = call.Each(len(all), func(i int) error {
		review, err := wallet.ReviewWallet(c, s, grid.ID(q.Users[i]), r)
		all[i] = ReviewedWallet{q.Users[i], convert(review.Sums, ledgerSum),
			convertAmounts[route.Int64](review.Forgiven),
			convertAmounts[route.Int64](review.Pending), review.Doubt, review.BeforeImport}
		return err
	})
	return ReviewedWallets{all}, err
}

func ledgerSum(s wallet.Sum) LedgerSum {
	return LedgerSum{s.Function, int(s.Version), s.Currency, s.Entries, s.Unruled,
		route.Int64(s.Written), route.Int64(s.Right)}
}
