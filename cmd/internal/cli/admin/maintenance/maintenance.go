// Package maintenance implements "throng admin maintenance".
package maintenance

import (
	"cmp"
	"fmt"
	"io"
	"time"

	"github.com/spf13/cobra"

	"github.com/thronggrid/throng/cmd/internal/cli"
	"github.com/thronggrid/throng/cmd/internal/cli/adminclient"
	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/netio/admin/game"
	"github.com/thronggrid/throng/netio/admin/route"
)

const closeHelp = `Close the game to players on all nodes, until 'throng admin maintenance open'.

Players who are online are warned at once. Matches are told to end within the
grace time. Then players are refused with the message, except for the testers.
Staff, backends, jobs and the stores' notifications are not affected.

Without --at, the command returns when the game is closed, and the players'
requests have finished. Repeat it to change the message, end or testers.`

// New returns the command group.
func New() *cobra.Command {
	group := cli.Group("maintenance", "Close the game, or require a newer version of it",
		"Close the game to players for a while, or to its older builds.")
	group.Example = "  throng admin maintenance close --until 30m\n  throng admin maintenance open"
	group.AddCommand(newClose(), newRequire(),
		adminclient.NewCommand(&cobra.Command{Use: "status", Short: "Show who may play",
			Long:    "Show whether the game is closed, and its minimum version.",
			Example: "  throng admin maintenance status"},
			func(cmd *cobra.Command, t *adminclient.Client, _ []string) (game.Maintenance, error) {
				return adminclient.Send(cmd.Context(), t, game.GetMaintenance, &route.Empty{})
			}, show),
		adminclient.NewCommand(&cobra.Command{Use: "open", Short: "Open the game to players",
			Long:    "End the maintenance, or cancel one that has not started.",
			Example: "  throng admin maintenance open"},
			func(cmd *cobra.Command, t *adminclient.Client, _ []string) (game.Maintenance, error) {
				return change(cmd, t, game.OpenGame, &route.Empty{}, "")
			}, show))
	return group
}

func newClose() *cobra.Command {
	var q game.CloseRequest
	cmd := &cobra.Command{Use: "close", Short: "Close the game to players", Long: closeHelp,
		Example: `  throng admin maintenance close --message 'Back soon.' --until 30m --tester ann
  throng admin maintenance close --at 2027-03-01T04:00:00Z --grace 5m`}
	f := cmd.Flags()
	f.StringVar(&q.Message, "message", "", "`text` for the players")
	cli.TimeFlag(f, &q.Starts, "at", cli.FromNow, "when to close (default after the grace time)")
	cli.TimeFlag(f, &q.Ends, "until", cli.FromNow, "the expected end")
	f.StringArrayVar(&q.Testers, "tester", nil, "a `player` who still gets in; may be repeated")
	grace := f.Duration("grace", 0, "`time` for matches to end (default 2/5 of shutdown_timeout)")
	return adminclient.NewCommand(cmd,
		func(cmd *cobra.Command, t *adminclient.Client, _ []string) (game.Maintenance, error) {
			if f.Changed("grace") {
				q.GraceSeconds = new(int(grace.Seconds()))
			}
			old, err := adminclient.Send(cmd.Context(), t, game.GetMaintenance, &route.Empty{})
			if err = cmp.Or(err, inherit(&q, old, *grace)); err != nil {
				return old, err
			} else if !q.Starts.IsZero() {
				return change(cmd, t, game.CloseGame, &q, "")
			}
			return change(cmd, t, game.CloseGame, &q, "closing")
		}, show)
}

// inherit keeps the details of an existing closure that q does not give.
func inherit(q *game.CloseRequest, old game.Maintenance, grace time.Duration) error {
	if q.Starts.IsZero() && time.Until(old.Starts) > grace+time.Minute {
		return fmt.Errorf("a closure is planned: keep its start with --at %s, or cancel it first "+
			"with 'throng admin maintenance open'", old.Starts.Format(time.RFC3339))
	}
	q.Message = cmp.Or(q.Message, old.Message)
	if q.Ends.IsZero() && old.Ends.After(q.Starts) {
		q.Ends = old.Ends
	}
	if q.Testers == nil {
		for _, user := range old.Testers {
			q.Testers = append(q.Testers, grid.ID(user).String())
		}
	}
	return nil
}

func newRequire() *cobra.Command {
	var q game.VersionRequest
	cmd := &cobra.Command{Use: "require VERSION", Short: "Refuse older builds of the game",
		Long: "Tell older builds to update, including those that are online or send no version.\n" +
			"The version 'none' lets all builds in.",
		Example: "  throng admin maintenance require 1.4.2 --url https://example.com/update",
		Args:    cli.Args(1, "want a version, or none")}
	cmd.Flags().StringVar(&q.URL, "url", "", "`link` to the update")
	return adminclient.NewCommand(cmd,
		func(cmd *cobra.Command, t *adminclient.Client, args []string) (game.Maintenance, error) {
			if args[0] != "none" {
				q.Version = args[0]
			}
			return change(cmd, t, game.RequireVersion, &q, "")
		}, show)
}

// change sends a request, and waits until all nodes enforce it and the state is not passing.
func change[Q any](
	cmd *cobra.Command, t *adminclient.Client, to route.Typed[Q, route.Empty], q *Q, passing string,
) (m game.Maintenance, err error) {
	ctx, deadline := cmd.Context(), time.Now().Add(time.Minute)
	if _, err := adminclient.Send(ctx, t, to, q); err != nil {
		return m, err
	}
	for first := true; ; first = false {
		m, err = adminclient.Resend(ctx, t, game.GetMaintenance, &route.Empty{})
		switch {
		case err != nil:
			return m, fmt.Errorf("the change is stored, but checking the nodes failed: %w", err)
		case m.State == passing:
			if deadline = time.Now().Add(time.Minute); first {
				fmt.Fprintf(cmd.ErrOrStderr(), "warning the players; the game closes in %v\n",
					time.Until(m.Starts).Round(time.Second))
			}
		case len(m.Behind) == 0:
			return m, nil
		case time.Now().After(deadline):
			return m, fmt.Errorf("the change is stored, but nodes %v do not confirm it", m.Behind)
		}
		time.Sleep(200 * time.Millisecond)
	}
}

func show(w io.Writer, m game.Maintenance) {
	fmt.Fprintf(w, "the game is %s\n", m.State)
	if !m.Starts.IsZero() {
		fmt.Fprintf(w, "from\t%s\nmessage\t%s\n", m.Starts.Format(time.RFC3339),
			cli.Dash(cli.Cell(m.Message)))
	}
	if !m.Ends.IsZero() {
		fmt.Fprintf(w, "expected end\t%s\n", m.Ends.Format(time.RFC3339))
	}
	for _, user := range m.Testers {
		fmt.Fprintf(w, "tester\t%s\n", grid.ID(user))
	}
	if m.MinimumVersion != "" {
		fmt.Fprintf(w, "minimum version\t%s\nlink\t%s\n", m.MinimumVersion,
			cli.Dash(cli.Cell(m.UpdateURL)))
	}
	if len(m.Behind) > 0 {
		fmt.Fprintf(w, "not yet on nodes\t%v\n", m.Behind)
	}
}
