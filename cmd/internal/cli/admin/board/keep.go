package board

import (
	"fmt"
	"time"

	"github.com/spf13/cobra"

	"github.com/thronggrid/throng/cmd/internal/cli"
	"github.com/thronggrid/throng/cmd/internal/cli/adminclient"
	"github.com/thronggrid/throng/cmd/internal/cli/exit"
	"github.com/thronggrid/throng/cmd/internal/config"
	"github.com/thronggrid/throng/grid/leaderboard"
)

const keepHelp = `Change how long a leaderboard or tournament keeps its past periods.

The duration is "all", or a time such as 28d or 12h. A time deletes older periods at once,
including imported ones, and keeps at most 100. A period whose callback has not succeeded
stays. The command asks for confirmation first.`

func newKeep() *cobra.Command {
	var o command
	cmd := &cobra.Command{
		Use: "keep NAME DURATION", Short: "Change how long past periods are kept", Long: keepHelp,
		Example: "  throng admin board keep weekly all\n  throng admin board keep weekly 28d --yes",
		Args: func(_ *cobra.Command, args []string) error {
			if len(args) != 2 {
				return exit.Usagef("want a board's name and a duration, such as: weekly 28d")
			}
			return nil
		},
	}
	sure := cmd.Flags().Bool("yes", false, "skip the confirmation prompt")
	o.Join(cmd, func(cmd *cobra.Command, args []string) error {
		return explain(o.keep(cmd, args[0], args[1], *sure), args[0])
	})
	return cmd
}

func (o *command) keep(cmd *cobra.Command, name, duration string, sure bool) error {
	r, kept := leaderboard.KeepRequest{Board: name, Seconds: -1}, "all its periods"
	if duration != "all" {
		d, err := config.ParseDuration(duration)
		if err != nil || d < time.Second || d%time.Second != 0 {
			return exit.Usagef("%q: want all, or whole seconds such as 28d or 12h", duration)
		}
		r.Seconds, kept = int64(d/time.Second), "its periods for "+days(d)
		if !sure {
			err = cli.Confirm(cmd, fmt.Sprintf("Permanently delete the periods of board %s "+
				"that ended more than %s ago?", cli.Quote(name), days(d)))
		}
		if err != nil {
			return err
		}
	}
	reply, err := adminclient.Call(cmd.Context(), &o.Client, leaderboard.SetKeep, &r)
	if err != nil {
		return err
	}
	if o.JSON() {
		return cli.PrintJSON(cmd.OutOrStdout(), struct {
			Board   string `json:"board"`
			Deleted int    `json:"deleted_records"`
		}{name, reply.Records})
	}
	deleted := cli.Plural(reply.Records, "record")
	info, err := adminclient.Call(cmd.Context(), &o.Client, leaderboard.Info,
		&leaderboard.InfoRequest{Board: name})
	if err == nil && info.Stripes > 1 {
		deleted += fmt.Sprintf(" in the first of %d stripes, and the same periods in the others",
			info.Stripes)
	}
	_, err = fmt.Fprintf(cmd.OutOrStdout(), "board %s keeps %s; deleted %s\n",
		cli.Quote(name), kept, deleted)
	return err
}
