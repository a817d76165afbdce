package main

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"strings"

	"github.com/spf13/cobra"

	"github.com/thronggrid/throng/bench/process"
	"github.com/thronggrid/throng/cmd/throng/cli"
	"github.com/thronggrid/throng/cmd/throng/exit"
	"github.com/thronggrid/throng/lua"
)

func newLua() *cobra.Command {
	group := cli.Group("lua", "Check and test modules in Lua",
		"Work with the modules that lua_dir names.")
	group.Example = "  throng lua check modules\n  throng lua test modules"
	group.AddCommand(newLuaCheck(), newLuaTest())
	return group
}

func newLuaCheck() *cobra.Command {
	var env []string
	cmd := &cobra.Command{
		Use:   "check DIR",
		Short: "Run the modules of a directory once, as a node does that starts",
		Long: "Compile all modules of a directory, and run them once on a node of their own,\n" +
			"which keeps nothing. So it finds what would keep a node from starting: wrong\n" +
			"syntax, modules that are not there, hooks that there are not, errors of modules.\n" +
			"It warns, on standard error, of a name that is registered twice, and of a hook\n" +
			"that is never called or is registered by the function for the other sort of names.",
		Example: "  throng lua check modules",
		Args:    oneDirectory,
		RunE: func(cmd *cobra.Command, args []string) (err error) {
			dir, err := filepath.Abs(args[0])
			if err != nil {
				return err
			}
			modules, err := lua.Read(os.DirFS(dir))
			if err != nil {
				return err
			}
			var log bytes.Buffer
			node := process.Own{Log: &log,
				Args: []string{"--lua-dir", dir, "--log-format", "json", "--log-level", "info"}}
			for _, pair := range env {
				node.Args = append(node.Args, "--lua-env", pair)
			}
			host, err := node.Open(cmd.Context())
			if err != nil {
				if _, cause, is := strings.Cut(err.Error(), notServing); is {
					return errors.New(strings.TrimSpace(cause)) // what the node said last
				}
				return err
			}
			if host.End(cmd.Context(), &err); err != nil {
				return err
			}
			printWarnings(cmd.ErrOrStderr(), log.Bytes())
			_, err = fmt.Fprintf(cmd.OutOrStdout(), "%d modules are right: %v\n",
				len(modules.Names()), modules.Names())
			return err
		},
	}
	addLuaEnv(cmd, &env)
	return cmd
}

// printWarnings prints what the log of a node says is odd about its modules.
func printWarnings(w io.Writer, log []byte) {
	for line := range bytes.Lines(log) {
		var x struct{ Level, Msg, For, Name, Where string }
		if json.Unmarshal(line, &x) == nil && x.Level == "WARN" &&
			strings.HasPrefix(x.Msg, "a module ") {
			about := strings.Fields(x.Where + " " + x.For + " " + x.Name)
			fmt.Fprintf(w, "warning: %s (%s)\n", x.Msg, strings.Join(about, " "))
		}
	}
}

func addLuaEnv(cmd *cobra.Command, env *[]string) {
	cmd.Flags().StringSliceVar(env, "lua-env", nil,
		"`variables`, each KEY=value, that modules find in context.env")
}

func oneDirectory(_ *cobra.Command, args []string) error {
	if len(args) != 1 {
		return exit.Usagef("want one directory with modules")
	}
	return nil
}
