package importer

import (
	"fmt"
	"io"
	"time"

	"github.com/spf13/cobra"

	"github.com/thronggrid/throng/cmd/internal/cli"
	"github.com/thronggrid/throng/cmd/internal/cli/adminclient"
	"github.com/thronggrid/throng/cmd/internal/cli/exit"
	"github.com/thronggrid/throng/netio/admin/game"
)

func newResets() *cobra.Command {
	cmd := &cobra.Command{
		Use:   "resets --from TIME --until TIME",
		Short: "Run the callbacks that fell into the downtime",
		Long: `Run the callbacks that imported boards missed during the switch.

This queues the callback of each leaderboard reset, tournament end and
tournament reset that was due in the given time. Deploy the modules first: a
callback that they do not register is dropped.

Nothing records which callbacks have run. A second run, or a time in which
Nakama or the modules on Throng were running, grants the rewards again.`,
		Example: "  throng import resets --from 2026-03-01T23:50:00Z " +
			"--until 2026-03-02T00:10:00Z --dry-run",
	}
	var q game.ResetsRequest
	f := cmd.Flags()
	cli.TimeFlag(f, &q.From, "from", cli.Ago, "when Nakama stopped")
	cli.TimeFlag(f, &q.Until, "until", cli.Ago, "when Throng loaded the modules")
	f.StringVar(&q.Prefix, "prefix", "", "only the boards whose names start with this `text`")
	f.BoolVar(&q.DryRun, "dry-run", false, "only list the callbacks")
	yes := f.Bool("yes", false, "do not ask for confirmation")
	run := func(
		cmd *cobra.Command, t *adminclient.Client, _ []string,
	) (r game.MissedResets, _ error) {
		if q.From.IsZero() || q.Until.IsZero() {
			return r, exit.Usagef("--from and --until are required")
		}
		if q.Prefix == "" && f.Changed("prefix") {
			return r, exit.Usagef("--prefix is empty: omit it to select all boards")
		}
		if !*yes && !q.DryRun {
			const warning = "Callbacks that have already run will run again."
			if err := cli.Confirm(cmd, warning); err != nil {
				return r, err
			}
		}
		return adminclient.Send(cmd.Context(), t, game.RunResets, &q)
	}
	return adminclient.NewCommand(cmd, run, func(w io.Writer, r game.MissedResets) {
		for _, c := range r.Callbacks {
			fmt.Fprintf(w, "%s\t%s\t%s\n", c.Due.Format(time.RFC3339), c.Callback,
				cli.Cell(c.Board))
		}
		verb := "Queued"
		if q.DryRun {
			verb = "Would queue"
		}
		fmt.Fprintf(w, "%s %s.\n", verb, cli.Plural(len(r.Callbacks), "callback"))
	})
}
