package script

import (
	"cmp"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/thronggrid/throng/cmd/internal/cli"
	"github.com/thronggrid/throng/grid/script/harness"
	"github.com/thronggrid/throng/grid/script/nkruntime"
)

const typesHelp = `Write the TypeScript declarations of this version of Throng to DIR, which
defaults to "types". Editors and tsc use them; the server does not need them.

The command replaces nkruntime.d.ts, throng.d.ts and throng-test.d.ts in DIR.
Run it again after upgrading Throng. In a project that came from Nakama, list DIR
in tsconfig.json instead of the package nakama-runtime.`

// typesDir is the default directory for the type declarations.
const typesDir = "types"

// declarations returns the content of each declaration file, by its path in dir.
func declarations(dir string) map[string]string {
	return map[string]string{filepath.Join(dir, nkruntime.FileName): nkruntime.Declarations,
		filepath.Join(dir, nkruntime.ModuleFileName): nkruntime.ModuleDeclarations,
		filepath.Join(dir, "throng-test.d.ts"):       harness.Declarations}
}

// written is the JSON output of the commands that write files.
type written struct {
	Files []string `json:"files"`
}

func newTypes() *cobra.Command {
	var output string
	cmd := &cobra.Command{Use: "types [DIR]", Short: "Write or refresh the TypeScript declarations",
		Long: typesHelp, Example: "  throng script types",
		Args: cli.OptionalArg("want one directory")}
	cli.AddOutput(cmd, &output)
	cmd.RunE = func(cmd *cobra.Command, args []string) error {
		if err := cli.CheckOutput(output); err != nil {
			return err
		}
		files := declarations(cmp.Or(strings.Join(args, ""), typesDir))
		paths := slices.Sorted(maps.Keys(files))
		for _, path := range paths {
			if err := writeFile(path, files[path], os.O_TRUNC); err != nil {
				return err
			}
		}
		if output == "json" {
			return cli.PrintJSON(cmd.OutOrStdout(), written{paths})
		}
		_, err := fmt.Fprintln(cmd.OutOrStdout(), "wrote", strings.Join(paths, ", "))
		return err
	}
	return cmd
}

// writeFile creates a file and its directories. The mode is os.O_TRUNC or os.O_EXCL.
func writeFile(path, content string, mode int) error {
	if err := os.MkdirAll(filepath.Dir(path), 0o777); err != nil {
		return err
	}
	f, err := os.OpenFile(path, os.O_WRONLY|os.O_CREATE|mode, 0o666)
	if err != nil {
		return err
	}
	_, err = f.WriteString(content)
	return cmp.Or(err, f.Close())
}
