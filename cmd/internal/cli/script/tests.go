package script

import (
	"fmt"
	"log/slog"
	"regexp"

	"github.com/spf13/cobra"

	"github.com/thronggrid/throng/cmd/internal/cli"
	"github.com/thronggrid/throng/cmd/internal/cli/exit"
	"github.com/thronggrid/throng/cmd/internal/node"
	"github.com/thronggrid/throng/grid/core/call"
	"github.com/thronggrid/throng/grid/script"
	"github.com/thronggrid/throng/grid/script/nk"
	"github.com/thronggrid/throng/lua/tests"
	"github.com/thronggrid/throng/netio/credential"
	"github.com/thronggrid/throng/netio/nakama"
)

const luaTestHelp = `Run the *_test.lua files of a module directory, or one of these files.

Each case gets an empty in-memory server and its own clock. Advancing the clock resets leaderboards
and runs jobs. A failure shows the file, line and function in the module. Logs go to standard
error. The exit code is 1 if a case fails or if there are no tests.`

func newLuaTest() *cobra.Command {
	var only, output string
	var env []string
	cmd := &cobra.Command{
		Use: "test PATH", Short: "Run the tests of the modules in a directory", Long: luaTestHelp,
		Example: "  throng lua test modules\n  throng lua test modules --run weekly -o json",
		Args:    oneLuaPath,
	}
	cmd.Flags().StringVar(&only, "run", "",
		"run only the cases whose file or name matches this `regexp`")
	addLuaEnv(cmd, &env)
	cli.AddOutput(cmd, &output)
	cmd.RunE = func(cmd *cobra.Command, args []string) error {
		if err := cli.CheckOutput(output); err != nil {
			return err
		}
		filter, err := regexp.Compile(only)
		if err != nil {
			return exit.Usagef("--run: %v", err)
		}
		dir, file, err := openLuaPath(args[0])
		if err != nil {
			return err
		}
		log := slog.New(slog.NewTextHandler(cmd.ErrOrStderr(), nil))
		all, failed, w := []tests.Result{}, 0, cmd.OutOrStdout()
		o := tests.Options{Dir: dir, File: file, Only: filter, Logins: loginsOfTests,
			Scripts: script.Options{Log: log, Site: node.ScriptSite(cmd.Root().Version, env)}}
		err = tests.Run(cmd.Context(), o, func(r tests.Result) {
			all = append(all, r)
			line := fmt.Sprintf("ok   %v", r)
			if r.Error != "" {
				failed, line = failed+1, fmt.Sprintf("FAIL %v\n     %s", r, r.Error)
			}
			for _, call := range r.Trace {
				line += "\n       at " + call
			}
			if output != "json" {
				fmt.Fprintln(w, line)
			}
		})
		if err != nil {
			return fmt.Errorf("run the modules in %s: %w", args[0], err)
		}
		if output == "json" {
			err = cli.PrintJSON(w, all)
		} else if failed == 0 && len(all) > 0 {
			_, err = fmt.Fprintf(w, "%d passed\n", len(all))
		}
		switch {
		case len(all) == 0:
			return fmt.Errorf("%s has no matching tests: test files end with _test.lua", args[0])
		case failed > 0:
			return fmt.Errorf("%d of %d failed", failed, len(all))
		}
		return err
	}
	return cmd
}

// loginsOfTests returns the login service that Lua tests use. It issues tokens as a node does, but
// with a random signing key.
func loginsOfTests(calls *call.Client) (nk.Logins, error) {
	keys, err := credential.ParseKeys(credential.GenerateKeys())
	if err != nil {
		return nil, err
	}
	return nakama.New(nakama.Options{Calls: calls, APIKey: node.DefaultAPIKey, Keys: keys})
}
