// Package period implements "throng admin period".
package period

import (
	"context"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/thronggrid/throng/cmd/internal/cli"
	"github.com/thronggrid/throng/cmd/internal/cli/adminclient"
	"github.com/thronggrid/throng/cmd/internal/cli/exit"
	"github.com/thronggrid/throng/cmd/internal/config"
	"github.com/thronggrid/throng/cmd/internal/node/offline"
	"github.com/thronggrid/throng/netio/admin/period"
)

const help = `Repair a closed leaderboard period whose file is damaged or missing.

A node with a damaged period serves everything else. In a cluster, it fetches
the period from another replica by itself. If no replica has it, restore it from
a backup, or abandon it.

With --data-dir, these commands work on a stopped node, even if it cannot start.`

// New returns the period command.
func New() *cobra.Command {
	group := cli.Group("period", "Restore or abandon a damaged leaderboard period", help)
	group.Example = `  throng admin period list
  throng admin period restore yesterday.throng
  throng admin period abandon daily 2027-03-01T00:00:00Z`
	group.AddCommand(newList(), newRestore(), newAbandon())
	return group
}

// command has the flags that all subcommands share.
type command struct {
	adminclient.Command
	dataDir  string
	readOnly bool // the command is a list or a dry run
}

// setUp adds the shared flags to cmd, and makes it call run with the node or directory that they
// select.
func (c *command) setUp(cmd *cobra.Command, run func(*cobra.Command, target, []string) error) {
	c.Join(cmd, func(cmd *cobra.Command, args []string) error {
		if c.dataDir == "" {
			return run(cmd, running{&c.Client}, args)
		}
		dir, err := c.openDir(cmd)
		if err != nil {
			return err
		}
		err = run(cmd, stopped{dir}, args)
		return errors.Join(err, dir.Close())
	})
	cmd.Flags().StringVar(&c.dataDir, "data-dir", "", "use the data `directory` of a stopped node")
}

func (c *command) openDir(cmd *cobra.Command) (*offline.Periods, error) {
	for _, flag := range []string{"http-addr", "admin-token-file"} {
		if cmd.Flags().Changed(flag) {
			return nil, exit.Usagef(
				"--data-dir is for a stopped node and --%s for a running one: use only one", flag)
		}
	}
	if err := config.CheckDir(c.dataDir); err != nil {
		return nil, exit.Usagef("--data-dir %s: %w", c.dataDir, err)
	}
	fatal := func(err error) { exit.DiskFailure(slog.Default(), err, nil) }
	if c.readOnly {
		return offline.ReadPeriods(c.dataDir, fatal)
	}
	return offline.OpenPeriods(c.dataDir, fatal)
}

const listHelp = `List the damaged periods, with the nodes that cannot read each one, the nodes
that can, and the nodes that are down or lagging. Each stripe of a board has its
own row.

A running node reports the damage that it has found so far. With --data-dir, the
command reads and verifies every file, and changes nothing.`

func newList() *cobra.Command {
	c := command{readOnly: true}
	cmd := &cobra.Command{
		Use: "list", Short: "List the damaged periods", Long: listHelp, Args: cli.NoArgs,
		Example: "  throng admin period list\n  throng admin period list --data-dir data",
	}
	c.setUp(cmd, func(cmd *cobra.Command, t target, _ []string) error {
		gaps, err := t.Gaps(cmd.Context())
		if err != nil {
			return err
		}
		list := period.List{Gaps: append([]period.Gap{}, gaps...)}
		return c.Print(cmd, list, func(w io.Writer) error { return printGaps(w, gaps) })
	})
	return cmd
}

const noDamage = "no period is damaged"

func printGaps(w io.Writer, gaps []period.Gap) error {
	if len(gaps) == 0 {
		_, err := fmt.Fprintln(w, noDamage)
		return err
	}
	t := cli.NewTable(w)
	fmt.Fprintln(t, "board\tend\trecords\tdamaged on\tintact on\tunavailable\tfile")
	for _, g := range gaps {
		fmt.Fprintf(t, "%s\t%s\t%d\t%s\t%s\t%s\tsegments/%d/%s\n",
			cli.Cell(g.Board), g.End.Format(time.RFC3339), g.Records,
			nodeList(g.Damaged), nodeList(g.Intact), nodeList(g.Unavailable), g.Shard, g.File)
	}
	return t.Flush()
}

func nodeList(nodes []uint32) string {
	var numbers []string
	for _, node := range nodes {
		numbers = append(numbers, fmt.Sprint(node))
	}
	return cli.Dash(strings.Join(numbers, ","))
}

// target is a running cluster or a stopped node.
type target interface {
	Gaps(context.Context) ([]period.Gap, error)
	restore(context.Context, *period.RestoreRequest, *io.SectionReader) (period.Gap, error)
	planAbandon(context.Context, *period.AbandonRequest) (period.Abandoned, error)
	abandon(context.Context, *period.AbandonRequest) (period.Abandoned, error)
}
