package adminclient

import (
	"errors"
	"fmt"
	"io"

	"github.com/spf13/cobra"

	"github.com/thronggrid/throng/cmd/internal/cli"
	"github.com/thronggrid/throng/netio/admin/route"
)

// Command holds the state common to admin commands: the client and the output format.
type Command struct {
	Client
	output string
}

// Join adds the flags and help text that all admin commands share to cmd. When executed, cmd
// validates those flags and then calls run.
func (c *Command) Join(cmd *cobra.Command, run func(*cobra.Command, []string) error) {
	cmd.Long += "\n\n" + Help
	cmd.RunE = func(cmd *cobra.Command, args []string) error {
		if err := errors.Join(cli.CheckOutput(c.output), c.Find()); err != nil {
			return err
		}
		c.say = cmd.ErrOrStderr()
		return run(cmd, args)
	}
	c.AddFlags(cmd.Flags())
	cli.AddOutput(cmd, &c.output)
}

// Print prints a result as JSON if -o json is set. Otherwise it uses the callback to print text.
func (c *Command) Print(cmd *cobra.Command, said any, write func(io.Writer) error) error {
	if c.JSON() {
		return cli.PrintJSON(cmd.OutOrStdout(), said)
	}
	return write(cmd.OutOrStdout())
}

// JSON reports whether -o json is set.
func (c *Command) JSON() bool { return c.output == "json" }

// NewCommand completes cmd so that it calls run, and prints the result as JSON or with text.
func NewCommand[R any](
	cmd *cobra.Command, run func(*cobra.Command, *Client, []string) (R, error),
	text func(io.Writer, R),
) *cobra.Command {
	var t Command
	if cmd.Args == nil {
		cmd.Args = cli.NoArgs
	}
	t.Join(cmd, func(cmd *cobra.Command, args []string) error {
		result, err := run(cmd, &t.Client, args)
		if err != nil {
			return err
		}
		return t.Print(cmd, result, func(w io.Writer) error {
			table := cli.NewTable(w)
			text(table, result)
			return table.Flush()
		})
	})
	return cmd
}

// AddPage adds the flags that select a page of a list.
func AddPage(cmd *cobra.Command, p *route.Page) {
	cmd.Flags().IntVar(&p.Limit, "limit", route.PageMax, "`number` of rows to list")
	cmd.Flags().StringVar(&p.Cursor, "cursor", "", "`cursor` from the previous page")
}

// PrintNext explains how to get the next page of a list, unless the cursor is empty.
func PrintNext(w io.Writer, cursor string) {
	if cursor != "" {
		fmt.Fprintf(w, "For the next page, add --cursor=%s\n", cursor)
	}
}
