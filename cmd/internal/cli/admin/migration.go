package admin

import (
	"fmt"
	"io"
	"net/http"
	"time"

	"github.com/spf13/cobra"

	"github.com/thronggrid/throng/cmd/internal/cli"
	"github.com/thronggrid/throng/cmd/internal/cli/adminclient"
	"github.com/thronggrid/throng/netio/admin"
)

const watchHelp = `Show the progress of a slot migration started by 'throng admin reshard', and
exit when it completes. Each update has the data and the time left, and names any
move that keeps failing. With -o json, each update is one line. Ctrl-C does not
cancel the migration.`

// seeMoves is the command that an error message suggests if a slot migration request got no reply.
const seeMoves = "throng admin watch"

// watchEvery is the polling interval of commands that wait for progress.
const watchEvery = time.Second

func newWatch() *cobra.Command {
	var t adminclient.Command
	var once bool
	cmd := &cobra.Command{
		Use: "watch", Short: "Show slot migration progress until it completes",
		Long: watchHelp, Args: cli.NoArgs,
		Example: "  throng admin watch\n  throng admin watch -o json",
	}
	t.Join(cmd, func(cmd *cobra.Command, _ []string) error { return watch(cmd, &t, once) })
	cmd.Flags().BoolVar(&once, "once", false, "show the progress once and exit")
	return cmd
}

func watch(cmd *cobra.Command, t *adminclient.Command, once bool) error {
	began, first, said := time.Now(), -1, false
	for {
		m, err := fetch[admin.Moves](cmd.Context(), &t.Client, http.MethodGet, "/admin/reshard",
			"the migration")
		if err != nil {
			return err
		}
		if first < 0 {
			first = m.Left
		}
		out := cmd.OutOrStdout()
		switch {
		case t.JSON():
			err = cli.PrintJSON(out, m)
		case m.Left > 0 || !said:
			err = printMoves(out, m, first-m.Left, time.Since(began))
		default:
			_, err = fmt.Fprintln(out, "all slots have moved")
		}
		if said = true; err != nil || m.Left == 0 || once {
			return err
		}
		if !sleep(cmd.Context(), watchEvery) {
			return nil
		}
	}
}

// printMoves prints the migration's progress. If the cluster reports no sizes, it estimates the
// remaining time from the slots that have moved while it watched.
func printMoves(w io.Writer, m *admin.Moves, seen int, in time.Duration) error {
	if m.Left == 0 {
		_, err := fmt.Fprintln(w, "no migration is in progress")
		return err
	}
	line := fmt.Sprintf("%d of %d slots have moved", m.Planned-m.Left, m.Planned)
	if m.BytesLeft != nil {
		line += fmt.Sprintf(", %s to go", mib(*m.BytesLeft))
	}
	switch {
	case m.Paused:
		line += ", paused: 'throng admin resume' continues the migration"
	case m.SecondsLeft != nil:
		line += fmt.Sprintf(", about %s left", time.Duration(*m.SecondsLeft)*time.Second)
	case m.BytesLeft == nil && seen > 0:
		left := in * time.Duration(m.Left) / time.Duration(seen)
		line += fmt.Sprintf(", about %s left", left.Round(time.Second))
	}
	for _, f := range m.Failing {
		line += fmt.Sprintf("\n  %s; %s", f, f.Do)
	}
	_, err := fmt.Fprintln(w, line)
	return err
}

// newMoves returns a command that pauses, resumes or cancels a migration.
func newMoves(use, short, long, done string) *cobra.Command {
	var t adminclient.Client
	cmd := &cobra.Command{
		Use: use, Short: short, Long: long + "\n\n" + adminclient.Help, Args: cli.NoArgs,
		Example: "  throng admin " + use,
		RunE: func(cmd *cobra.Command, _ []string) error {
			return post(cmd, &t, "/admin/moves?do="+use, seeMoves, done)
		},
	}
	t.AddFlags(cmd.Flags())
	return cmd
}

func newPause() *cobra.Command {
	return newMoves("pause", "Pause a slot migration",
		"Pause a slot migration until 'throng admin resume'. All slots remain available.",
		"migration paused")
}

func newResume() *cobra.Command {
	return newMoves("resume", "Resume a paused slot migration",
		"Resume a migration that 'throng admin pause' stopped.", "migration resumed")
}

func newCancel() *cobra.Command {
	return newMoves("cancel", "Cancel a slot migration",
		"Cancel a slot migration. Slots that have already moved stay on their new shards, and no "+
			"shard is removed. Added shards remain, with few or no slots; use 'throng admin "+
			"reshard' to rebalance or remove them.",
		"migration cancelled: the remaining slots stay where they are")
}
