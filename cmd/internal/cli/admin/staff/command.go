// Package staff implements the commands for staff accounts, API keys, the audit log and login
// links.
package staff

import (
	"fmt"
	"io"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/thronggrid/throng/cmd/internal/cli"
	"github.com/thronggrid/throng/cmd/internal/cli/adminclient"
	"github.com/thronggrid/throng/netio/admin/access"
	"github.com/thronggrid/throng/netio/admin/route"
)

// Commands returns the subcommands of "throng admin" that this package implements.
func Commands() []*cobra.Command {
	return []*cobra.Command{newConsole(), newStaff(), newKey(), newAudit()}
}

var oneName = cli.Args(1, "give one name")

// removal completes a command that removes the named account or key after a confirmation.
func removal(
	cmd *cobra.Command, to route.Typed[access.NameRequest, route.Empty], question, done string,
) *cobra.Command {
	cmd.Args = oneName
	sure := cmd.Flags().Bool("yes", false, "skip the confirmation prompt")
	return adminclient.NewCommand(cmd,
		func(cmd *cobra.Command, t *adminclient.Client, args []string) (access.NameRequest, error) {
			q := access.NameRequest{Name: args[0]}
			if !*sure {
				if err := cli.Confirm(cmd, fmt.Sprintf(question, cli.Quote(q.Name))); err != nil {
					return q, err
				}
			}
			_, err := adminclient.Send(cmd.Context(), t, to, &q)
			return q, err
		}, func(w io.Writer, q access.NameRequest) { fmt.Fprintln(w, q.Name, done) })
}

func timeText(t time.Time) string {
	if t.IsZero() {
		return "-"
	}
	return t.UTC().Format(time.RFC3339)
}

const consoleHelp = `Print a link that logs a browser in to the web console. The link works once,
within 15 minutes, and creating it needs the admin token. Use it for the first
login and in emergencies. For daily work, 'throng admin staff add' gives each
person an account, so that the audit log shows who did what.`

func newConsole() *cobra.Command {
	var q access.CreateLinkRequest
	cmd := &cobra.Command{Use: "console", Short: "Print a link that logs in to the web console",
		Long: consoleHelp, Example: "  throng admin console\n  throng admin console --role viewer"}
	addRole(cmd, &q.Role, route.Admin)
	return adminclient.NewCommand(cmd,
		func(cmd *cobra.Command, t *adminclient.Client, _ []string) (access.LoginLink, error) {
			return adminclient.Send(cmd.Context(), t, access.CreateLink, &q)
		}, func(w io.Writer, link access.LoginLink) { fmt.Fprintln(w, link.URL) })
}

func addRole(cmd *cobra.Command, role *route.Role, preset route.Role) {
	cmd.Flags().StringVar((*string)(role), "role", string(preset),
		"`role`: observer, viewer, support, developer or admin")
}

// addScopes adds the --scopes flag, and returns a function that reads it.
func addScopes(cmd *cobra.Command, usage string) func() []route.Scope {
	names := cmd.Flags().StringSlice("scopes", nil, usage)
	return func() []route.Scope {
		scopes := []route.Scope{}
		for _, name := range *names {
			scopes = append(scopes, route.Scope(strings.TrimSpace(name)))
		}
		return scopes
	}
}

func scopesText(all []route.Scope) string { return cli.Cell(strings.Trim(fmt.Sprint(all), "[]")) }
