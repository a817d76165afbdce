package user

import (
	"time"

	"github.com/spf13/cobra"

	"github.com/thronggrid/throng/cmd/internal/cli/adminclient"
	"github.com/thronggrid/throng/cmd/internal/cli/exit"
	"github.com/thronggrid/throng/grid/account"
	"github.com/thronggrid/throng/netio/admin/game"
	"github.com/thronggrid/throng/netio/admin/route"
)

const banHelp = `Ban a player. This closes the player's connections on all nodes and revokes all
tokens. Scores, messages and objects stay. 'throng admin user unban' lets the
player log in again.

The ban is permanent unless you set --expires-in. It replaces an earlier ban, but
a longer one only with --shorten.`

func newBan() *cobra.Command {
	var o command
	cmd := &cobra.Command{Use: "ban", Short: "Ban a player", Long: banHelp,
		Example: "  throng admin user ban ann --reason 'speed hack' --expires-in 72h\n" +
			"  throng admin user ban 8f2a8b2f-9989-5439-aa68-fd8aed9ae1c1"}
	reason := cmd.Flags().String("reason", "", "`note` for staff, which the game does not show")
	length := adminclient.ExpiresIn(cmd, "`time` until the ban ends, such as 12h or 7d")
	shorten := cmd.Flags().Bool("shorten", false, "replace a ban that lasts longer")
	o.setUp(cmd, func(cmd *cobra.Command, who *account.FindReply) error {
		q := game.BanRequest{User: route.ID(who.User), Reason: *reason, Shorten: *shorten}
		done := "is banned"
		who.Banned, who.BanReason, who.BanUntil = true, *reason, 0
		if cmd.Flags().Changed("expires-in") {
			if *length < time.Second {
				return exit.Usagef("--expires-in must be at least 1s; omit it for a permanent ban")
			}
			q.Until = time.Now().Add(*length).UTC().Round(time.Second)
			who.BanUntil, done = q.Until.UnixMicro(), done+" until "+q.Until.Format(time.RFC3339)
		}
		if _, err := adminclient.Send(cmd.Context(), &o.Client, game.BanPlayer, &q); err != nil {
			return err
		}
		return o.changed(cmd, who, done)
	})
	return cmd
}

func newUnban() *cobra.Command {
	var o command
	cmd := &cobra.Command{Use: "unban", Short: "Unban a player",
		Long:    "Allow a banned player to log in again.",
		Example: "  throng admin user unban ann"}
	o.setUp(cmd, func(cmd *cobra.Command, who *account.FindReply) error {
		_, err := adminclient.Send(cmd.Context(), &o.Client, game.UnbanPlayer, playerRequest(who))
		if err != nil {
			return err
		} else if !who.Banned {
			return o.changed(cmd, who, "was not banned")
		}
		who.Banned, who.BanReason, who.BanUntil = false, "", 0
		return o.changed(cmd, who, "may log in again")
	})
	return cmd
}

const shadowHelp = `Shadow-ban a player: hide their new messages and their scores from other
players. The player is not notified and still sees their own messages and
scores. The ban applies immediately, also to open connections. Earlier messages
are not affected.

With --lift, the player's scores and future messages become visible again.`

func newShadow() *cobra.Command {
	var o command
	lift := false
	cmd := &cobra.Command{Use: "shadow", Short: "Shadow-ban a player",
		Long: shadowHelp, Example: `  throng admin user shadow ann
  throng admin user shadow ann --lift`}
	cmd.Flags().BoolVar(&lift, "lift", false, "lift the shadow ban")
	o.setUp(cmd, func(cmd *cobra.Command, who *account.FindReply) error {
		to, done := game.ShadowPlayer, "is shadow-banned"
		if lift {
			to, done = game.UnshadowPlayer, "is no longer shadow-banned"
		}
		_, err := adminclient.Send(cmd.Context(), &o.Client, to, playerRequest(who))
		if err != nil {
			return err
		}
		who.Shadowed = !lift
		return o.changed(cmd, who, done)
	})
	return cmd
}

const muteHelp = `Stop a player from sending and editing chat messages for a while. The mute
applies immediately. It replaces an earlier mute, but a longer one only with
--shorten.`

func newMute() *cobra.Command {
	var o command
	cmd := &cobra.Command{Use: "mute", Short: "Mute a player",
		Long: muteHelp,
		Example: "  throng admin user mute ann --expires-in 3d --reason insults\n" +
			"  throng admin user mute ann --lift"}
	reason := cmd.Flags().String("reason", "", "`note` for staff, which the game does not show")
	length := adminclient.ExpiresIn(cmd, "`time` until the mute ends, such as 12h or 7d")
	lift := cmd.Flags().Bool("lift", false, "lift the mute")
	shorten := cmd.Flags().Bool("shorten", false, "replace a mute that lasts longer")
	o.setUp(cmd, func(cmd *cobra.Command, who *account.FindReply) error {
		if *lift == (*length >= time.Second) {
			return exit.Usagef("give either --lift or an --expires-in of at least 1s")
		}
		_, err := adminclient.Send(cmd.Context(), &o.Client, game.MutePlayer, &game.MuteRequest{
			User: route.ID(who.User), Seconds: new(int(length.Seconds())), Reason: *reason,
			Shorten: *shorten})
		if err != nil {
			return err
		} else if who.MutedUntil = 0; *lift {
			return o.changed(cmd, who, "may chat again")
		}
		until := time.Now().Add(*length).UTC()
		who.MutedUntil = until.UnixMicro()
		return o.changed(cmd, who, "is muted until "+until.Format(time.RFC3339))
	})
	return cmd
}
