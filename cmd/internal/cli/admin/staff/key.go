package staff

import (
	"fmt"
	"io"
	"time"

	"github.com/spf13/cobra"

	"github.com/thronggrid/throng/cmd/internal/cli"
	"github.com/thronggrid/throng/cmd/internal/cli/adminclient"
	"github.com/thronggrid/throng/netio/admin/access"
	"github.com/thronggrid/throng/netio/admin/route"
)

const keyHelp = `Manage named API keys. A backend uses such a key over HTTP instead of the server
key or the admin token. The key can do only what its scopes allow, and its
changes appear in the audit log.`

const keyExample = "  throng admin key create shop --scopes wallets.read,wallets.write > shop.key"

func newKey() *cobra.Command {
	group := cli.Group("key", "Manage API keys for backends", keyHelp)
	group.Example = keyExample
	group.AddCommand(newCreateKey(),
		adminclient.NewCommand(&cobra.Command{Use: "list", Short: "List API keys",
			Long:    "List the API keys. Their secrets cannot be shown.",
			Example: "  throng admin key list"}, listKeys, printKeys),
		adminclient.NewCommand(&cobra.Command{Use: "scopes",
			Short:   "List the scopes that a key can have",
			Long:    "List the scopes that an API key can have.",
			Example: "  throng admin key scopes"}, listScopes, printScopes),
		removal(&cobra.Command{Use: "revoke NAME", Short: "Revoke an API key",
			Long:    "Revoke an API key. All nodes refuse it at once.",
			Example: "  throng admin key revoke shop"},
			access.RevokeKey, "Revoke the key %s?", "is revoked"))
	return group
}

func newCreateKey() *cobra.Command {
	cmd := &cobra.Command{Use: "create NAME", Short: "Create an API key", Args: oneName,
		Long:    "Create an API key and print its secret. The secret cannot be shown again.",
		Example: keyExample}
	scopes := addScopes(cmd, "`scopes` from 'throng admin key scopes'")
	life := adminclient.ExpiresIn(cmd, "`time` until the key expires, such as 30d")
	return adminclient.NewCommand(cmd,
		func(cmd *cobra.Command, t *adminclient.Client, args []string) (access.CreatedKey, error) {
			q := access.CreateKeyRequest{Name: args[0], Scopes: scopes()}
			if *life != 0 {
				q.Expires = time.Now().Add(*life).UTC().Round(time.Second)
			}
			return adminclient.Send(cmd.Context(), t, access.CreateKey, &q)
		}, func(w io.Writer, k access.CreatedKey) { fmt.Fprintln(w, k.Secret) })
}

func listKeys(cmd *cobra.Command, t *adminclient.Client, _ []string) ([]access.APIKey, error) {
	all, q := []access.APIKey{}, route.Page{}
	for {
		page, err := adminclient.Send(cmd.Context(), t, access.ListKeys, &q)
		if all, q.Cursor = append(all, page.Keys...), page.Cursor; err != nil || q.Cursor == "" {
			return all, err
		}
	}
}

func printKeys(w io.Writer, all []access.APIKey) {
	fmt.Fprintln(w, "NAME\tCREATED\tBY\tEXPIRES\tSCOPES")
	for _, k := range all {
		fmt.Fprintf(w, "%s\t%s\t%s\t%s\t%s\n", k.Name, timeText(k.Created), k.CreatedBy,
			timeText(k.Expires), scopesText(k.Scopes))
	}
}

func listScopes(cmd *cobra.Command, t *adminclient.Client, _ []string) ([]route.Grant, error) {
	page, err := adminclient.Send(cmd.Context(), t, access.ListKeys, &route.Page{Limit: 1})
	return page.Scopes, err
}

func printScopes(w io.Writer, all []route.Grant) {
	fmt.Fprintln(w, "SCOPE\tLOWEST ROLE\tALLOWS")
	for _, g := range all {
		fmt.Fprintf(w, "%s\t%s\t%s\n", g.Scope, g.Role, g.Doc)
	}
}
