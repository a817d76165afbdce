package admin

import (
	"fmt"
	"io"
	"net/http"
	"slices"

	"github.com/spf13/cobra"

	"github.com/thronggrid/throng/cmd/internal/cli"
	"github.com/thronggrid/throng/cmd/internal/cli/adminclient"
	"github.com/thronggrid/throng/cmd/internal/cli/exit"
	"github.com/thronggrid/throng/netio/admin"
)

func newHot() *cobra.Command {
	var t adminclient.Command
	var seconds int
	cmd := &cobra.Command{
		Use: "hot boards|channels|slots", Short: "Find the busiest boards, channels or slots",
		Long: `Count the writes that one node applies for a few seconds, and list the busiest
leaderboards, chat channels or slots. The node sees only the shards of which it
has a replica. Counts are estimates, and never too low.`,
		Example:   "  throng admin hot boards\n  throng admin hot channels --seconds 30",
		Args:      cli.Args(1, "want boards, channels or slots"),
		ValidArgs: admin.HotKinds[:],
	}
	cmd.Flags().IntVar(&seconds, "seconds", 5, "how many `seconds` to count, from 1 to 60")
	t.Join(cmd, func(cmd *cobra.Command, args []string) error {
		if !slices.Contains(cmd.ValidArgs, args[0]) ||
			seconds < 1 || seconds > admin.HotSecondsMax {
			return exit.Usagef("want boards, channels or slots, and --seconds from 1 to 60")
		}
		hot, err := fetchWithin[admin.Hot](cmd.Context(), admin.WriteTimeout, &t.Client,
			http.MethodGet, fmt.Sprintf("/admin/hot?kind=%s&seconds=%d", args[0], seconds), "load")
		if err != nil {
			return err
		}
		return t.Print(cmd, hot, func(w io.Writer) error {
			table := cli.NewTable(w)
			fmt.Fprintln(table, "name\tslot\twrites\tper second")
			for _, r := range hot.Top {
				fmt.Fprintf(table, "%q\t%d\t%d\t%.1f\n", r.Name, r.Slot, r.Requests,
					float64(r.Requests)/hot.Seconds)
			}
			return table.Flush()
		})
	})
	return cmd
}
