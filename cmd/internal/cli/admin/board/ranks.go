package board

import (
	"fmt"

	"github.com/spf13/cobra"

	"github.com/thronggrid/throng/cmd/internal/cli"
	"github.com/thronggrid/throng/cmd/internal/cli/adminclient"
	"github.com/thronggrid/throng/cmd/internal/cli/exit"
	"github.com/thronggrid/throng/grid/leaderboard"
)

const ranksHelp = `Turn the ranks of a leaderboard or tournament on or off.

A board that the setting unranked_boards lists has no ranks in Nakama's API or in modules, even
if they are on.`

func newRanks() *cobra.Command {
	var o command
	cmd := &cobra.Command{
		Use: "ranks NAME on|off", Short: "Turn a board's ranks on or off", Long: ranksHelp,
		Example: "  throng admin board ranks weekly on",
		Args: func(_ *cobra.Command, args []string) error {
			if len(args) != 2 || args[1] != "on" && args[1] != "off" {
				return exit.Usagef("want a board's name and on or off, such as: weekly on")
			}
			return nil
		},
	}
	o.Join(cmd, func(cmd *cobra.Command, args []string) error {
		return explain(o.ranks(cmd, args[0], args[1]), args[0])
	})
	return cmd
}

func (o *command) ranks(cmd *cobra.Command, name, state string) error {
	r := leaderboard.RanksRequest{Board: name, Enabled: state == "on"}
	_, err := adminclient.Call(cmd.Context(), &o.Client, leaderboard.SetRanks, &r)
	if err != nil {
		return err
	}
	if o.JSON() {
		return cli.PrintJSON(cmd.OutOrStdout(), struct {
			Board    string `json:"board"`
			Unranked bool   `json:"unranked"`
		}{name, !r.Enabled})
	}
	_, err = fmt.Fprintf(cmd.OutOrStdout(), "ranks of board %s are %s\n", cli.Quote(name), state)
	return err
}
