package board

import (
	"fmt"
	"strconv"
	"time"

	"github.com/spf13/cobra"

	"github.com/thronggrid/throng/cmd/internal/cli"
	"github.com/thronggrid/throng/cmd/internal/cli/adminclient"
	"github.com/thronggrid/throng/cmd/internal/cli/exit"
	"github.com/thronggrid/throng/grid/leaderboard"
)

const releaseHelp = `Let a past period expire although its callback has not succeeded.

A board keeps a period whose reset or end callback has failed, so that you can
still pay its winners. Release the period afterwards. If the board's retention
time has passed, the period is deleted at once.

END is the period's end as 'throng admin board show' prints it, or in Unix seconds.`

func newRelease() *cobra.Command {
	var o command
	cmd := &cobra.Command{
		Use: "release NAME END", Short: "Let a period with a failed callback expire",
		Long: releaseHelp, Args: cli.Args(2, "give a board and the end of its period"),
		Example: "  throng admin board release weekly 2027-03-01T00:00:00Z",
	}
	sure := cmd.Flags().Bool("yes", false, "skip the confirmation prompt")
	o.Join(cmd, func(cmd *cobra.Command, args []string) error {
		r := leaderboard.ReleaseRequest{Board: args[0]}
		var err error
		if r.Period, err = parseEnd(args[1]); err != nil {
			return err
		}
		if !*sure {
			err = cli.Confirm(cmd, fmt.Sprintf("Let this period of board %s be deleted, even if "+
				"its winners have not been paid?", cli.Quote(r.Board)))
		}
		if err != nil {
			return err
		}
		return explain(o.release(cmd, &r), r.Board)
	})
	return cmd
}

func parseEnd(text string) (int64, error) {
	if end, err := time.Parse(time.RFC3339, text); err == nil {
		return end.Unix(), nil
	}
	seconds, err := strconv.ParseInt(text, 10, 64)
	if err != nil {
		return 0, exit.Usagef("%s is not Unix seconds, or a time like 2027-03-01T00:00:00Z",
			cli.Quote(text))
	}
	return seconds, nil
}

func (o *command) release(cmd *cobra.Command, r *leaderboard.ReleaseRequest) error {
	reply, err := adminclient.Call(cmd.Context(), &o.Client, leaderboard.Release, r)
	switch {
	case err != nil:
		return err
	case o.JSON():
		return cli.PrintJSON(cmd.OutOrStdout(), struct {
			Board    string `json:"board"`
			Released bool   `json:"released"`
		}{r.Board, reply.Released})
	case reply.Released:
		_, err = fmt.Fprintln(cmd.OutOrStdout(), "the period is released")
	default:
		_, err = fmt.Fprintln(cmd.OutOrStdout(), "no callback is keeping that period")
	}
	return err
}
