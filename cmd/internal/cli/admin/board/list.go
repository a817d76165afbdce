package board

import (
	"fmt"
	"io"

	"github.com/spf13/cobra"

	"github.com/thronggrid/throng/cmd/internal/cli"
	"github.com/thronggrid/throng/cmd/internal/cli/adminclient"
	"github.com/thronggrid/throng/cmd/internal/cli/exit"
	"github.com/thronggrid/throng/grid/leaderboard"
)

const listHelp = `List leaderboards by name, with the number of records in the current period.

With -o json, each board is one JSON object on its own line.`

// listRow is one row of "board list". The JSON names are stable.
type listRow struct {
	Board         string `json:"board"`
	Records       int    `json:"records"`
	Sort          string `json:"sort"`
	Operator      string `json:"operator"`
	Authoritative bool   `json:"authoritative"`
	Schedule      string `json:"schedule"`
	Stripes       int    `json:"stripes"`
}

// list holds the flags of "board list".
type list struct {
	command
	prefix string
	limit  int
}

func newList() *cobra.Command {
	var l list
	cmd := &cobra.Command{
		Use: "list", Short: "List leaderboards", Long: listHelp, Args: cli.NoArgs,
		Example: `  throng admin board list
  throng admin board list --prefix season- --limit 20
  throng admin board list --limit 0 -o json`,
	}
	l.Join(cmd, l.run)
	cmd.Flags().StringVar(&l.prefix, "prefix", "",
		"list only boards whose names start with this `text`")
	cmd.Flags().IntVar(&l.limit, "limit", 1000, "maximum `number` of boards, or 0 for all")
	return cmd
}

// run fetches and prints the boards one page at a time, so that memory use does not grow with their
// number.
func (l *list) run(cmd *cobra.Command, _ []string) error {
	if l.limit < 0 {
		return exit.Usagef("--limit %d: want a number of boards, or 0 for all", l.limit)
	}
	q := leaderboard.ListRequest{Prefix: l.prefix}
	for left := l.limit; ; left -= q.Limit {
		q.Limit = leaderboard.BoardsListedMax
		if l.limit > 0 {
			q.Limit = min(q.Limit, left)
		}
		page, err := adminclient.Call(cmd.Context(), &l.Client, leaderboard.List, &q)
		if err == nil {
			err = l.print(cmd.OutOrStdout(), page.Boards, q.After == "")
		}
		if err == nil && len(page.Boards) == 0 && q.After == "" && page.Next == "" {
			cli.NoteNoMatch(cmd, "boards", "prefix")
		}
		q.After = page.Next
		if err != nil || q.After == "" {
			return err
		}
		if left == q.Limit {
			fmt.Fprintf(cmd.ErrOrStderr(), "there are more: --limit 0 lists all\n")
			return nil
		}
	}
}

func (l *list) print(w io.Writer, boards []leaderboard.Listed, first bool) error {
	t := cli.NewTable(w)
	if first && !l.JSON() {
		fmt.Fprintln(t, "board\trecords\tsort\toperator\tauthoritative\tschedule\tstripes")
	}
	for i := range boards {
		b := &boards[i]
		v := listRow{b.Board, b.Records, b.Sort.String(), b.Operator.String(), b.Authoritative,
			b.Schedule, b.Stripes}
		if !l.JSON() {
			fmt.Fprintf(t, "%s\t%d\t%s\t%s\t%s\t%s\t%d\n", cli.Cell(v.Board), v.Records, v.Sort,
				v.Operator, cli.Yes(v.Authoritative), cli.Dash(v.Schedule), v.Stripes)
		} else if err := cli.PrintJSON(w, v); err != nil {
			return err
		}
	}
	return t.Flush()
}
