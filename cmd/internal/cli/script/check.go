package script

import (
	"archive/zip"
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/thronggrid/throng/bench/process"
	"github.com/thronggrid/throng/cmd/internal/cli"
	"github.com/thronggrid/throng/cmd/internal/node"
	"github.com/thronggrid/throng/grid/script"
	"github.com/thronggrid/throng/lua"
)

const luaCheckHelp = `Check the modules of a directory, or one file and the modules that it needs.

The modules are compiled and started on a temporary node. Anything that would keep a node from
starting is an error, and the exit code is 1.

Warnings go to standard error: calls to missing functions, missing modules and data files, files
that are not loaded (such as JavaScript or Go), code that behaves differently from Lua 5.1, and
hooks that are never called. A node logs the same warnings when it loads the modules.`

func newLuaCheck() *cobra.Command {
	var env []string
	var strict bool
	cmd := &cobra.Command{
		Use: "check PATH", Short: "Find mistakes in a module directory or file", Long: luaCheckHelp,
		Example: "  throng lua check modules --strict\n  throng lua check modules/shop.lua",
		Args:    oneLuaPath,
	}
	addLuaEnv(cmd, &env)
	cmd.Flags().BoolVar(&strict, "strict", false, "exit with code 1 if there are warnings")
	cmd.RunE = func(cmd *cobra.Command, args []string) error {
		modules, err := readLuaPath(args[0])
		if err != nil {
			return err
		}
		logged, err := startModules(cmd.Context(), modules, env)
		warnings := slices.Concat(modules.Skipped(), modules.Warnings(), logged)
		for _, text := range warnings {
			fmt.Fprintln(cmd.ErrOrStderr(), "warning:", text)
		}
		if err != nil {
			return err
		}
		problems := cli.Plural(len(warnings), "warning")
		if strict && len(warnings) > 0 {
			return fmt.Errorf("%s, and --strict allows none", problems)
		}
		_, err = fmt.Fprintf(cmd.OutOrStdout(), "%s loaded with %s: %s\n",
			cli.Plural(len(modules.Names()), "module"), problems,
			cli.Dash(strings.Join(modules.Names(), ", ")))
		return err
	}
	return cmd
}

func readLuaPath(path string) (*script.Modules, error) {
	dir, file, err := openLuaPath(path)
	if err != nil {
		return nil, err
	}
	if file == "" {
		return node.Languages().Read(script.Directory{FS: dir})
	}
	if f := lua.Compile(dir, file); f.Err == nil && f.Analysis.Needs(lua.TestModule) {
		return nil, fmt.Errorf("%s is a test: run it with 'throng lua test'", path)
	}
	return node.Languages().Read(script.Directory{FS: dir, File: file})
}

// startModules starts a temporary node with a copy of the modules, and returns the warnings that
// the node logged while running the modules.
func startModules(ctx context.Context, m *script.Modules, env []string) (_ []string, err error) {
	dir, err := os.MkdirTemp("", "throng-modules-")
	if err != nil {
		return nil, err
	}
	defer os.RemoveAll(dir)
	archive := bytes.NewReader(m.Archive())
	files, err := zip.NewReader(archive, archive.Size())
	if err == nil {
		err = os.CopyFS(dir, files)
	}
	if err != nil {
		return nil, fmt.Errorf("copy the modules: %w", err)
	}
	var log bytes.Buffer
	server := process.Own{Log: &log,
		Args: []string{"--lua-dir", dir, "--log-format", "json", "--log-level", "info"}}
	for _, pair := range env {
		server.Args = append(server.Args, "--lua-env", pair)
	}
	host, err := server.Open(ctx)
	if err != nil {
		if _, cause, ok := strings.Cut(err.Error(), node.ServeErrorPrefix); ok {
			err = errors.New(strings.TrimSpace(cause)) // the node's own error message
		}
		return nil, err
	}
	host.End(ctx, &err)
	return loggedWarnings(log.Bytes()), err
}

// loggedWarnings extracts the warnings that a node logged while it ran the Lua modules.
func loggedWarnings(log []byte) (all []string) {
	for line := range bytes.Lines(log) {
		var x struct{ Level, Msg, For, Name, Where, Error string }
		if json.Unmarshal(line, &x) == nil && x.Level == "WARN" &&
			strings.HasPrefix(x.Msg, "a module") {
			about := strings.Fields(x.Where + " " + x.For + " " + x.Name + " " + x.Error)
			all = append(all, fmt.Sprintf("%s (%s)", x.Msg, strings.Join(about, " ")))
		}
	}
	return all
}
