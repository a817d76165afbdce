package admin

import (
	"context"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"strconv"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/thronggrid/throng/cmd/internal/cli"
	"github.com/thronggrid/throng/cmd/internal/cli/adminclient"
	"github.com/thronggrid/throng/cmd/internal/cli/exit"
	"github.com/thronggrid/throng/netio/admin"
	"github.com/thronggrid/throng/netio/admin/route"
)

const reloadHelp = `Deploy the modules in the connected node's script_dir to all nodes.

Every node first loads the new modules, including InitModule and run_once. If a
node fails or does not respond within 30 seconds, all nodes keep the current
modules and the command reports the cause. Calls in progress finish with the old
modules. Stopped and new nodes get the new modules when they start.`

// AddModuleCommands adds the status and reload commands to the group "throng script".
func AddModuleCommands(group *cobra.Command) {
	for method, cmd := range map[string]*cobra.Command{
		http.MethodGet: {Use: "status", Short: "Show which version of the modules each node runs",
			Long: "Show the cluster's current module version, and the version that each node " +
				"runs."},
		http.MethodPost: {Use: "reload", Short: "Deploy the modules in script_dir to all nodes",
			Long: reloadHelp},
	} {
		cmd.Args, cmd.Example = cli.NoArgs, "  throng script "+cmd.Use
		group.AddCommand(moduleCommand(method, cmd))
	}
}

func moduleCommand(method string, cmd *cobra.Command) *cobra.Command {
	c := adminclient.Command{InProject: true}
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
		return reportModules(&c, cmd, &m)
	})
	return cmd
}

const deployHelp = `Build the modules in DIR on this machine, and deploy them to all nodes.

The nodes do not need a script_dir. As with 'throng script reload', all nodes
keep the current modules if any node cannot load the new ones. The modules stay
deployed through restarts.`

// NewDeploy returns the command "throng script deploy", which calls build to make the archive.
func NewDeploy(
	build func(dir, entrypoint string, warnings io.Writer) ([]byte, error),
) *cobra.Command {
	cmd := &cobra.Command{Use: "deploy DIR", Short: "Upload local modules to all nodes",
		Long: deployHelp, Example: "  throng script deploy modules",
		Args: cli.Args(1, "want one directory with modules")}
	entrypoint := cmd.Flags().String("script-entrypoint", "",
		"the `file` with InitModule (default $THRONG_SCRIPT_ENTRYPOINT)")
	c := adminclient.Command{InProject: true}
	c.Join(cmd, func(cmd *cobra.Command, args []string) error {
		archive, err := build(args[0], *entrypoint, cmd.ErrOrStderr())
		if err != nil {
			return err
		}
		m, err := adminclient.Send(
			cmd.Context(), &c.Client, admin.DeployModules, &admin.DeployRequest{Archive: archive})
		if err != nil {
			return err
		}
		return reportModules(&c, cmd, &m)
	})
	return cmd
}

// NewVersions returns the command "throng script versions".
func NewVersions() *cobra.Command {
	cmd := &cobra.Command{Use: "versions", Short: "List the versions for a rollback",
		Long: "List each deploy of the modules, newest first. A rollback can return to the\n" +
			"five most recent sets of files besides the active one.",
		Example: "  throng script versions", Args: cli.NoArgs}
	c := adminclient.Command{InProject: true}
	c.Join(cmd, func(cmd *cobra.Command, _ []string) error {
		r, err := adminclient.Send(cmd.Context(), &c.Client, admin.ListModuleVersions,
			&route.Empty{})
		if err != nil {
			return err
		}
		return c.Print(cmd, r, func(w io.Writer) error {
			t := cli.NewTable(w)
			fmt.Fprintln(t, "version\tdeployed\tsha256\tstate")
			for _, v := range r.Versions {
				at := "-"
				if !v.Deployed.IsZero() {
					at = v.Deployed.Format(time.RFC3339)
				}
				if v.RolledBack && v.State == "active" {
					v.State += ", rolled back before"
				}
				fmt.Fprintf(t, "%d\t%s\t%.12s\t%s\n", v.Version, at, v.SHA256, v.State)
			}
			return t.Flush()
		})
	})
	return cmd
}

const rollbackHelp = `Deploy the files of an earlier version again, under a new number. By default,
that is the newest one with other files that were never rolled back. The files of
all later versions are marked as rolled back. Their running jobs and their gifts
are stopped.

Running matches keep their code: this command and 'throng script status' name
them, and 'throng admin match end' ends them. script_dir is not changed. A Go
module is part of the server's binary, so roll that back by starting the earlier
binary.`

// NewRollback returns the command "throng script rollback".
func NewRollback() *cobra.Command {
	cmd := &cobra.Command{Use: "rollback [VERSION]", Short: "Return to earlier modules",
		Long: rollbackHelp, Example: "  throng script rollback\n  throng script rollback 6",
		Args: cli.OptionalArg("want one version")}
	c := adminclient.Command{InProject: true}
	c.Join(cmd, func(cmd *cobra.Command, args []string) error {
		var q admin.RollbackRequest
		if len(args) > 0 {
			if q.Version, _ = strconv.Atoi(args[0]); q.Version <= 0 {
				return exit.Usagef("%q: want a number from 'throng script versions'", args[0])
			}
		}
		m, err := adminclient.Send(cmd.Context(), &c.Client, admin.RollBackModules, &q)
		if err != nil {
			return err
		}
		return reportModules(&c, cmd, &m)
	})
	return cmd
}

// reportModules prints the warnings to standard error, and the versions in the chosen format.
func reportModules(c *adminclient.Command, cmd *cobra.Command, m *admin.Modules) error {
	for _, text := range m.Warnings {
		fmt.Fprintln(cmd.ErrOrStderr(), "warning:", text)
	}
	return c.Print(cmd, m, func(w io.Writer) error { return printModules(w, m) })
}

func printModules(w io.Writer, m *admin.Modules) error {
	if m.Version == 0 && len(m.Modules) == 0 {
		_, err := fmt.Fprintln(w, "there are no modules: set script_dir on a node to load some")
		return err
	}
	fmt.Fprintf(w, "version %d: %s\n", m.Version, cli.Dash(strings.Join(m.Modules, ", ")))
	if m.Restored != 0 {
		fmt.Fprintf(w, "these are the files of version %d\n", m.Restored)
	}
	for _, n := range m.Nodes {
		fmt.Fprintf(w, "node %d runs version %d\n", n.Node, n.Version)
		if n.Build != "" {
			fmt.Fprintf(w, "  with the Go module of build %s\n", n.Build)
		}
		if n.Error != "" {
			fmt.Fprintf(w, "  it cannot run version %d: %q\n", m.Version, n.Error)
		}
	}
	for _, v := range m.Earlier {
		fmt.Fprintf(w, "matches that still run version %d: %d\n", v.Version, v.Matches)
	}
	return nil
}
