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
requests have finished. Repeat it to change the time, message, end, grace or
testers; the rest is kept. To close the game although a closure is planned for
later, give --now, which drops the plan.`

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
	message := f.String("message", "", "`text` for the players")
	cli.TimeFlag(f, &q.Starts, "at", cli.FromNow,
		"when to close (default the planned time, or after the grace time)")
	f.BoolVar(&q.Now, "now", false, "close after the grace time, instead of a planned closure")
	cli.TimeFlag(f, &q.Ends, "until", cli.FromNow, "the expected end")
	testers := f.StringArray("tester", nil, "a `player` who still gets in; may be repeated")
	noTesters := f.Bool("no-testers", false, "remove all testers")
	grace := f.Duration("grace", 0, "`time` for matches to end (default 2/5 of shutdown_timeout)")
	return adminclient.NewCommand(cmd,
		func(cmd *cobra.Command, t *adminclient.Client, _ []string) (game.Maintenance, error) {
			switch {
			case *noTesters && f.Changed("tester"):
				return game.Maintenance{}, exit.Usagef("use either --tester or --no-testers")
			case *noTesters:
				q.Testers = &[]string{}
			case f.Changed("tester"):
				q.Testers = testers
			}
			if f.Changed("message") {
				q.Message = message
			}
			if f.Changed("grace") {
				q.GraceSeconds = new(int(grace.Seconds()))
			}
			return closeGame(cmd, t, &q)
		}, show)
}

// closeGame sends the request. Unless the closure is for later, it waits until the game is closed.
func closeGame(
	cmd *cobra.Command, t *adminclient.Client, q *game.CloseRequest,
) (game.Maintenance, error) {
	old, err := adminclient.Send(cmd.Context(), t, game.GetMaintenance, &route.Empty{})
	switch {
	case err != nil:
		return old, err
	case !q.Starts.IsZero():
		return change(cmd, t, game.CloseGame, spellOut(*q, old), "")
	case !isPlanned(old):
		q.Now = false // without a plan, the game closes now anyway
		return change(cmd, t, game.CloseGame, spellOut(*q, old), "closing")
	case q.Now:
		return replacePlan(cmd, t, q, old)
	case *q == game.CloseRequest{}:
		return old, exit.Usagef("a closure is planned for %s: to close the game now, give --now",
			old.Starts.Format(time.RFC3339))
	}
	q.Starts = old.Starts
	edited, err := change(cmd, t, game.CloseGame, spellOut(*q, old), "")
	if err == nil {
		fmt.Fprintln(cmd.ErrOrStderr(),
			"edited the planned closure; players can play until then, unless you give --now")
	}
	return edited, err
}

// replacePlan closes the game now, and prints the plan so that the operator can enter it again.
func replacePlan(
	cmd *cobra.Command, t *adminclient.Client, q *game.CloseRequest, plan game.Maintenance,
) (game.Maintenance, error) {
	fmt.Fprintln(cmd.ErrOrStderr(), "replacing this planned closure; plan it again after opening:")
	table := cli.NewTable(cmd.ErrOrStderr())
	showClosure(table, plan)
	if err := table.Flush(); err != nil {
		return plan, err
	}
	m, err := change(cmd, t, game.CloseGame, q, "closing")
	if refusesNow(err) {
		q.Now = false
		return change(cmd, t, game.CloseGame, q, "closing")
	}
	return m, err
}

// isPlanned reports whether a closure's grace time has yet to begin.
func isPlanned(m game.Maintenance) bool { return time.Until(m.Starts) > graceOf(m) }

func graceOf(m game.Maintenance) time.Duration {
	if m.GraceSeconds == nil {
		return 0
	}
	return time.Duration(*m.GraceSeconds) * time.Second
}

func newRequire() *cobra.Command {
	var q game.VersionRequest
	cmd := &cobra.Command{Use: "require VERSION", Short: "Refuse older builds of the game",
		Long: "Tell older builds to update, including those that are online or send no version.\n" +
			"The version 'none' lets all builds in. On a terminal, the command asks first.",
		Example: "  throng admin maintenance require 1.4.2 --url https://example.com/update",
		Args:    cli.Args(1, "want a version, or none")}
	url := cmd.Flags().String("url", "", "`link` to the update (default the current link)")
	sure := cmd.Flags().Bool("yes", false, "skip the confirmation prompt")
	return adminclient.NewCommand(cmd,
		func(cmd *cobra.Command, t *adminclient.Client, args []string) (game.Maintenance, error) {
			q.Version = &args[0]
			if cmd.Flags().Changed("url") {
				q.URL = url
			}
			switch args[0] {
			case "":
				return game.Maintenance{}, exit.Usagef("want a version, or none")
			case "none":
				m, err := change(cmd, t, game.RequireVersion, &q, "")
				if refusesNone(err) {
					return change(cmd, t, game.RequireVersion, &game.VersionRequest{}, "")
				}
				return m, err
			}
			old, err := adminclient.Send(cmd.Context(), t, game.GetMaintenance, &route.Empty{})
			if err == nil && !*sure {
				err = cli.ConfirmOnTerminal(cmd, fmt.Sprintf(
					"The minimum version is %s. Disconnect and refuse all builds older than %s?",
					cmp.Or(old.MinimumVersion, "none"), args[0]))
			}
			if err != nil {
				return old, err
			}
			q.URL = cmp.Or(q.URL, &old.UpdateURL) // 0.7.0 would remove an omitted link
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
