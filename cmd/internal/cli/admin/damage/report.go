package damage

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"math/big"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/thronggrid/throng/cmd/internal/cli"
	"github.com/thronggrid/throng/cmd/internal/cli/adminclient"
	"github.com/thronggrid/throng/cmd/internal/cli/exit"
	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/netio/admin/game"
	"github.com/thronggrid/throng/netio/admin/route"
)

const reportHelp = `Show what remains of a bad deploy. It changes nothing.

For wallets, it lists what each function has paid, what that should have been by
the rules in force, and how many of its changes no rule covers. Only you can tell
whether those were right. It also lists the code's gifts, the objects and scores
that were not restored, the amounts that were forgiven, and what cannot be
repaired. It ends with the blind spots: the kinds of writes that are not found.
With -o json, it names all players.`

// report is what remains of a bad deploy.
type report struct {
	Payments []*payments `json:"payments"`
	// Wallets lists the players with a forgiven or pending amount, or with a doubtful ledger.
	Wallets    []game.ReviewedWallet `json:"wallets"`
	Forgiven   totals                `json:"forgiven"`
	Unrestored []*source             `json:"unrestored"`
	Restored   []*source             `json:"restored"`
	// Restores lists the paid goods that are lost, and the refunds and decisions that were kept.
	Restores   []game.ReviewedRestore `json:"restores"`
	Notes      []string               `json:"notes"` // what is unknown, or cannot be repaired
	Gifts      []game.FoundGift       `json:"gifts"`
	BlindSpots []blindSpot            `json:"blind_spots"`
}

// payments adds up one function's changes to a currency.
type payments struct {
	Function string   `json:"function"`
	Version  int      `json:"version"`
	Currency string   `json:"currency"`
	Players  int      `json:"players"`
	Entries  int      `json:"entries"`
	Unruled  int      `json:"without_rule"`
	Written  *big.Int `json:"written"`
	Right    *big.Int `json:"right"`
}

func newReport() *cobra.Command {
	var s filterFlags
	cmd := &cobra.Command{Use: "report", Short: "Show what is still wrong, and what was forgiven",
		Long: reportHelp, Example: "  throng admin damage report --version 7"}
	s.add(cmd.Flags())
	return adminclient.NewCommand(cmd,
		func(cmd *cobra.Command, t *adminclient.Client, _ []string) (*report, error) {
			if len(s.filters()) == 0 {
				return nil, exit.Usagef("give at least one of --function, --version and --from")
			}
			r := &report{Payments: []*payments{}, Wallets: []game.ReviewedWallet{},
				Forgiven: totals{}, BlindSpots: blindSpots()}
			if err := r.addWallets(cmd.Context(), t, &s); err != nil {
				return nil, err
			}
			if err := r.addTouches(cmd.Context(), t, &s); err != nil {
				return nil, err
			}
			sent, err := findGifts(cmd.Context(), t, s.filters())
			r.Gifts = sent.gifts
			r.Notes = append(r.Notes, sent.notes...)
			return r, err
		}, printReport)
}

func (r *report) addWallets(ctx context.Context, t *adminclient.Client, s *filterFlags) error {
	users, err := s.findPaid(ctx, t)
	if err != nil {
		return err
	}
	q := s.ledgerFilter()
	for q.Users = range slices.Chunk(users, route.PageMax) {
		page, err := adminclient.Resend(ctx, t, game.ReviewLedger, &q)
		if err != nil {
			return err
		}
		for _, w := range page.Wallets {
			r.addWallet(w)
		}
	}
	slices.SortFunc(r.Payments, func(a, b *payments) int {
		return cmp.Or(cmp.Compare(a.Function, b.Function), a.Version-b.Version,
			cmp.Compare(a.Currency, b.Currency))
	})
	return nil
}

func (r *report) addWallet(w game.ReviewedWallet) {
	for _, sum := range w.Sums {
		p := r.paymentsOf(sum)
		p.Players++
		p.Entries += sum.Entries
		p.Unruled += sum.Unruled
		p.Written.Add(p.Written, big.NewInt(int64(sum.Written)))
		p.Right.Add(p.Right, big.NewInt(int64(sum.Right)))
	}
	r.Forgiven.add(w.Forgiven)
	if len(w.Forgiven) > 0 || len(w.Pending) > 0 || w.Doubt != "" {
		w.Sums = nil
		r.Wallets = append(r.Wallets, w)
	}
}

func (r *report) paymentsOf(sum game.LedgerSum) *payments {
	for _, p := range r.Payments {
		if p.Function == sum.Function && p.Version == sum.Version && p.Currency == sum.Currency {
			return p
		}
	}
	p := &payments{Function: sum.Function, Version: sum.Version, Currency: sum.Currency,
		Written: new(big.Int), Right: new(big.Int)}
	r.Payments = append(r.Payments, p)
	return p
}

func printReport(w io.Writer, r *report) {
	if len(r.Payments) > 0 {
		fmt.Fprintln(w,
			"function\tversion\tcurrency\tplayers\tchanges\twithout a rule\tpaid\tby the rules")
	} else if len(r.Wallets) == 0 {
		fmt.Fprintln(w, "No wallet change matches.")
	}
	for _, p := range r.Payments {
		fmt.Fprintf(w, "%s\t%d\t%s\t%d\t%d\t%d\t%v\t%v\n", cli.Dash(cli.Cell(p.Function)),
			p.Version, cli.Cell(p.Currency), p.Players, p.Entries, p.Unruled, p.Written, p.Right)
	}
	printGifts(w, r.Gifts)
	printWallets(w, r)
	printSources(w, "Not restored, so wrong unless the function was right:", r.Unrestored)
	printSources(w, "Restored, so these players have also lost their progress since the backup:",
		r.Restored)
	printRestores(w, r.Restores)
	for _, note := range r.Notes {
		fmt.Fprintf(w, "\n%s\n", note)
	}
	printBlindSpots(w, r.BlindSpots)
}

func printWallets(w io.Writer, r *report) {
	fmt.Fprintf(w, "\nForgiven, because it was already spent: %s\n", r.Forgiven)
	if len(r.Wallets) == 0 {
		return
	}
	fmt.Fprintln(w, "player\tforgiven\tcheck")
	for _, x := range r.Wallets {
		forgiven := totals{}
		forgiven.add(x.Forgiven)
		var checks []string
		if x.Doubt != "" {
			checks = append(checks, x.Doubt)
		}
		if len(x.Pending) > 0 {
			pending := totals{}
			pending.add(x.Pending)
			checks = append(checks,
				fmt.Sprintf("repeat a reversal, to change the wallet by %s", pending))
		}
		fmt.Fprintf(w, "%s\t%s\t%s\n", grid.ID(x.User), forgiven,
			cli.Dash(strings.Join(checks, "; ")))
	}
}

func (r *report) addTouches(ctx context.Context, t *adminclient.Client, s *filterFlags) error {
	found, err := findTouched(ctx, t, s.filters()...)
	var restored, left []game.FoundTouch
	for _, touch := range found.touches {
		if touch.Backup.IsZero() {
			left = append(left, touch)
		} else {
			restored = append(restored, touch)
		}
	}
	r.Unrestored = tallyOf(left).sources()
	r.Restored = tallyOf(restored).sources()
	r.Notes = append([]string{}, slices.Concat(found.gaps, ownerless(left))...)
	if err != nil {
		return err
	}
	return r.addRestores(ctx, t, s.filters(), found.touches)
}

func printSources(w io.Writer, heading string, all []*source) {
	if len(all) == 0 {
		return
	}
	fmt.Fprintf(w, "\n%s\nfunction\tversion\twrote to\tplayers\n", heading)
	for _, s := range all {
		fmt.Fprintf(w, "%s\t%d\t%s\t%d\n", cli.Dash(cli.Cell(s.Function)), s.Version, s.target(),
			len(s.Users))
	}
}
