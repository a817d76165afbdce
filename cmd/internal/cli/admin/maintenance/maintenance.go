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
	"github.com/thronggrid/throng/cmd/internal/cli/exit"
	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/netio/admin/game"
	"github.com/thronggrid/throng/netio/admin/route"
)

const closeHelp = `Close the game to players on all nodes, until 'throng admin maintenance open'.

Players who are online are warned at once. Matches are told to end within the
grace time. Then players are refused with the message, except for the testers.
Turn deadlines and the callbacks of leaderboards and tournaments wait for the
opening. Staff, backends, scheduled jobs, matches that the modules created at
startup and the stores' notifications are not affected.

Without --at, the command returns when the game is closed, and the players'
requests have finished. Repeat it to change the message, end, grace or testers;
the rest is kept. To change a planned closure, repeat its --at. Otherwise the
game closes now and the plan is dropped, after a confirmation on a terminal.`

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
	noTesters := f.Bool("no-testers", false, "remove all testers")
	grace := f.Duration("grace", 0, "`time` for matches to end (default 2/5 of shutdown_timeout)")
	sure := f.Bool("yes", false, "replace a planned closure without asking")
	return adminclient.NewCommand(cmd,
		func(cmd *cobra.Command, t *adminclient.Client, _ []string) (game.Maintenance, error) {
			if *noTesters && q.Testers != nil {
				return game.Maintenance{}, exit.Usagef("use either --tester or --no-testers")
			}
			if *noTesters {
				q.Testers = []string{}
			}
			if f.Changed("grace") {
				q.GraceSeconds = new(int(grace.Seconds()))
			}
			old, err := adminclient.Send(cmd.Context(), t, game.GetMaintenance, &route.Empty{})
			if err != nil {
				return old, err
			}
			if q.Starts.IsZero() && isPlanned(old) {
				return replacePlan(cmd, t, &q, old, *sure)
			}
			inherit(&q, old)
			if !q.Starts.IsZero() {
				return change(cmd, t, game.CloseGame, &q, "")
			}
			return change(cmd, t, game.CloseGame, &q, "closing")
		}, show)
}

// isPlanned reports whether a closure's grace time is more than a minute away.
func isPlanned(m game.Maintenance) bool { return time.Until(m.Starts) > graceOf(m)+time.Minute }

func graceOf(m game.Maintenance) time.Duration {
	if m.GraceSeconds == nil {
		return 0
	}
	return time.Duration(*m.GraceSeconds) * time.Second
}

// replacePlan closes the game now. It keeps no detail of the planned closure, which is for other
// work, and prints the plan so that the operator can enter it again.
func replacePlan(
	cmd *cobra.Command, t *adminclient.Client, q *game.CloseRequest, plan game.Maintenance,
	sure bool,
) (game.Maintenance, error) {
	starts := plan.Starts.Format(time.RFC3339)
	if !sure {
		err := cli.ConfirmOnTerminal(cmd, "A closure is planned. To edit it, add --at "+starts+
			".\nReplace it, and close the game now?")
		if err != nil {
			return plan, err
		}
	}
	fmt.Fprintln(cmd.ErrOrStderr(), "replacing this planned closure; plan it again after opening:")
	table := cli.NewTable(cmd.ErrOrStderr())
	showClosure(table, plan)
	if err := table.Flush(); err != nil {
		return plan, err
	}
	return change(cmd, t, game.CloseGame, q, "closing")
}

// inherit keeps the details of an existing closure that q does not give.
func inherit(q *game.CloseRequest, old game.Maintenance) {
	q.Message = cmp.Or(q.Message, old.Message)
	q.GraceSeconds = cmp.Or(q.GraceSeconds, old.GraceSeconds)
	if q.Ends.IsZero() && old.Ends.After(q.Starts) {
		q.Ends = old.Ends
	}
	if q.Testers == nil {
		for _, user := range old.Testers {
			q.Testers = append(q.Testers, grid.ID(user).String())
		}
	}
}

func newRequire() *cobra.Command {
	var q game.VersionRequest
	cmd := &cobra.Command{Use: "require VERSION", Short: "Refuse older builds of the game",
		Long: "Tell older builds to update, including those that are online or send no version.\n" +
			"The version 'none' lets all builds in. On a terminal, the command asks first.",
		Example: "  throng admin maintenance require 1.4.2 --url https://example.com/update",
		Args:    cli.Args(1, "want a version, or none")}
	cmd.Flags().StringVar(&q.URL, "url", "", "`link` to the update (default the current link)")
	sure := cmd.Flags().Bool("yes", false, "skip the confirmation prompt")
	return adminclient.NewCommand(cmd,
		func(cmd *cobra.Command, t *adminclient.Client, args []string) (game.Maintenance, error) {
			if args[0] == "none" {
				return change(cmd, t, game.RequireVersion, &q, "")
			}
			q.Version = args[0]
			old, err := adminclient.Send(cmd.Context(), t, game.GetMaintenance, &route.Empty{})
			if err == nil && !*sure {
				err = cli.ConfirmOnTerminal(cmd, fmt.Sprintf(
					"The minimum version is %s. Disconnect and refuse all builds older than %s?",
					cmp.Or(old.MinimumVersion, "none"), q.Version))
			}
			if err != nil {
				return old, err
			}
			if !cmd.Flags().Changed("url") {
				q.URL = old.UpdateURL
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
	showClosure(w, m)
	if m.MinimumVersion != "" {
		fmt.Fprintf(w, "minimum version\t%s\nlink\t%s\n", m.MinimumVersion,
			cli.Dash(cli.Cell(m.UpdateURL)))
	}
	if len(m.Behind) > 0 {
		fmt.Fprintf(w, "not yet on nodes\t%v\n", m.Behind)
	}
}

func showClosure(w io.Writer, m game.Maintenance) {
	if !m.Starts.IsZero() {
		fmt.Fprintf(w, "from\t%s\nmessage\t%s\n", m.Starts.Format(time.RFC3339),
			cli.Dash(cli.Cell(m.Message)))
	}
	if m.GraceSeconds != nil {
		fmt.Fprintf(w, "grace\t%v\n", graceOf(m))
	}
	if !m.Ends.IsZero() {
		fmt.Fprintf(w, "expected end\t%s\n", m.Ends.Format(time.RFC3339))
	}
	for _, user := range m.Testers {
		fmt.Fprintf(w, "tester\t%s\n", grid.ID(user))
	}
}
