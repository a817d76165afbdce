package admin

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"net/http"
	"time"

	"github.com/spf13/cobra"

	"github.com/thronggrid/throng/cmd/internal/cli"
	"github.com/thronggrid/throng/cmd/internal/cli/adminclient"
	"github.com/thronggrid/throng/cmd/internal/cli/exit"
	"github.com/thronggrid/throng/cmd/internal/config"
	"github.com/thronggrid/throng/netio/admin"
)

const checkpointHelp = `Manage checkpoints. A checkpoint is a point-in-time copy of the
in-memory state (accounts, leaderboards, chat rooms and sessions),
stored in the database. If all nodes are lost, 'throng serve --restore'
starts from it.

The leader of the meta group writes an incremental checkpoint every
checkpoint_interval.`

func newCheckpoint() *cobra.Command {
	group := cli.Group("checkpoint", "Manage checkpoints of the in-memory state", checkpointHelp)
	group.Example = "  throng admin checkpoint status\n  throng admin checkpoint now"
	var status, now adminclient.Command
	show := &cobra.Command{Use: "status", Args: cli.NoArgs,
		Short:   "Show the age and size of the last checkpoint",
		Long:    "Show the age and size of the last checkpoint.",
		Example: "  throng admin checkpoint status"}
	status.Join(show, func(cmd *cobra.Command, _ []string) error {
		c, err := lastCheckpoint(cmd, &status.Client)
		if err != nil {
			return err
		}
		return status.Print(cmd, c, func(w io.Writer) error { return printCheckpoint(w, c) })
	})
	var size string
	begin := &cobra.Command{Use: "now", Short: "Write a checkpoint now", Args: cli.NoArgs,
		Long: "Write a checkpoint and wait until it is stored. Interrupting the command does\n" +
			"not cancel the checkpoint.",
		Example: "  throng admin checkpoint now"}
	now.Join(begin, func(cmd *cobra.Command, _ []string) error {
		rate, err := config.ParseSize(cmp.Or(size, "0"))
		if err != nil || rate < 0 {
			return exit.Usagef("--rate %s: want a size, such as 1MiB", cli.Quote(size))
		}
		c, err := makeCheckpoint(cmd, &now.Client, rate)
		if err != nil {
			return err
		}
		return now.Print(cmd, c, func(w io.Writer) error { return printCheckpoint(w, c) })
	})
	begin.Flags().StringVar(&size, "rate", "",
		"maximum `size` to read and write per second, such as 1MiB (default checkpoint_rate)")
	group.AddCommand(show, begin)
	return group
}

func lastCheckpoint(cmd *cobra.Command, t *adminclient.Client) (*admin.Checkpoint, error) {
	return fetch[admin.Checkpoint](cmd.Context(), t, http.MethodGet, "/admin/checkpoint",
		"the checkpoints")
}

// makeCheckpoint starts a checkpoint and waits for it to finish.
func makeCheckpoint(
	cmd *cobra.Command, t *adminclient.Client, rate int64,
) (*admin.Checkpoint, error) {
	was, err := lastCheckpoint(cmd, t)
	if err != nil {
		return nil, err
	}
	path := "/admin/checkpoint"
	if rate > 0 {
		path += fmt.Sprintf("?rate=%d", rate)
	}
	if err := t.Do(cmd.Context(), path, "throng admin checkpoint status"); err != nil {
		return nil, err
	}
	for {
		if !sleep(cmd.Context(), watchEvery) {
			return nil, context.Cause(cmd.Context())
		}
		c, err := lastCheckpoint(cmd, t)
		switch {
		case err != nil || !c.Running && c.Number > was.Number:
			return c, err
		case !c.Running && c.Error != "":
			return nil, fmt.Errorf("checkpoint failed: %s", c.Error)
		}
	}
}

func printCheckpoint(w io.Writer, c *admin.Checkpoint) error {
	if c.Number == 0 {
		_, err := fmt.Fprintln(w, "there is no checkpoint yet")
		return err
	}
	t := cli.NewTable(w)
	fmt.Fprintf(t, "number\t%d\n", c.Number)
	fmt.Fprintf(t, "made\t%s, %.0f s ago\n", c.Made.Format(time.RFC3339), c.Age)
	fmt.Fprintf(t, "size\t%.1f MiB\n", float64(c.Bytes)/(1<<20))
	if c.Took > 0 {
		fmt.Fprintf(t, "written\t%.1f MiB, in %.1f s\n", float64(c.Written)/(1<<20), c.Took)
	}
	return t.Flush()
}
