package user

import (
	"github.com/spf13/cobra"

	"github.com/thronggrid/throng/cmd/internal/cli/adminclient"
	"github.com/thronggrid/throng/grid/account"
)

const banHelp = `Ban a player. This closes the player's connections on all nodes and revokes all
tokens, except session tokens of the binary protocol, which last until they expire
(session_token_life). Scores, messages and objects stay. 'throng admin user unban'
lets the player log in again.`

func newBan() *cobra.Command {
	return newSetBan(true, &cobra.Command{Use: "ban", Short: "Ban a player", Long: banHelp,
		Example: "  throng admin user ban ann\n" +
			"  throng admin user ban 8f2a8b2f-9989-5439-aa68-fd8aed9ae1c1"})
}

func newUnban() *cobra.Command {
	return newSetBan(false, &cobra.Command{Use: "unban", Short: "Unban a player",
		Long:    "Allow a banned player to log in again.",
		Example: "  throng admin user unban ann"})
}

func newSetBan(banned bool, cmd *cobra.Command) *cobra.Command {
	var o command
	o.setUp(cmd, func(cmd *cobra.Command, who *account.FindReply) error {
		_, err := adminclient.Call(cmd.Context(), &o.Client, account.Ban,
			&account.BanRequest{User: who.User, Banned: banned})
		if err != nil {
			return err
		}
		who.Banned = banned
		if banned {
			return o.changed(cmd, who, "is banned")
		}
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
		_, err := adminclient.Call(cmd.Context(), &o.Client, account.Shadow,
			&account.ShadowRequest{User: who.User, Shadowed: !lift})
		if err != nil {
			return err
		}
		who.Shadowed = !lift
		if lift {
			return o.changed(cmd, who, "is no longer shadow-banned")
		}
		return o.changed(cmd, who, "is shadow-banned")
	})
	return cmd
}
