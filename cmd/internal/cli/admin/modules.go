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

const reloadHelp = `Deploy the modules in the connected node's script_dir to all nodes.

Every node first loads the new modules, including InitModule and run_once. If a
node fails or does not respond within 30 seconds, all nodes keep the current
modules and the command reports the cause. Calls in progress finish with the old
modules. Stopped and new nodes get the new modules when they start.`

func newLua() *cobra.Command {
	group := cli.Group("lua", "Show and reload modules (older form of 'throng script')",
		"Show and reload the modules of all languages. Unlike 'throng script', these\n"+
			"commands do not read throng.yaml.")
	group.Example = "  throng admin lua status\n  throng admin lua reload"
	AddModuleCommands(group, "throng admin lua", false)
	return group
}

// AddModuleCommands adds the status and reload commands to the group with the given command path.
// If inProject is set, they also look for the node's address in config.ProjectFile.
func AddModuleCommands(group *cobra.Command, path string, inProject bool) {
	for method, cmd := range map[string]*cobra.Command{
		http.MethodGet: {Use: "status", Short: "Show which version of the modules each node runs",
			Long: "Show the cluster's current module version, and the version that each node " +
				"runs."},
		http.MethodPost: {Use: "reload", Short: "Deploy the modules in script_dir to all nodes",
			Long: reloadHelp},
	} {
		cmd.Args, cmd.Example = cli.NoArgs, "  "+path+" "+cmd.Use
		group.AddCommand(moduleCommand(method, cmd, inProject))
	}
}

func moduleCommand(method string, cmd *cobra.Command, inProject bool) *cobra.Command {
	c := adminclient.Command{Client: adminclient.Client{InProject: inProject}}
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
		_, err := fmt.Fprintln(w, "there are no modules: set script_dir on a node to load some")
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
