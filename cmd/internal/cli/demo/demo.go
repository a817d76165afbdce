// Package demo implements throng demo. It displays the bots of bench/demo on a terminal screen, or
// as plain lines.
package demo

import (
	"context"
	"errors"
	"fmt"
	"os"
	"strings"

	"github.com/spf13/cobra"

	"github.com/thronggrid/throng/bench/demo"
	"github.com/thronggrid/throng/bench/process"
	"github.com/thronggrid/throng/cmd/internal/cli"
	"github.com/thronggrid/throng/cmd/internal/cli/exit"
	"github.com/thronggrid/throng/cmd/internal/cli/serverflags"
)

const help = `Show a server or a cluster under load from bots. The bots log in, chat in rooms
of twenty and submit scores, each at the pace of a hurried player. Every third bot
behaves like Nakama's SDKs: HTTP for logins and scores, and a realtime socket for
chat. The others use Throng's protocol, in the same rooms and leaderboard.

The demo starts its own server in a temporary directory on a free port, without
THRONG_CONFIG or any other setting from the environment (see --env). On a
terminal it redraws a screen every second, which also shows the address and the
server key file for your own clients. Otherwise, or if TERM is dumb, it prints a
line every five seconds. Both show a link that logs in to the web console.

--nodes 3 starts a cluster of three processes. The keys 1, 2 and 3 kill (SIGKILL)
or restart a node; --kill does that automatically. The demo keeps reading back
acknowledged writes, and shows any losses and how long bots waited for a new leader.

Press q or Ctrl-C to stop, and Ctrl-C again to exit immediately. The bots finish
their requests and the demo reads everything back. The exit code is 0 only if all
acknowledged messages and points are there. The server and its directory are then
removed.

--addr uses a running server instead, or a comma-separated list of nodes. The demo
leaves its demo-* rooms there and removes the rest. If the server has an api_key,
pass it with --api-key; otherwise all bots use Throng's protocol.`

const example = `  throng demo
  throng demo --nodes 3
  throng demo --nodes 3 --kill 4 --seconds 20 -o json
  throng demo --bots 1000
  throng demo --bots 50 --seconds 10
  throng demo --addr 127.0.0.1:7400 --server-key-file data/server.key`

// New returns the command.
func New() *cobra.Command {
	o := demo.Defaults()
	var output string
	var variables []string
	cmd := &cobra.Command{
		Use: "demo", Short: "Show a server or a cluster under load from bots", Long: help,
		Example: example, Args: cli.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error { return run(cmd, o, output, variables) },
	}
	flags := cmd.Flags()
	flags.IntVar(&o.Bots, "bots", o.Bots, "`number` of bots")
	flags.IntVar(&o.Nodes, "nodes", o.Nodes, "`number` of nodes; more than one starts a cluster")
	cli.SecondsVar(flags, &o.Kill, "kill",
		"alternately kill and restart a node at this interval in `seconds`; 0 disables it")
	cli.SecondsVar(flags, &o.Seconds, "seconds", "`seconds` to run; 0 runs until stopped")
	flags.StringVar(&o.APIKey, "api-key", o.APIKey,
		"the server's api_key, the `text` that Nakama's SDKs log in with")
	serverflags.Add(cmd, &o.Server, "")
	serverflags.AddEnv(cmd, &variables)
	cli.AddOutput(cmd, &output)
	return cmd
}

func run(cmd *cobra.Command, o demo.Options, output string, variables []string) error {
	if err := o.Check(); err != nil {
		return exit.AsUsage(err)
	}
	if err := cli.CheckOutput(output); err != nil {
		return err
	}
	if err := serverflags.CheckFiles("--bots", o.Bots, o.Server.Addr == ""); err != nil {
		return err
	}
	if _, err := process.Isolate(variables); err != nil {
		return exit.Usagef("--env: %w", err)
	}
	ctx, stop := cli.UntilSignal(cmd.Context())
	defer stop()
	fmt.Fprintf(cmd.ErrOrStderr(), "starting with %d bots\n", o.Bots)
	out := cmd.OutOrStdout()
	s, err := show(ctx, stop, cmd, o, output)
	if err != nil {
		return err
	}
	if output == "json" {
		err = cli.PrintJSON(out, &s)
	} else {
		_, err = fmt.Fprint(out, summaryText(&s))
	}
	if err == nil && len(s.Wrong) > 0 {
		err = errors.New("some acknowledged writes could not be read back")
	}
	return err
}

// show runs the demo with a full-screen display if stdout is a terminal, and otherwise prints
// status lines. The stop function must cancel ctx; it is called when the user quits.
func show(
	ctx context.Context, stop func(), cmd *cobra.Command, o demo.Options, output string,
) (demo.Summary, error) {
	lines := cmd.OutOrStdout()
	if output == "json" {
		lines = cmd.ErrOrStderr() // stdout is reserved for the result
	} else if terminal, ok := screenOf(lines); ok {
		screen, err := openScreen(ctx, stop, terminal, os.Stdin)
		if err != nil {
			return demo.Summary{}, err
		}
		defer screen.close()
		screen.show(&o)
		return demo.Run(ctx, o)
	}
	o.Every = lineEvery
	shown := ""
	o.Draw = func(f demo.Frame) {
		if f.Console != shown {
			shown = f.Console
			fmt.Fprintln(cmd.ErrOrStderr(), "console", shown)
		}
		fmt.Fprintln(lines, lineText(&f))
	}
	return demo.Run(ctx, o)
}

// summaryText formats the final summary.
func summaryText(s *demo.Summary) string {
	var b strings.Builder
	fmt.Fprintf(&b, "%d bots spoke Throng's protocol, %d as Nakama's SDKs do\n",
		s.Bots-s.SDKBots, s.SDKBots)
	fmt.Fprintf(&b, "%.0f s: %d messages and %d scores acknowledged, %d pushes\n",
		s.Seconds, s.Messages, s.Scores, s.Pushes)
	fmt.Fprintf(&b, "acknowledged, on disk, in %.1f ms (p50), %.1f ms (p99)\n", s.P50, s.P99)
	if s.Kills > 0 {
		fmt.Fprintf(&b, "%d times a node was killed; the longest wait after that was %.0f ms\n",
			s.Kills, s.Longest)
	}
	fmt.Fprintf(&b, "read back: %d of %d messages, %d of %d points\n",
		s.MessagesRead, s.Messages, s.PointsRead, s.PointsAcked)
	if s.MessagesGone > 0 {
		fmt.Fprintf(&b, "%d messages had left their rooms' tails before that\n", s.MessagesGone)
	}
	if s.Unknown > 0 {
		fmt.Fprintf(&b, "%d calls had an unknown outcome: they may count or not\n", s.Unknown)
	}
	for _, w := range s.Wrong {
		fmt.Fprintln(&b, "WRONG:", w)
	}
	if len(s.Wrong) == 0 {
		fmt.Fprintln(&b, "everything that was acknowledged is there")
	}
	return b.String()
}
