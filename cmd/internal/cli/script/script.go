// Package script implements the commands for developing server code: "throng init", "throng script"
// and its older form, "throng lua".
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
	group.AddCommand(newCheck(&target{}), newTest(&target{}), newTypes())
	return group
}

// NewLua returns the lua command, which is hidden because "throng script" replaces it.
func NewLua() *cobra.Command {
	group := cli.Group("lua", "Check and test modules (older form of 'throng script')",
		"Check and test modules. Unlike 'throng script', these commands require a path\n"+
			"and do not read throng.yaml.")
	group.Hidden = true
	group.Example = "  throng lua check modules\n  throng lua test modules"
	group.AddCommand(newCheck(&target{older: true}), newTest(&target{older: true}))
	return group
}
