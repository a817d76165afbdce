package admin

import (
	"context"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"strings"

	"github.com/spf13/cobra"

	"github.com/thronggrid/throng/cmd/internal/cli"
	"github.com/thronggrid/throng/cmd/internal/cli/adminclient"
	"github.com/thronggrid/throng/netio/admin"
)

const reloadHelp = `Deploy the modules in the connected node's lua_dir to all nodes.

Every node first loads the new modules, including their run_once functions. If a
node fails or does not respond within 30 seconds, all nodes keep the current
modules and the command reports the cause. Calls in progress finish with the old
modules. Stopped and new nodes get the new modules when they start.`

func newLua() *cobra.Command {
	group := cli.Group("lua", "Show and reload Lua modules",
		"Show and reload Lua modules. All nodes of a cluster run the same version.")
	group.Example = "  throng admin lua status\n  throng admin lua reload"
	group.AddCommand(
		luaCommand(http.MethodGet, &cobra.Command{Use: "status",
			Short: "Show which version of the modules each node runs",
			Long: "Show the cluster's current module version, and the version that each node " +
				"runs."}),
		luaCommand(http.MethodPost, &cobra.Command{Use: "reload",
			Short: "Deploy the modules in lua_dir to all nodes", Long: reloadHelp}))
	return group
}

func luaCommand(method string, cmd *cobra.Command) *cobra.Command {
	var c adminclient.Command
	cmd.Args, cmd.Example = cli.NoArgs, "  throng admin lua "+cmd.Use
	c.Join(cmd, func(cmd *cobra.Command, _ []string) error {
		ctx, cancel := context.WithTimeout(cmd.Context(), admin.WriteTimeout)
		defer cancel()
		said, err := c.Client.AdminRequest(ctx, method, "/admin/lua")
		if err != nil {
			return err
		}
		defer said.Close()
		var m admin.Modules
		if err := json.NewDecoder(said).Decode(&m); err != nil {
			return fmt.Errorf("decode the node's module status: %w", err)
		}
		for _, text := range m.Warnings {
			fmt.Fprintln(cmd.ErrOrStderr(), "warning:", text)
		}
		return c.Print(cmd, m, func(w io.Writer) error { return printModules(w, &m) })
	})
	return cmd
}

func printModules(w io.Writer, m *admin.Modules) error {
	if m.Version == 0 && len(m.Modules) == 0 {
		_, err := fmt.Fprintln(w, "there are no modules: set lua_dir on a node to load some")
		return err
	}
	fmt.Fprintf(w, "version %d: %s\n", m.Version, cli.Dash(strings.Join(m.Modules, ", ")))
	for _, n := range m.Nodes {
		fmt.Fprintf(w, "node %d runs version %d\n", n.Node, n.Version)
		if n.Error != "" {
			fmt.Fprintf(w, "  it cannot run version %d: %q\n", m.Version, n.Error)
		}
	}
	return nil
}
