package admin

import (
	"errors"
	"fmt"
	"io"
	"net/http"
	"time"

	"github.com/spf13/cobra"

	"github.com/thronggrid/throng/cmd/internal/cli"
	"github.com/thronggrid/throng/cmd/internal/cli/adminclient"
	"github.com/thronggrid/throng/grid/manual"
	"github.com/thronggrid/throng/netio/admin"
)

const repairTimeHelp = `Set the stored time back to the clock, after a wrong clock has left it in
the future. Correct the clock first. A single node may restart for the repair.

Leaderboards and tournaments that have ended early are listed and reopened, with
the scores from before and after the jump. Their reset and end functions run
again at the true time, so check for rewards that were already paid. Players who
have connected since the jump reconnect.

The manual lists what this command cannot undo:
` + manual.Main + `docs/operate/clocks.md`

// restartWait is how long repair-time waits for a node that restarts.
const restartWait = 10 * time.Minute

var errNotRestarted = errors.New("a node has yet to restart: see 'throng admin status', and retry")

func newRepairTime() *cobra.Command {
	var t adminclient.Command
	var dryRun bool
	cmd := &cobra.Command{
		Use: "repair-time", Short: "Set the stored time back after a wrong clock",
		Long: repairTimeHelp, Args: cli.NoArgs,
		Example: "  throng admin repair-time --dry-run\n  throng admin repair-time",
	}
	cmd.Flags().BoolVar(&dryRun, "dry-run", false, "only list what has ended early")
	t.Join(cmd, func(cmd *cobra.Command, _ []string) error {
		method, ctx := http.MethodPost, cmd.Context()
		if dryRun {
			method = http.MethodGet
		}
		send := func() (*admin.TimeRepair, error) {
			return fetchWithin[admin.TimeRepair](ctx, admin.WriteTimeout, &t.Client, method,
				"/admin/repair-time", "the repair")
		}
		r, err := send()
		if err == nil && r.Restarting {
			fmt.Fprintln(cmd.ErrOrStderr(), "waiting for each node to restart with the right time")
			for until := time.Now().Add(restartWait); err != nil || r.Restarting; r, err = send() {
				if !sleep(ctx, time.Second) || time.Now().After(until) {
					return errors.Join(errNotRestarted, err)
				}
			}
		}
		if err != nil {
			return err
		}
		return t.Print(cmd, r, func(w io.Writer) error { return printTimeRepair(w, r, dryRun) })
	})
	return cmd
}

func printTimeRepair(w io.Writer, r *admin.TimeRepair, dryRun bool) error {
	for _, name := range r.Boards {
		fmt.Fprintf(w, "leaderboard %q was reset early\n", name)
	}
	for _, name := range r.Tournaments {
		fmt.Fprintf(w, "tournament %q ended early\n", name)
	}
	ahead := time.Duration(r.Ahead) * time.Second
	text := fmt.Sprintf("set the stored time back by %v, and reopened %d boards or tournaments\n"+
		"next, check the rewards and replace the token keys: see %s",
		ahead, len(r.Boards)+len(r.Tournaments), manual.Page("operate/clocks.md"))
	if ahead == 0 {
		text = "the stored time is not ahead of the clock"
	} else if dryRun {
		text = fmt.Sprintf("the stored time is %v ahead; nothing was changed", ahead)
	}
	_, err := fmt.Fprintln(w, text)
	return err
}
