// Package script implements the commands for developing server code: "throng init" and
// "throng script".
package script

import (
	"github.com/spf13/cobra"

	"github.com/thronggrid/throng/cmd/internal/cli"
)

const scriptHelp = `Check, test and reload server code in TypeScript, JavaScript and Lua.

These commands read throng.yaml in the current directory, unless THRONG_CONFIG
names another file. In a project made by 'throng init' they need no arguments.`

// New returns the script command, without the subcommands that contact a node.
func New() *cobra.Command {
	group := cli.Group("script", "Check, test and reload server code", scriptHelp)
	group.Example = "  throng script check\n  throng script test\n  throng script reload"
	group.AddCommand(newCheck(), newTest(), newTypes())
	return group
}
