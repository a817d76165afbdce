// Package board implements "throng admin board", which manages leaderboards through any node.
package board

import (
	"fmt"
	"time"

	"github.com/spf13/cobra"

	"github.com/thronggrid/throng/cmd/internal/cli"
	"github.com/thronggrid/throng/cmd/internal/cli/adminclient"
	"github.com/thronggrid/throng/cmd/internal/cli/exit"
	"github.com/thronggrid/throng/grid/fault"
)

const help = `Manage leaderboards on a running server. You can connect to any node.`

// New returns the board command group.
func New() *cobra.Command {
	group := cli.Group("board", "Create, list, show and delete leaderboards", help)
	group.Example = `  throng admin board create weekly --schedule @weekly
  throng admin board list
  throng admin board show weekly`
	group.AddCommand(newCreate(), newList(), newShow(), newKeep(), newRelease(), newRanks(),
		newDelete())
	return group
}

type command struct{ adminclient.Command }

// setUp configures cmd to take a board name as its only argument, and to call run with that name.
func (o *command) setUp(cmd *cobra.Command, run func(cmd *cobra.Command, name string) error) {
	cmd.Args = func(_ *cobra.Command, args []string) error {
		if len(args) != 1 || args[0] == "" {
			return exit.Usagef("want the name of one board: quote it if it has spaces")
		}
		return nil
	}
	o.Join(cmd, func(cmd *cobra.Command, args []string) error {
		return explain(run(cmd, args[0]), args[0])
	})
}

// explain replaces a NotFound error with a hint on how to list the boards.
func explain(err error, name string) error {
	if fault.CodeOf(err) == fault.NotFound {
		return fmt.Errorf("there is no board %s: see 'throng admin board list'", cli.Quote(name))
	}
	return err
}

// days formats a duration, using days ("28d") if it is a whole number of them.
func days(d time.Duration) string {
	const day = 24 * time.Hour
	if d != 0 && d%day == 0 {
		return fmt.Sprintf("%dd", d/day)
	}
	return d.String()
}

// atSecond converts Unix seconds to a time. It returns nil for 0, which means never.
func atSecond(seconds int64) *time.Time {
	if seconds == 0 {
		return nil
	}
	return new(time.Unix(seconds, 0).UTC())
}
