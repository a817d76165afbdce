package match

import (
	"context"
	"errors"
	"fmt"
	"io"
	"time"

	"github.com/spf13/cobra"

	"github.com/thronggrid/throng/cmd/internal/cli"
	"github.com/thronggrid/throng/cmd/internal/cli/admin/unsettled"
	"github.com/thronggrid/throng/cmd/internal/cli/adminclient"
	"github.com/thronggrid/throng/netio/admin/game"
	"github.com/thronggrid/throng/netio/admin/route"
)

func printUnsettled(w io.Writer, all ...game.LiveMatch) {
	fmt.Fprintln(w, "MATCH\tMODULE\tVERSION\tREASON\tENDED\tERROR")
	for _, m := range all {
		u := m.Unsettled
		fmt.Fprintf(w, "%s\t%s\t%d\t%s\t%s\t%s\n", m.ID, cli.Cell(m.Module), u.Version, u.Reason,
			u.EndedAt.Format(time.RFC3339), cli.Cell(u.Error))
	}
}

const settleHelp = `Run the ended callback of unsettled matches once more, with the
active version of the modules. A match is unsettled if that callback keeps
failing, so deploy a fix first. Earlier writes are not repeated.

A match whose callback fails again stays unsettled. The command goes on with the
others, and its exit code is 1.

--discard deletes the matches and their last state without running any code.
Use it after you have paid their players by hand.`

const settleExample = `  throng admin match settle --all --dry-run
  throng admin match settle --all
  throng admin match settle $MATCH_ID --discard`

func newSettle() *cobra.Command {
	s := &unsettled.Settler[game.LiveMatch]{Source: unsettledMatches{}}
	cmd := &cobra.Command{Use: "settle [MATCH...]", Short: "Retry or discard unsettled matches",
		Long: settleHelp, Example: settleExample}
	s.AddTo(cmd)
	cmd.Flags().BoolVar(&s.Discard, "discard", false,
		"delete the matches without running their callback")
	return cmd
}

// unsettledMatches implements unsettled.Source for staff whose rights cover only matches.
type unsettledMatches struct{}

func (unsettledMatches) ID(m game.LiveMatch) string               { return m.ID }
func (unsettledMatches) SetError(m *game.LiveMatch, text string)  { m.Unsettled.Error = text }
func (unsettledMatches) Print(w io.Writer, all ...game.LiveMatch) { printUnsettled(w, all...) }

func (unsettledMatches) List(
	ctx context.Context, c *adminclient.Client, cursor string,
) ([]game.LiveMatch, string, error) {
	q := game.MatchesRequest{Unsettled: true, Limit: route.PageMax, Cursor: cursor}
	page, err := adminclient.Send(ctx, c, game.ListMatches, &q)
	return page.Matches, page.Cursor, err
}

func (unsettledMatches) Get(
	ctx context.Context, c *adminclient.Client, id string,
) (game.LiveMatch, error) {
	m, err := adminclient.Send(ctx, c, game.GetMatch, &game.MatchRequest{Match: id})
	if err == nil && m.Unsettled == nil {
		err = errors.New("the match is still running: see 'throng admin match end'")
	}
	return m, err
}

func (unsettledMatches) Settle(
	ctx context.Context, c *adminclient.Client, id string, discard bool,
) error {
	to := game.SettleMatch
	if discard {
		to = game.DiscardMatch
	}
	_, err := adminclient.Send(ctx, c, to, &game.MatchRequest{Match: id})
	return err
}
