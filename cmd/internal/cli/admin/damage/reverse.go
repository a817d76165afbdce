package damage

import (
	"fmt"
	"io"
	"maps"
	"slices"

	"github.com/spf13/cobra"

	"github.com/thronggrid/throng/cmd/internal/cli"
	"github.com/thronggrid/throng/cmd/internal/cli/adminclient"
	"github.com/thronggrid/throng/cmd/internal/cli/exit"
	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/netio/admin/game"
	"github.com/thronggrid/throng/netio/admin/route"
)

const reverseHelp = `Reverse the wallet changes that a function has made, with one new ledger entry
for each player. No change is ever reversed twice, so the command can be repeated.

A wallet becomes what it would have been without those changes, if the player's
spending had stopped at zero. So coins that were already spent are forgiven,
and what the player has bought or earned since is kept.

With --instead, each change of that sign becomes that amount, and others stay.`

func newReverse() *cobra.Command {
	var q game.ReverseRequest
	cmd := &cobra.Command{Use: "reverse", Short: "Reverse a function's wallet changes",
		Long: reverseHelp, Example: "  throng admin damage reverse --function daily --version 7 " +
			"--instead coins=10 --dry-run"}
	f := cmd.Flags()
	addFilter(f, &q.WriteFilter)
	instead := f.StringToInt64("instead", nil,
		"what each change should have been: `currency=amount`")
	players := f.String("players", "", "only the players in this text or CSV `file`")
	f.BoolVar(&q.Preview, "dry-run", false, "only show the changes")
	return adminclient.NewCommand(cmd,
		func(cmd *cobra.Command, t *adminclient.Client, _ []string) (game.ReversedWallets, error) {
			q.Instead = map[string]route.Int64{}
			for currency, n := range *instead {
				q.Instead[currency] = route.Int64(n)
			}
			return reverse(cmd, t, q, *players)
		}, func(w io.Writer, r game.ReversedWallets) {
			fmt.Fprintln(w, "player\tentries\tcurrency\tchange\tforgiven\tcheck")
			for _, x := range r.Wallets {
				for _, c := range slices.Sorted(maps.Keys(x.Change)) {
					fmt.Fprintf(w, "%s\t%d\t%s\t%+d\t%d\t%s\n", grid.ID(x.User), x.Entries,
						cli.Cell(c), x.Change[c], x.Forgiven[c], cli.Dash(x.Doubt))
				}
			}
			printTotal(w, q.Preview, len(r.Wallets))
		})
}

func reverse(
	cmd *cobra.Command, t *adminclient.Client, q game.ReverseRequest, file string,
) (all game.ReversedWallets, err error) {
	var users []route.ID
	switch all.Wallets = []game.ReversedWallet{}; {
	case q.Function == "" || q.Version == 0 && q.From.IsZero():
		err = exit.Usagef("give --function, and --version or --from")
	case file != "":
		users, err = readPlayers(cmd, t, file)
	default:
		err = find(cmd.Context(), t, game.FindLedgerWrites, q.WriteFilter,
			func(w game.FoundWrite) { users = appendNew(users, w.User) })
	}
	if err != nil {
		return all, err
	}
	for q.Users = range slices.Chunk(users, route.PageMax) {
		r, err := adminclient.Resend(cmd.Context(), t, game.ReverseLedger, &q)
		if all.Wallets = append(all.Wallets, r.Wallets...); err != nil {
			return all, unfinished(err)
		}
	}
	return all, nil
}
