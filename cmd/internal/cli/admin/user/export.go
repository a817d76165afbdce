package user

import (
	"fmt"
	"io"
	"os"

	"github.com/spf13/cobra"
	"golang.org/x/text/encoding/unicode"
	"golang.org/x/text/transform"

	"github.com/thronggrid/throng/cmd/internal/cli"
	"github.com/thronggrid/throng/cmd/internal/cli/adminclient"
	"github.com/thronggrid/throng/grid/account"
	"github.com/thronggrid/throng/netio/admin/game"
)

const exportHelp = `Export all of a player's data as one JSON object, for example to answer a
legal data access request.

The object has the same fields as 'throng admin user show -o json', plus the
lists "ledger", "objects", "friends", "groups", "notifications", "records",
"messages", "matches" (turn-based only), "purchases", "subscriptions" and
"report" (the reports that the player has filed).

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

const importHelp = `Restore a player from an export, also after a deletion.

This replaces the profile, wallet and storage objects. A deleted account also
gets back the names, logins, scores, sanctions, friends, blocks and groups that
it still had when it was deleted. Later decisions about these are never undone.
The command lists every change, and everything that it does not restore.`

func newImport() *cobra.Command {
	cmd := &cobra.Command{Use: "import FILE", Short: "Restore a player from an export",
		Long: importHelp, Args: cli.OneFile, Example: "  throng admin user import ann.json"}
	dryRun := cmd.Flags().Bool("dry-run", false, "only list the changes")
	trust := cmd.Flags().Bool("trust", false,
		"restore a deleted account's names, logins and scores even if it has no tombstone")
	return adminclient.NewCommand(cmd,
		func(c *cobra.Command, t *adminclient.Client, args []string) (game.ImportedPlayer, error) {
			file, err := os.ReadFile(args[0])
			if err == nil { // Windows PowerShell redirects output as UTF-16
				file, _, err = transform.Bytes(unicode.BOMOverride(transform.Nop), file)
			}
			if err != nil {
				return game.ImportedPlayer{}, err
			}
			to := game.ImportPlayer
			if *dryRun {
				to = game.PreviewImport
			}
			return adminclient.Send(c.Context(), t, to,
				&game.ImportPlayerRequest{Export: string(file), Trust: *trust})
		}, func(w io.Writer, p game.ImportedPlayer) {
			if *dryRun {
				fmt.Fprintf(w, "%s would be restored\n", p.User)
			} else {
				fmt.Fprintf(w, "%s is restored\n", p.User)
			}
			for _, what := range p.Changes {
				fmt.Fprintf(w, "change: %s\n", cli.Plain(what))
			}
			for _, what := range p.Skipped {
				fmt.Fprintf(w, "not restored: %s\n", cli.Plain(what))
			}
		})
}
