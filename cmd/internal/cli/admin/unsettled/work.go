package unsettled

import (
	"context"
	"io"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/thronggrid/throng/cmd/internal/cli"
	"github.com/thronggrid/throng/cmd/internal/cli/adminclient"
	"github.com/thronggrid/throng/cmd/internal/cli/exit"
	"github.com/thronggrid/throng/grid/record/steplog"
	"github.com/thronggrid/throng/netio/admin/game"
	"github.com/thronggrid/throng/netio/admin/route"
)

const retryHelp = `Run unsettled work once more, with the active version of the modules. Deploy a
fix first. Earlier writes are not repeated, except by work that has written
since the state that a restore has brought back. --all leaves that out.

Work that fails again stays unsettled. The command goes on with the rest, and
its exit code is 1.`

const discardHelp = `Delete unsettled work without running any code. Use it after you have paid its
players by hand.

Matches that a restore has lost need their IDs, or --kind lost.

This also deletes a match's last state, lets a board's period expire, and
deletes a turn-based match whose timeout keeps failing.`

func newRetry() *cobra.Command {
	return newSettler(false, &cobra.Command{Use: "retry [ID...]",
		Short: "Run unsettled work once more", Long: retryHelp,
		Example: "  throng admin unsettled retry job-17\n  throng admin unsettled retry --all"})
}

func newDiscard() *cobra.Command {
	return newSettler(true, &cobra.Command{Use: "discard [ID...]",
		Short: "Delete unsettled work", Long: discardHelp,
		Example: "  throng admin unsettled discard job-17\n" +
			"  throng admin unsettled discard --all --kind cron --dry-run"})
}

func newSettler(discard bool, cmd *cobra.Command) *cobra.Command {
	source := &anyWork{isForChange: true, isForRetry: !discard}
	s := &Settler[game.UnsettledWork]{Source: source, Discard: discard}
	s.AddTo(cmd)
	cmd.Flags().StringVar(&source.kind, "kind", "", kindUsage)
	cli.MarkChoosesPlayers(cmd.Flags(), "kind")
	cmd.Args = cobra.MatchAll(cmd.Args, func(cmd *cobra.Command, _ []string) error {
		if !cmd.Flags().Changed("kind") {
			return nil
		}
		// An empty variable must not choose every kind.
		if source.kind == "" || !s.all {
			return exit.Usagef("--kind needs a value, and --all")
		}
		return nil
	})
	return cmd
}

// anyWork implements Source.
type anyWork struct {
	kind string
	// isForChange makes List leave out lost matches unless they are asked for. They cannot be
	// retried, and are the only record of what their players are owed.
	isForChange bool
	// isForRetry makes it leave out restored work that may pay again.
	isForRetry bool
}

func (*anyWork) ID(w game.UnsettledWork) string               { return w.ID }
func (*anyWork) SetError(w *game.UnsettledWork, text string)  { w.Error = text }
func (*anyWork) Print(w io.Writer, all ...game.UnsettledWork) { printWork(w, all) }

func (a *anyWork) List(
	ctx context.Context, c *adminclient.Client, cursor string,
) ([]game.UnsettledWork, string, error) {
	q := game.UnsettledListRequest{Kind: a.kind, Limit: route.PageMax, Cursor: cursor}
	page, err := adminclient.Send(ctx, c, game.ListUnsettled, &q)
	if a.isForChange && a.kind == "" {
		page.Work = slices.DeleteFunc(page.Work,
			func(w game.UnsettledWork) bool { return w.Kind == game.LostKind })
	}
	if a.isForRetry {
		page.Work = slices.DeleteFunc(page.Work,
			func(w game.UnsettledWork) bool { return strings.HasPrefix(w.Error, steplog.Begun) })
	}
	return page.Work, page.Cursor, err
}

func (*anyWork) Get(
	ctx context.Context, c *adminclient.Client, id string,
) (game.UnsettledWork, error) {
	return adminclient.Send(ctx, c, game.GetUnsettled, &game.UnsettledRequest{ID: id})
}

func (*anyWork) Settle(ctx context.Context, c *adminclient.Client, id string, discard bool) error {
	to := game.RetryUnsettled
	if discard {
		to = game.DiscardUnsettled
	}
	_, err := adminclient.Send(ctx, c, to, &game.UnsettledRequest{ID: id})
	return err
}
