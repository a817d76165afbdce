// Package script implements "throng lua", which checks and tests Lua modules.
package script

import (
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strings"

	"github.com/spf13/cobra"

	"github.com/thronggrid/throng/cmd/internal/cli"
	"github.com/thronggrid/throng/grid/script/source"
	"github.com/thronggrid/throng/lua"
)

// New returns the lua command.
func New() *cobra.Command {
	group := cli.Group("lua", "Check and test Lua modules",
		"Check and test Lua modules before you deploy them. No running server is needed.")
	group.Example = "  throng lua check modules\n  throng lua test modules"
	group.AddCommand(newLuaCheck(), newLuaTest())
	return group
}

func addLuaEnv(cmd *cobra.Command, env *[]string) {
	cmd.Flags().StringSliceVar(env, "lua-env", nil,
		"KEY=value `variables` for context.env")
}

var oneLuaPath = cli.Args(1, "want one directory with modules, or one Lua file")

// openLuaPath returns the module directory for a path. If the path is a file, it also returns the
// file's name in that directory.
func openLuaPath(path string) (dir fs.FS, file string, err error) {
	if info, err := os.Stat(path); err != nil || !info.Mode().IsRegular() {
		dir, err = source.Dir(path)
		return dir, "", err
	}
	if source.Ext(path) != ".lua" {
		return nil, "", fmt.Errorf("cannot run %s: only .lua files are supported", path)
	}
	if path, err = filepath.Abs(path); err != nil {
		return nil, "", err
	}
	root := moduleRoot(path)
	file, err = filepath.Rel(root, path)
	return os.DirFS(root), filepath.ToSlash(file), err
}

// moduleRoot guesses the module directory for a Lua file. It returns the nearest ancestor directory
// that contains a module required by the file, or else the file's own directory.
func moduleRoot(path string) string {
	own := filepath.Dir(path)
	f := lua.Compile(os.DirFS(own), filepath.Base(path))
	for dir := own; f.Err == nil && dir != filepath.Dir(dir); dir = filepath.Dir(dir) {
		for _, name := range f.Analysis.Requires() {
			_, err := os.Stat(filepath.Join(dir, strings.ReplaceAll(name, ".", "/")+".lua"))
			if err == nil && name != "nakama" {
				return dir
			}
		}
	}
	return own
}
