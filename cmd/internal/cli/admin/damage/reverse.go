package damage

import (
	"context"
	"fmt"
	"io"
	"maps"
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

const reverseHelp = `Make a rule that says what some wallet changes should have been, and apply it.

Each wallet becomes what it would have been under all rules in force, if the
player's spending had stopped at zero. So coins that were already spent are
forgiven, and what the player has bought or earned since is kept. The order of
the commands does not matter, and repeating one changes nothing.

Without --instead, the changes are undone. Otherwise it names changes as they
were made, and says what they should have been:

  coins=10             each gain of coins: 10 coins
  coins=-50            each charge of coins: 50 coins
  coins:3000=300       each change of exactly 3,000: 300; other gains were right
  coins:0=5            each change of zero: 5 coins; no other form covers zero
  gems=coins           each gain or charge of gems: as many coins
  gems=coins:100       each gain of gems: 100 coins
  gems:1000=coins:100  each change of exactly 1,000 gems: 100 coins

Put the right currency in single quotes if its name has ':' or '=', or starts
like a number: --instead "gems='item:42':1".

A rule replaces earlier ones for the same currency and sign, so name all wrong
prizes in one command. --withdraw puts the changes back as they were made.`

const reverseExample = `  throng admin damage reverse --function daily --version 7 \
    --instead coins=10 --dry-run
  throng admin damage reverse --function match:race --version 7 --version 8 \
    --instead coins:3000=300 --instead coins:2000=200
  throng admin damage reverse --function match:race --version 7 \
    --instead gems=coins
  throng admin damage reverse --function daily --version 7 --withdraw`

// reversal is the state of one reverse command.
type reversal struct {
	filterFlags
	instead     []string
	withdraw    bool
	players     string
	dryRun, yes bool

	cmd    *cobra.Command
	client *adminclient.Client
}

func newReverse() *cobra.Command {
	var r reversal
	cmd := &cobra.Command{Use: "reverse", Short: "Correct a function's wallet changes",
		Long: reverseHelp, Example: reverseExample}
	f := cmd.Flags()
	r.filterFlags.add(f)
	f.StringSliceVar(&r.instead, "instead", nil,
		"what the changes should have been: `wrong=right`, as above; can be repeated")
	f.BoolVar(&r.withdraw, "withdraw", false, "withdraw the rules for these changes")
	f.StringVar(&r.players, "players", "", "only the players in this text or CSV `file`")
	f.BoolVar(&r.dryRun, "dry-run", false, "only show the changes")
	f.BoolVar(&r.yes, "yes", false, "do not ask for confirmation")
	cli.MarkChoosesPlayers(f, "players")
	return adminclient.NewCommand(cmd,
		func(cmd *cobra.Command, t *adminclient.Client, _ []string) (game.ReversedWallets, error) {
			r.cmd = cmd
			r.client = t
			return r.run(cmd.Context())
		}, r.print)
}

func (r *reversal) run(ctx context.Context) (all game.ReversedWallets, err error) {
	q, err := r.request()
	if err != nil {
		return all, err
	}
	var users []route.ID
	if r.players != "" {
		users, err = readPlayers(r.cmd, r.client, r.players)
	} else {
		users, err = r.findPaid(ctx, r.client)
	}
	if err != nil {
		return all, err
	}

	q.Preview = true
	all, err = r.send(ctx, q, users)
	if err != nil {
		return all, err
	}
	if err := checkMappedAmounts(q, all); err != nil {
		return all, err
	}
	if !r.checkNames(q, all) {
		all.Wallets = []game.ReversedWallet{}
	}
	if r.dryRun || len(all.Wallets) == 0 {
		return all, nil
	}
	if err := r.confirm(all); err != nil {
		return all, err
	}
	q.Preview = false
	all, err = r.send(ctx, q, users)
	return all, unfinished(err)
}

func (r *reversal) confirm(preview game.ReversedWallets) error {
	if r.yes {
		return nil
	}
	return cli.ConfirmOnTerminal(r.cmd, fmt.Sprintf("Change %s, by %s in total?",
		cli.Plural(len(preview.Wallets), "wallet"), changeOf(preview)))
}

func (r *reversal) request() (q game.ReverseRequest, err error) {
	if len(r.functions) == 0 || len(r.versions) == 0 && r.period.From.IsZero() {
		return q, exit.Usagef("give --function, and --version or --from")
	}
	if r.withdraw && len(r.instead) > 0 {
		return q, exit.Usagef("--withdraw cannot be used with --instead")
	}
	q = game.ReverseRequest{LedgerFilter: r.ledgerFilter(), Withdraw: r.withdraw}
	q.Instead, q.Currencies, err = parseInstead(r.instead)
	return q, err
}

func (r *reversal) send(
	ctx context.Context, q game.ReverseRequest, users []route.ID,
) (game.ReversedWallets, error) {
	all := game.ReversedWallets{Wallets: []game.ReversedWallet{}}
	for q.Users = range slices.Chunk(users, route.PageMax) {
		page, err := adminclient.Resend(ctx, r.client, game.ReverseLedger, &q)
		all.Wallets = append(all.Wallets, page.Wallets...)
		all.Selected += page.Selected
		all.AddNames(page.Matched, page.Used)
		all.Skipped = append(all.Skipped, page.Skipped...)
		if err != nil {
			return all, err
		}
	}
	return all, nil
}

// checkNames warns of names that match nothing. It returns false if the rule as a whole matches
// nothing, because it would then only withdraw an earlier one.
func (r *reversal) checkNames(q game.ReverseRequest, preview game.ReversedWallets) bool {
	warnings := r.cmd.ErrOrStderr()
	if preview.Selected == 0 && len(preview.Skipped) > 0 { // the output explains these
		return false
	}
	if preview.Selected == 0 {
		fmt.Fprintln(warnings, "warning: no ledger entry matches: check the function and the "+
			"version with 'throng admin damage list'")
		return false
	}
	keys := slices.AppendSeq(slices.Collect(maps.Keys(q.Instead)), maps.Keys(q.Currencies))
	slices.Sort(keys)
	for _, key := range slices.Compact(keys) {
		if !slices.Contains(preview.Matched, key) {
			fmt.Fprintf(warnings, "warning: --instead %s matches none of the %d entries: check "+
				"the currency, the amount and the sign\n", cli.Quote(key), preview.Selected)
		}
	}
	for _, currency := range slices.Compact(slices.Sorted(maps.Values(q.Currencies))) {
		if !slices.Contains(preview.Used, currency) {
			fmt.Fprintf(warnings, "warning: none of these players has had the currency %s, so the "+
				"rule creates it: check the spelling\n", cli.Quote(currency))
		}
	}
	return len(keys) == 0 || len(preview.Matched) > 0
}

// checkMappedAmounts refuses "gems=coins" with "coins=100" if no change of coins matches. The
// operator then means the amount for the gems, which the rule would move at their full amount.
func checkMappedAmounts(q game.ReverseRequest, preview game.ReversedWallets) error {
	for _, key := range slices.Sorted(maps.Keys(q.Currencies)) {
		currency := q.Currencies[key]
		amount, hasAmount := q.Instead[currency]
		_, hasOwnAmount := q.Instead[key]
		isUnused := hasAmount && !slices.Contains(preview.Matched, currency)
		if isUnused && !hasOwnAmount && slices.Contains(preview.Matched, key) {
			return exit.Usagef("--instead %s=%d matches no change as it was made: to correct "+
				"both the currency and the amount, write %s=%s:%d",
				currency, amount, key, currency, amount)
		}
	}
	return nil
}

func (r *reversal) print(w io.Writer, all game.ReversedWallets) {
	forgiven := totals{}
	fmt.Fprintln(w, "player\tentries\tcurrency\tchange\tforgiven\tcheck")
	for _, x := range all.Wallets {
		forgiven.add(x.Forgiven)
		for _, c := range slices.Sorted(maps.Keys(x.Change)) {
			fmt.Fprintf(w, "%s\t%d\t%s\t%+d\t%d\t%s\n", grid.ID(x.User), x.Entries,
				cli.Cell(c), x.Change[c], x.Forgiven[c], cli.Dash(x.Doubt))
		}
	}
	if r.dryRun {
		fmt.Fprintf(w, "players who would change: %d\n", len(all.Wallets))
	} else {
		fmt.Fprintf(w, "players changed: %d\n", len(all.Wallets))
	}
	switch {
	case len(all.Wallets) > 0:
		fmt.Fprintf(w, "total change: %s\n", changeOf(all))
		fmt.Fprintf(w, "forgiven to them by all rules: %s\n", forgiven)
	case all.Selected > 0 && (len(r.instead) == 0 || len(all.Matched) > 0):
		fmt.Fprintf(w, "this was done before: the %d matching entries follow the rule\n",
			all.Selected)
	}
	printSkipped(w, all.Skipped)
}

func printSkipped(w io.Writer, all []game.SkippedEntries) {
	if len(all) == 0 {
		return
	}
	fmt.Fprintln(w, "\nNot corrected:\nplayer\tentries\treason")
	for _, x := range all {
		fmt.Fprintf(w, "%s\t%d\t%s\n", grid.ID(x.User), x.Entries, x.Reason)
	}
}

func changeOf(all game.ReversedWallets) totals {
	change := totals{}
	for _, w := range all.Wallets {
		change.add(w.Change)
	}
	return change
}

// totals adds up amounts by currency. The sums of a faulty function can exceed 64 bits.
type totals map[string]*big.Int

func (t totals) add(amounts map[string]route.Int64) {
	for currency, n := range amounts {
		if t[currency] == nil {
			t[currency] = new(big.Int)
		}
		t[currency].Add(t[currency], big.NewInt(int64(n)))
	}
}

func (t totals) String() string {
	var parts []string
	for _, currency := range slices.Sorted(maps.Keys(t)) {
		parts = append(parts, fmt.Sprintf("%v %s", t[currency], cli.Cell(currency)))
	}
	if parts == nil {
		return "nothing"
	}
	return strings.Join(parts, ", ")
}
