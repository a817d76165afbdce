package user

import (
	"fmt"
	"io"

	"github.com/spf13/cobra"

	"github.com/thronggrid/throng/cmd/internal/cli/adminclient"
	"github.com/thronggrid/throng/grid/account"
	"github.com/thronggrid/throng/netio/admin/game"
)

const exportHelp = `Export all of a player's data as one JSON object, for example to answer a
legal data access request.

The object has the same fields as 'throng admin user show -o json', plus the
lists "ledger", "objects", "friends", "groups", "notifications", "records",
"messages", "matches" (turn-based only), "purchases" and "subscriptions".

Changes made during the export may or may not be included. A user id works even
if it has no account.`

func newExport() *cobra.Command {
	o := command{leftovers: true}
	cmd := &cobra.Command{
		Use: "export", Short: "Export all of a player's data as JSON", Long: exportHelp,
		Example: "  throng admin user export ann > ann.json",
	}
	o.setUp(cmd, o.export)
	return cmd
}

func (o *command) export(cmd *cobra.Command, who *account.FindReply) error {
	body, err := adminclient.Open(cmd.Context(), &o.Client, game.ExportPlayer, playerRequest(who))
	if err != nil {
		return err
	}
	defer body.Close()
	if _, err := io.Copy(cmd.OutOrStdout(), body); err != nil {
		return fmt.Errorf("the export is incomplete: %w", err)
	}
	return nil
}
