// Package build implements "throng build".
package build

import (
	"cmp"
	"context"
	"fmt"
	"os"
	"runtime"
	"strings"

	"github.com/spf13/cobra"

	"github.com/thronggrid/throng/cmd/internal/cli"
	"github.com/thronggrid/throng/cmd/internal/gobuild"
	"github.com/thronggrid/throng/grid/manual"
)

const help = `Compile a game's Go module and Throng into one static binary, which has all of
throng's commands. DIR holds the package with InitModule, or is a directory
above it. It defaults to the current directory.

The module is written as for Nakama, against nakama-common 1.47 to 1.49. No file of
the game is changed. The command warns about SQL on Nakama's tables. It needs
Go, and the first build takes a few minutes.

Throng's source is the version that the game's go.mod requires, if any.
Otherwise it is the checkout that this program came from, or a download of this
program's version. The guide has more:
` + manual.Main + `docs/howto/go.md`

// New returns the build command.
func New() *cobra.Command {
	o := gobuild.Options{Portable: true}
	var output string
	cmd := &cobra.Command{Use: "build [DIR]", Short: "Compile a Go module into a server binary",
		Long: help, Args: cli.OptionalArg("want one directory"), Example: `  throng build
  throng build modules --out bin/game --os linux --arch arm64`}
	f := cmd.Flags()
	f.StringVar(&o.Out, "out", "", "the binary's `path` (default throng-server)")
	f.StringVar(&o.OS, "os", "", "the target `system`, as in GOOS (default: this one)")
	f.StringVar(&o.Arch, "arch", "", "the target `processor`, as in GOARCH (default: this one)")
	f.StringVar(&o.Source, "throng", "", "use the checkout of Throng in this `directory`")
	f.BoolVar(&o.Debug, "debug", false, "turn optimisations off, for a debugger")
	f.BoolVar(&o.PGO, "pgo", true,
		"optimise with Throng's CPU profile, unless the module has its own default.pgo")
	cli.AddOutput(cmd, &output)
	cmd.RunE = func(cmd *cobra.Command, args []string) (err error) {
		if err := cli.CheckOutput(output); err != nil {
			return fmt.Errorf("%w; --out names the binary", err)
		}
		if o.Dir, err = gobuild.Find(cmp.Or(strings.Join(args, ""), ".")); err != nil {
			return err
		}
		if o.Out == "" {
			if o.Out = "throng-server"; cmp.Or(o.OS, os.Getenv("GOOS"), runtime.GOOS) == "windows" {
				o.Out += ".exe"
			}
		}
		o.Version, o.Log = cmd.Root().Version, cmd.ErrOrStderr()
		ctx, stop := cli.UntilSignal(cmd.Context())
		defer stop()
		fmt.Fprintf(o.Log, "building %s; the first time takes a few minutes\n", o.Dir)
		if err := gobuild.Build(ctx, o); err != nil {
			return cmp.Or(context.Cause(ctx), err)
		} else if output == "json" {
			return cli.PrintJSON(cmd.OutOrStdout(), map[string]string{"binary": o.Out})
		}
		_, err = fmt.Fprintln(cmd.OutOrStdout(), "built", o.Out)
		return err
	}
	return cmd
}
