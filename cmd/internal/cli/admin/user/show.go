package user

import (
	"fmt"
	"io"
	"maps"
	"slices"
	"time"

	"github.com/spf13/cobra"

	"github.com/thronggrid/throng/cmd/internal/cli"
	"github.com/thronggrid/throng/cmd/internal/cli/adminclient"
	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/account"
	"github.com/thronggrid/throng/grid/pack"
	"github.com/thronggrid/throng/netio/admin/game/export"
)

func newFind() *cobra.Command {
	var o command
	cmd := &cobra.Command{
		Use: "find", Short: "Find a player", Long: "Find a player's account.",
		Example: "  throng admin user find ann\n" +
			"  throng admin user find device:4f1c2d3e-phone -o json",
	}
	o.setUp(cmd, func(cmd *cobra.Command, who *account.FindReply) error {
		v := export.NewAccount(who)
		return o.Print(cmd, v, (*details)(v).print)
	})
	return cmd
}

const showHelp = `Show a player's account, sessions, profile and wallet. In a cluster, profiles
and wallets need a database.`

func newShow() *cobra.Command {
	var o command
	cmd := &cobra.Command{
		Use: "show", Short: "Show a player's account, profile and wallet", Long: showHelp,
		Example: "  throng admin user show ann\n" +
			"  throng admin user show email:ann@example.com -o json",
	}
	o.setUp(cmd, func(cmd *cobra.Command, who *account.FindReply) error {
		v := export.NewAccount(who)
		if err := o.source(cmd).Complete(v, who.User); err != nil {
			return err
		}
		return o.Print(cmd, v, (*details)(v).print)
	})
	return cmd
}

// source returns a function that runs operations through the admin API.
func (o *command) source(cmd *cobra.Command) export.Source {
	raw := func(in *pack.Cursor) ([]byte, error) { return in.Raw(), in.Err() }
	return func(op *grid.Op, q grid.Request) ([]byte, error) {
		return adminclient.Call(cmd.Context(), &o.Client,
			grid.Operation[grid.Request, []byte]{Op: *op, Decode: raw}, q)
	}
}

// details adds a text format to an account.
type details export.Account

func (v *details) print(w io.Writer) error {
	t := cli.NewTable(w)
	fmt.Fprintf(t, "user\t%s\nusername\t%s\ndisplay name\t%s\ncreated\t%s\n", v.User,
		cli.Cell(v.Username), cli.Cell(v.DisplayName), v.Created.Format(time.RFC3339))
	fmt.Fprintf(t, "banned\t%s\nshadow ban\t%s\n", cli.Yes(v.Banned), cli.Yes(v.Shadowed))
	if v.BanReason != "" {
		fmt.Fprintf(t, "ban reason\t%s\n", cli.Cell(v.BanReason))
	}
	if !v.BanUntil.IsZero() {
		fmt.Fprintf(t, "ban ends\t%s\n", v.BanUntil.Format(time.RFC3339))
	}
	if !v.MutedUntil.IsZero() {
		fmt.Fprintf(t, "mute ends\t%s\n", v.MutedUntil.Format(time.RFC3339))
	}
	for _, i := range v.Identities {
		fmt.Fprintf(t, "logs in with\t%s\n", cli.Cell(i.Provider+":"+i.ID))
	}
	if v.Sessions != nil {
		fmt.Fprintf(t, "sessions\t%d\n", *v.Sessions)
	}
	if p := v.Profile; p != nil {
		for _, line := range [][2]string{{"avatar", p.AvatarURL},
			{"language", p.Language}, {"location", p.Location}, {"time zone", p.Timezone},
			{"metadata", p.Metadata}} {
			fmt.Fprintf(t, "%s\t%s\n", line[0], cli.Cell(line[1]))
		}
	}
	for _, currency := range slices.Sorted(maps.Keys(v.Wallet)) {
		fmt.Fprintf(t, "wallet: %s\t%d\n", cli.Cell(currency), v.Wallet[currency])
	}
	return t.Flush()
}
