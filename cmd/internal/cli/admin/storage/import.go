package storage

import (
	"encoding/base64"
	"fmt"
	"io"
	"os"

	"github.com/spf13/cobra"

	"github.com/thronggrid/throng/cmd/internal/cli"
	"github.com/thronggrid/throng/cmd/internal/cli/adminclient"
	"github.com/thronggrid/throng/netio/admin/game"
)

const importHelp = `Create or replace up to 10,000 storage objects in one transaction.

The file is a JSON array or a CSV table, as for Nakama's console. Its fields are
collection, key, user_id, value, permission_read (0 nobody, 1 the owner, 2 all)
and permission_write (0 or 1). A global object has a user_id of zeros.`

func newImport() *cobra.Command {
	cmd := &cobra.Command{Use: "import FILE", Short: "Import storage objects from a file",
		Long: importHelp, Args: cli.OneFile, Example: "  throng admin storage import items.csv"}
	yes := cmd.Flags().Bool("yes", false, "do not ask for confirmation")
	return adminclient.NewCommand(cmd,
		func(c *cobra.Command, t *adminclient.Client, args []string) (game.ImportedObjects, error) {
			file, err := os.ReadFile(args[0])
			if err == nil && !*yes {
				err = cli.ConfirmOnTerminal(c,
					"Import "+cli.Quote(args[0])+", and replace the objects that already exist?")
			}
			if err != nil {
				return game.ImportedObjects{}, err
			}
			return adminclient.Send(c.Context(), t, game.ImportObjects,
				&game.ImportObjectsRequest{File: base64.StdEncoding.EncodeToString(file)})
		}, func(w io.Writer, r game.ImportedObjects) {
			fmt.Fprintln(w, "objects imported:", r.Objects)
		})
}
