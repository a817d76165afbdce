package admin

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/thronggrid/throng/cmd/internal/cli"
	"github.com/thronggrid/throng/cmd/internal/cli/adminclient"
	"github.com/thronggrid/throng/netio/admin"
)

const watchHelp = `Show the progress of a slot migration started by 'throng admin reshard', and
exit when it completes. Each update has the data and the time left, and names any
move that keeps failing. With -o json, each update is one line. Ctrl-C does not
cancel the migration. If someone cancels it meanwhile, the exit code is 1.`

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

func fetchMoves(ctx context.Context, t *adminclient.Client) (*admin.Moves, error) {
	return fetch[admin.Moves](ctx, t, http.MethodGet, "/admin/reshard", "the migration")
}

// update is one line of "watch -o json".
type update struct {
	*admin.Moves
	Cancelled bool `json:"cancelled,omitempty"`
}

func watch(cmd *cobra.Command, t *adminclient.Command, once bool) error {
	var last *admin.Moves
	for {
		m, err := fetchMoves(cmd.Context(), &t.Client)
		if err != nil {
			return err
		}
		end := endOf(last, m)
		out := cmd.OutOrStdout()
		switch {
		case t.JSON():
			err = cli.PrintJSON(out, update{m, end == errCancelled})
		case end != nil: // the error says it all
		case m.Left > 0 || last == nil:
			err = printMoves(out, m)
		default:
			_, err = fmt.Fprintln(out, "all slots have moved")
		}
		if err != nil || end != nil || m.Left == 0 || once {
			return cmp.Or(err, end)
		}
		last = m
		if !sleep(cmd.Context(), watchEvery) {
			return nil
		}
	}
}

var (
	errCancelled = errors.New("the migration was cancelled: the remaining slots stay where they " +
		"are")
	errReplaced = errors.New("the migration was completed or cancelled, and another one has " +
		"started since: see 'throng admin shards'")
)

// endOf returns an error if a migration that was in progress at the last poll, which may be nil, is
// over and not known to be complete.
func endOf(last, now *admin.Moves) error {
	switch {
	case last == nil || now.Goal == last.Goal:
		return nil
	case now.ID == last.ID:
		return errCancelled
	}
	return errReplaced
}

// printMoves prints the migration's progress.
func printMoves(w io.Writer, m *admin.Moves) error {
	if m.Left == 0 {
		_, err := fmt.Fprintln(w, "no migration is in progress")
		return err
	}
	var line strings.Builder
	fmt.Fprintf(&line, "%d of %d slots have moved", m.Planned-m.Left, m.Planned)
	if m.BytesLeft != nil {
		fmt.Fprintf(&line, ", %s to go", mib(*m.BytesLeft))
	}
	switch {
	case m.Paused:
		line.WriteString(", paused: 'throng admin resume' continues the migration")
	case m.SecondsLeft != nil:
		fmt.Fprintf(&line, ", about %s left", time.Duration(*m.SecondsLeft)*time.Second)
	}
	for _, f := range m.Failing {
		fmt.Fprintf(&line, "\n  %s; %s", f, f.Do)
	}
	_, err := fmt.Fprintln(w, line.String())
	return err
}

// newMoves returns a command that pauses, resumes or cancels a migration. The callback words the
// result, given the migration as it was before.
func newMoves(use, short, long string, done func(was *admin.Moves) string) *cobra.Command {
	var t adminclient.Client
	cmd := &cobra.Command{
		Use: use, Short: short, Long: long + "\n\n" + adminclient.Help, Args: cli.NoArgs,
		Example: "  throng admin " + use,
		RunE: func(cmd *cobra.Command, _ []string) error {
			if err := t.Find(); err != nil {
				return err
			}
			text := "the request was accepted"
			was, err := fetchMoves(cmd.Context(), &t)
			if err == nil { // a key may be allowed to write, but not to read
				text = done(was)
			}
			return post(cmd, &t, "/admin/moves?do="+use, seeMoves, text)
		},
	}
	t.AddFlags(cmd.Flags())
	return cmd
}

const nextWaits = "the next one will wait for 'throng admin resume'"

func newPause() *cobra.Command {
	return newMoves("pause", "Pause a slot migration",
		"Pause slot migration until 'throng admin resume'. All slots remain available. If no "+
			"migration is in progress, the next one starts paused.",
		func(was *admin.Moves) string {
			if was.Left == 0 {
				return "migration paused in advance: none is in progress, and " + nextWaits
			}
			return "migration paused"
		})
}

func newResume() *cobra.Command {
	return newMoves("resume", "Resume a paused slot migration",
		"Resume a migration that 'throng admin pause' stopped.",
		func(was *admin.Moves) string {
			if was.Left == 0 {
				return "migration resumed for the next reshard: none is in progress"
			}
			return "migration resumed"
		})
}

func newCancel() *cobra.Command {
	return newMoves("cancel", "Cancel a slot migration",
		"Cancel a slot migration. Slots that have already moved stay on their new shards, and no "+
			"shard is removed. Added shards remain, with few or no slots; use 'throng admin "+
			"reshard' to rebalance or remove them.",
		func(was *admin.Moves) string {
			text := "migration cancelled: the remaining slots stay where they are"
			if was.Left == 0 {
				text = "no migration is in progress"
			}
			if was.Paused {
				text += "\nmigrations are still paused: " + nextWaits
			}
			return text
		})
}
