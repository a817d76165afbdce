// Package unsettled implements "throng admin unsettled", which lists, retries and discards the work
// that keeps failing.
package unsettled

import (
	"fmt"
	"io"
	"time"

	"github.com/spf13/cobra"

	"github.com/thronggrid/throng/cmd/internal/cli"
	"github.com/thronggrid/throng/cmd/internal/cli/adminclient"
	"github.com/thronggrid/throng/netio/admin/game"
)

const help = `A job, a purchase callback or a match's ended is retried if it fails. If it keeps
failing for half a minute, it is unsettled: some players may not have been paid.
It then waits, without a time limit, until you retry or discard it.`

const kindUsage = "only work of this `kind`, such as match, purchase or cron"

// New returns the unsettled command group.
func New() *cobra.Command {
	group := cli.Group("unsettled", "List, retry and discard work that keeps failing", help)
	group.Example = "  throng admin unsettled list\n  throng admin unsettled retry --all"
	group.AddCommand(newList(), newRetry(), newDiscard())
	return group
}

const listHelp = `List unsettled jobs, purchase notifications and matches, each with its latest
error. -o json has the whole data. 'throng admin match show' prints the last
state of a match.`

func newList() *cobra.Command {
	var q game.UnsettledListRequest
	cmd := &cobra.Command{Use: "list", Short: "List unsettled work", Long: listHelp,
		Example: "  throng admin unsettled list --kind match -o json"}
	cmd.Flags().StringVar(&q.Kind, "kind", "", kindUsage)
	adminclient.AddPage(cmd, &q.Page)
	return adminclient.NewCommand(cmd,
		func(cmd *cobra.Command, t *adminclient.Client, _ []string) (game.UnsettledList, error) {
			list, err := adminclient.Send(cmd.Context(), t, game.ListUnsettled, &q)
			if err == nil && len(list.Work) == 0 && list.Cursor == "" {
				cli.NoteNoMatch(cmd, "unsettled jobs, purchases or matches", "kind")
			}
			return list, err
		}, func(w io.Writer, page game.UnsettledList) {
			printWork(w, page.Work)
			adminclient.PrintNext(w, page.Cursor)
		})
}

func printWork(w io.Writer, all []game.UnsettledWork) {
	fmt.Fprintln(w, "ID\tKIND\tSUBJECT\tDUE\tDATA\tERROR")
	for _, x := range all {
		fmt.Fprintf(w, "%s\t%s\t%s\t%s\t%s\t%s\n", x.ID, cli.Cell(x.Kind), cli.Cell(x.Subject),
			x.Due.Format(time.RFC3339), cli.Cell(fmt.Sprintf("%.120s", x.Data)), cli.Cell(x.Error))
	}
}
