package period

import (
	"fmt"
	"io"
	"strconv"
	"time"

	"github.com/spf13/cobra"

	"github.com/thronggrid/throng/cmd/internal/cli"
	"github.com/thronggrid/throng/cmd/internal/cli/exit"
	"github.com/thronggrid/throng/netio/admin/period"
)

const abandonHelp = `Permanently delete a damaged period, when no replica and no backup has it. Name
it by its board and its end, as 'throng admin period list' prints them. On a
board with stripes, only the damaged stripes of that period are deleted.

The command shows the number of records and asks for confirmation; use --yes in
scripts. It refuses if the period is not damaged, or if a replica can read it.
A node that is down or lagging may have the last copy, so bring it back first.

--data-dir works only if the shard has no other replica.`

const ignoreUsage = "give up the copies on nodes that are down or lagging"

type abandonCommand struct {
	command
	request period.AbandonRequest
	sure    bool
}

func newAbandon() *cobra.Command {
	var c abandonCommand
	cmd := &cobra.Command{
		Use: "abandon BOARD END", Short: "Delete a damaged period", Long: abandonHelp,
		Args: cli.Args(2, "give a board and the end of its period"),
		Example: `  throng admin period abandon daily 2027-03-01T00:00:00Z --dry-run
  throng admin period abandon daily 2027-03-01T00:00:00Z --data-dir data`,
	}
	c.setUp(cmd, c.run)
	flags := cmd.Flags()
	flags.BoolVar(&c.readOnly, "dry-run", false, "only show what would be deleted")
	flags.BoolVar(&c.sure, "yes", false, "skip the confirmation prompt")
	flags.BoolVar(&c.request.IgnoreUnavailable, "ignore-unavailable", false, ignoreUsage)
	return cmd
}

// abandonedJSON is the output of the abandon command. The JSON names are stable.
type abandonedJSON struct {
	period.Abandoned
	DryRun bool `json:"dry_run"`
}

func (c *abandonCommand) run(cmd *cobra.Command, t target, args []string) error {
	end, err := parseEnd(args[1])
	if err != nil {
		return err
	}
	c.request.Selection = period.Selection{Board: args[0], End: end}
	plan, err := t.planAbandon(cmd.Context(), &c.request)
	if err != nil {
		return err
	}
	if c.readOnly {
		return c.print(cmd, "would delete", plan)
	}
	if !c.sure {
		if err := cli.Confirm(cmd, "Permanently delete "+describe(plan)+"?"); err != nil {
			return err
		}
	}
	done, err := t.abandon(cmd.Context(), &c.request)
	if err != nil {
		return err
	}
	return c.print(cmd, "deleted", done)
}

// parseEnd also accepts Unix seconds, which is how other commands name a period.
func parseEnd(text string) (time.Time, error) {
	if seconds, err := strconv.ParseInt(text, 10, 64); err == nil {
		return time.Unix(seconds, 0).UTC(), nil
	}
	end, err := time.Parse(time.RFC3339, text)
	if err != nil {
		return end, exit.Usagef("%s is not Unix seconds, or a time like 2027-03-01T00:00:00Z",
			cli.Quote(text))
	}
	return end, nil
}

func (c *abandonCommand) print(cmd *cobra.Command, verb string, a period.Abandoned) error {
	return c.Print(cmd, abandonedJSON{a, c.readOnly}, func(w io.Writer) error {
		_, err := fmt.Fprintln(w, verb, describe(a))
		return err
	})
}

func describe(a period.Abandoned) string {
	return fmt.Sprintf("%s of the period of board %s that ended at %s",
		cli.Plural(a.Records, "record"), cli.Quote(a.Board), a.End.Format(time.RFC3339))
}
