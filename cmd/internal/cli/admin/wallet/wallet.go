// Package wallet implements "throng admin wallet", which shows and changes players' wallets.
package wallet

import (
	"cmp"
	"crypto/rand"
	"fmt"
	"io"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/thronggrid/throng/cmd/internal/cli"
	"github.com/thronggrid/throng/cmd/internal/cli/admin/user"
	"github.com/thronggrid/throng/cmd/internal/cli/adminclient"
	"github.com/thronggrid/throng/cmd/internal/cli/exit"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/netio/admin/game"
	"github.com/thronggrid/throng/netio/admin/route"
)

const help = `Show and change a player's wallet. Identify the player as for 'throng admin user'.
With -o json, amounts are strings, so that they stay exact.`

const updateHelp = `Add amounts to a player's wallet, or deduct negative amounts, and print the new
balances. Nothing changes if a balance would become negative.

A change is applied only once for each --request-id. If the command cannot tell
whether it succeeded, it prints the id with which you can safely run it again.`

const updateExample = "  throng admin wallet update ann coins=500 gems=-2 --reason 'ticket 4711'"

var onePlayer = cli.Args(1, "give one player")

// New returns the wallet command group.
func New() *cobra.Command {
	group := cli.Group("wallet", "Show and change players' wallets", help)
	group.Example = updateExample
	group.AddCommand(newLedger(), newUpdate(),
		adminclient.NewCommand(&cobra.Command{Use: "show PLAYER", Args: onePlayer,
			Short: "Show a player's balances", Long: "Show a player's balance in each currency.",
			Example: "  throng admin wallet show ann -o json"}, show, printWallet))
	return group
}

func show(cmd *cobra.Command, t *adminclient.Client, args []string) (game.Wallet, error) {
	id, err := user.ID(cmd, t, args[0])
	if err != nil {
		return game.Wallet{}, err
	}
	return adminclient.Send(cmd.Context(), t, game.GetWallet, &game.PlayerRequest{User: id})
}

func printWallet(w io.Writer, reply game.Wallet) {
	fmt.Fprintln(w, "CURRENCY\tBALANCE")
	for _, currency := range slices.Sorted(maps.Keys(reply.Balances)) {
		fmt.Fprintf(w, "%s\t%d\n", cli.Cell(currency), reply.Balances[currency])
	}
}

func newLedger() *cobra.Command {
	var q game.PlayerPageRequest
	cmd := &cobra.Command{Use: "ledger PLAYER", Short: "List a wallet's changes", Args: onePlayer,
		Long:    "List the changes to a player's wallet, newest first.",
		Example: "  throng admin wallet ledger ann --limit 10"}
	adminclient.AddPage(cmd, &q.Page)
	return adminclient.NewCommand(cmd,
		func(cmd *cobra.Command, t *adminclient.Client, args []string) (r game.Ledger, err error) {
			if q.User, err = user.ID(cmd, t, args[0]); err != nil {
				return r, err
			}
			return adminclient.Send(cmd.Context(), t, game.ListLedger, &q)
		}, printLedger)
}

func printLedger(w io.Writer, page game.Ledger) {
	fmt.Fprintln(w, "NUMBER\tTIME\tCHANGE\tMETADATA\tMADE BY")
	for _, e := range page.Entries {
		var parts []string
		for _, currency := range slices.Sorted(maps.Keys(e.Amounts)) {
			parts = append(parts, fmt.Sprintf("%+d %s", e.Amounts[currency], cli.Cell(currency)))
		}
		fmt.Fprintf(w, "%d\t%s\t%s\t%s\t%s\n", e.Number, e.Time.Format(time.RFC3339),
			strings.Join(parts, ", "), cli.Cell(e.Metadata), cli.Dash(cli.Cell(madeBy(&e))))
	}
	adminclient.PrintNext(w, page.Cursor)
}

func madeBy(e *game.LedgerEntry) string {
	switch {
	case e.Reverses != "":
		return describeRule(e.Reverses)
	case e.Function != "":
		return fmt.Sprintf("%s, version %d", e.Function, e.Version)
	}
	return ""
}

func newUpdate() *cobra.Command {
	var q game.UpdateWalletRequest
	cmd := &cobra.Command{Use: "update PLAYER CURRENCY=AMOUNT...", Short: "Add or deduct currency",
		Long: updateHelp, Example: updateExample}
	cmd.Args = func(_ *cobra.Command, args []string) (err error) {
		if len(args) < 2 {
			return exit.Usagef("give a player and at least one CURRENCY=AMOUNT")
		}
		q.Amounts, err = parseAmounts(args[1:])
		return err
	}
	cmd.Flags().StringVar(&q.Reason, "reason", "", "`note` for the ledger and the audit log")
	cmd.Flags().StringVar(&q.RequestID, "request-id", "", "unique `id` of this change, for retries")
	return adminclient.NewCommand(cmd,
		func(cmd *cobra.Command, t *adminclient.Client, args []string) (r game.Wallet, err error) {
			if q.User, err = user.ID(cmd, t, args[0]); err != nil {
				return r, err
			}
			q.RequestID = cmp.Or(q.RequestID, rand.Text())
			r, err = adminclient.Send(cmd.Context(), t, game.UpdateWallet, &q)
			if err != nil && !slices.Contains(rejections, fault.CodeOf(err)) {
				err = fmt.Errorf("%w; to retry safely, use --request-id %q", err, q.RequestID)
			}
			return r, err
		}, printWallet)
}

// rejections lists the errors after which a wallet is certainly unchanged.
var rejections = []fault.Code{fault.InvalidArgument, fault.FailedPrecondition, fault.NotFound,
	fault.AlreadyExists, fault.PermissionDenied}

func parseAmounts(args []string) (map[string]route.Int64, error) {
	amounts := map[string]route.Int64{}
	for _, arg := range args {
		var amount route.Int64
		at := strings.LastIndex(arg, "=")
		if at < 1 || amount.UnmarshalText([]byte(arg[at+1:])) != nil {
			return nil, exit.Usagef("%s is not CURRENCY=AMOUNT with a 64-bit integer",
				cli.Quote(arg))
		}
		if _, twice := amounts[arg[:at]]; twice {
			return nil, exit.Usagef("the currency %s is given twice", cli.Quote(arg[:at]))
		}
		amounts[arg[:at]] = amount
	}
	return amounts, nil
}
