// Package retention implements "throng admin retention".
package retention

import (
	"errors"
	"fmt"
	"io"
	"strconv"
	"time"

	"github.com/spf13/cobra"

	"github.com/thronggrid/throng/cmd/internal/cli"
	"github.com/thronggrid/throng/cmd/internal/cli/adminclient"
	"github.com/thronggrid/throng/netio/admin/game"
	"github.com/thronggrid/throng/netio/admin/route"
)

const setHelp = `Set how many days chat messages and idle guests are kept. With 0, all are kept.
A rule that you do not give stays as it is. Removal is permanent, so the command
shows a preview before it asks for confirmation.

A guest is a player whose only login is one device id, and who has no purchase,
ban or mute. The removal starts at once, in the background, and repeats daily.

A restore or a jump of the clock pauses the rules. This command resumes them,
with or without flags. It then shows the preview even with --yes.`

// New returns the command group.
func New() *cobra.Command {
	group := cli.Group("retention", "Remove old chat and idle guests",
		"Choose how long chat messages and idle guests are kept. By default, all are kept.")
	group.Example = "  throng admin retention preview --chat-days 90\n" +
		"  throng admin retention set --chat-days 90"
	group.AddCommand(newPreview(), newSet(),
		adminclient.NewCommand(&cobra.Command{Use: "status", Short: "Show what is kept",
			Long:    "Show the rules, and what the running or the latest pass has removed.",
			Example: "  throng admin retention status"},
			func(cmd *cobra.Command, t *adminclient.Client, _ []string) (game.Retention, error) {
				return adminclient.Send(cmd.Context(), t, game.GetRetention, &route.Empty{})
			}, show))
	return group
}

// ruleFlags adds the flags of the rules. The result returns the ones that were given.
func ruleFlags(cmd *cobra.Command) func() game.RetentionRequest {
	f := cmd.Flags()
	var q game.RetentionRequest
	f.Func("chat-days", "`days` for which a chat message is kept; 0 keeps all",
		setDays(&q.ChatDays))
	f.Func("guest-days", "`days` for which an idle guest is kept; 0 keeps all",
		setDays(&q.GuestDays))
	return func() game.RetentionRequest { return q }
}

// setDays parses a decimal number. An Int flag would read 030 as 24, and so delete more.
func setDays(to **int) func(string) error {
	return func(text string) error {
		days, err := strconv.Atoi(text)
		if err != nil {
			return errors.New("want a whole number of days")
		}
		*to = &days
		return nil
	}
}

func newPreview() *cobra.Command {
	cmd := &cobra.Command{Use: "preview", Short: "Count what would be removed",
		Long: "Count the messages and guests that the rules would remove now, and change " +
			"nothing.\nA rule that you do not give has its stored value.",
		Example: "  throng admin retention preview --chat-days 90 --guest-days 180"}
	rules := ruleFlags(cmd)
	return adminclient.NewCommand(cmd,
		func(cmd *cobra.Command, t *adminclient.Client, _ []string) (game.RetentionCounts, error) {
			return preview(cmd, t, rules())
		},
		func(w io.Writer, sum game.RetentionCounts) {
			fmt.Fprintf(w, "would remove %s\n", describe(sum))
		})
}

func preview(
	cmd *cobra.Command, t *adminclient.Client, rules game.RetentionRequest,
) (sum game.RetentionCounts, _ error) {
	q := game.RetentionPreviewRequest{RetentionRequest: rules}
	reported := time.Now()
	for {
		page, err := adminclient.Resend(cmd.Context(), t, game.PreviewRetention, &q)
		sum.Messages += page.Messages
		sum.Guests += page.Guests
		if err != nil || page.Cursor == "" {
			return sum, err
		}
		q.Cursor = page.Cursor
		if time.Since(reported) > 10*time.Second {
			fmt.Fprintf(cmd.ErrOrStderr(), "%s so far\n", describe(sum))
			reported = time.Now()
		}
	}
}

func newSet() *cobra.Command {
	cmd := &cobra.Command{Use: "set", Short: "Set how long things are kept", Long: setHelp,
		Example: "  throng admin retention set --chat-days 90 --guest-days 180\n" +
			"  throng admin retention set --guest-days 0 --yes"}
	rules := ruleFlags(cmd)
	sure := cmd.Flags().Bool("yes", false, "skip the confirmation prompt")
	return adminclient.NewCommand(cmd,
		func(cmd *cobra.Command, t *adminclient.Client, _ []string) (game.Retention, error) {
			q := rules()
			if err := confirm(cmd, t, q, *sure); err != nil {
				return game.Retention{}, err
			}
			return adminclient.Send(cmd.Context(), t, game.SetRetention, &q)
		}, show)
}

// confirm shows a preview and asks the user, unless the request leaves both rules off. A user who
// is sure is not asked, and sees the preview only at the end of a pause.
func confirm(cmd *cobra.Command, t *adminclient.Client, q game.RetentionRequest, sure bool) error {
	r, err := adminclient.Send(cmd.Context(), t, game.GetRetention, &route.Empty{})
	if err != nil {
		return err
	}
	if q.ChatDays != nil {
		r.ChatDays = *q.ChatDays
	}
	if q.GuestDays != nil {
		r.GuestDays = *q.GuestDays
	}
	off := r.ChatDays == 0 && r.GuestDays == 0
	paused := r.State == "paused"
	routine := sure && !paused
	if off || routine {
		return nil
	}
	found, err := preview(cmd, t, q)
	if err != nil {
		return err
	}
	fmt.Fprintf(cmd.ErrOrStderr(), "would remove %s now\n", describe(found))
	if paused && r.GuestDays > 0 {
		fmt.Fprintf(cmd.ErrOrStderr(), "every guest counts as having played today, and is removed "+
			"unless they return within %s\n", cli.Plural(r.GuestDays, "day"))
	}
	if sure {
		return nil
	}
	return cli.Confirm(cmd, fmt.Sprintf("Keep chat %s and idle guests %s, and permanently "+
		"delete the rest?", period(r.ChatDays), period(r.GuestDays)))
}

func period(days int) string {
	if days == 0 {
		return "forever"
	}
	return "for " + cli.Plural(days, "day")
}

func describe(c game.RetentionCounts) string {
	return cli.Plural(int(c.Messages), "message") + " and " + cli.Plural(int(c.Guests), "guest")
}

func show(w io.Writer, r game.Retention) {
	fmt.Fprintf(w, "retention is %s\n", r.State)
	if r.Cause != "" {
		fmt.Fprintf(w, "%s: %s\n", r.Cause, r.Remedy)
	}
	fmt.Fprintf(w, "chat is kept\t%s\n", period(r.ChatDays))
	fmt.Fprintf(w, "idle guests are kept\t%s\n", period(r.GuestDays))
	if !r.IdleSince.IsZero() {
		fmt.Fprintf(w, "all guests count as seen\t%s\n", r.IdleSince.Format(time.RFC3339))
	}
	if r.Started.IsZero() {
		return
	}
	fmt.Fprintf(w, "latest pass started\t%s\n", r.Started.Format(time.RFC3339))
	if !r.Finished.IsZero() {
		fmt.Fprintf(w, "finished\t%s\n", r.Finished.Format(time.RFC3339))
	}
	fmt.Fprintf(w, "removed\t%s\n", describe(r.Removed))
}
