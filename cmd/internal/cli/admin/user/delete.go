package user

import (
	"fmt"

	"github.com/spf13/cobra"

	"github.com/thronggrid/throng/cmd/internal/cli"
	"github.com/thronggrid/throng/cmd/internal/cli/adminclient"
	"github.com/thronggrid/throng/grid/account"
	"github.com/thronggrid/throng/grid/manual"
	"github.com/thronggrid/throng/netio/admin/game"
)

const deleteHelp = `Disconnect a player and delete their data: account, profile, wallet, storage
objects, leaderboard records and chat messages. With many millions of messages
the command may time out, and the deletion then continues in the background.

Some data remains, such as audit entries, evidence in reports and backups:
` + manual.Main + `docs/howto/deletion.md

The command asks for confirmation; use --yes in scripts. A deleted player can
only be restored from an export or a backup, and logging in with the same id
creates a new account. Given a user id without an account, the command deletes
any remaining data.`

func newDelete() *cobra.Command {
	o := command{leftovers: true}
	sure := false
	cmd := &cobra.Command{
		Use: "delete", Short: "Delete a player and their data",
		Long:    deleteHelp,
		Example: "  throng admin user delete ann\n  throng admin user delete custom:test-1 --yes",
	}
	o.setUp(cmd, func(cmd *cobra.Command, who *account.FindReply) error {
		if !sure {
			err := cli.Confirm(cmd, fmt.Sprintf("Permanently delete %s (%s)?",
				cli.Quote(who.Username), who.User))
			if err != nil {
				return err
			}
		}
		_, err := adminclient.Send(cmd.Context(), &o.Client, game.DeletePlayer, playerRequest(who))
		if err != nil {
			return err
		}
		return o.changed(cmd, who, "is deleted")
	})
	cmd.Flags().BoolVar(&sure, "yes", false, "skip the confirmation prompt")
	return cmd
}
