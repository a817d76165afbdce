package root

import (
	"cmp"
	"fmt"
	"runtime"
	"runtime/debug"
	"strings"

	"github.com/spf13/cobra"

	"github.com/thronggrid/throng/cmd/internal/cli"
	"github.com/thronggrid/throng/netio/wire"
)

// release is the version of these sources. The SDKs and the chart have the same.
const release = "0.8.0"

// untagged names the release in Go's versions for a build without a tag.
var untagged = strings.NewReplacer("(devel)", "v"+release+"-dev+local",
	"v0.0.0-", "v"+release+"-dev.")

// versionInfo is the output of "throng version". The JSON names are stable.
type versionInfo struct {
	Version  string `json:"version"`
	Revision string `json:"revision"` // VCS revision; empty if unknown
	Modified bool   `json:"modified"` // the sources differ from the revision
	Go       string `json:"go"`
	Platform string `json:"platform"`
	Protocol int    `json:"protocol"` // the newest supported protocol version
}

func newVersion(v versionInfo) *cobra.Command {
	var output string
	cmd := &cobra.Command{
		Use:     "version",
		Short:   "Show the version of this build",
		Long:    "Show the version of this build and the newest protocol version that it supports.",
		Example: "  throng version\n  throng version -o json",
		Args:    cli.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			if err := cli.CheckOutput(output); err != nil {
				return err
			}
			return printVersion(cmd, output, v)
		},
	}
	cli.AddOutput(cmd, &output)
	return cmd
}

func readVersion(version string) versionInfo {
	v := versionInfo{
		Version:  "(devel)",
		Go:       runtime.Version(),
		Platform: runtime.GOOS + "/" + runtime.GOARCH,
		Protocol: wire.Version,
	}
	build, ok := debug.ReadBuildInfo()
	if !ok {
		return v
	}
	for _, m := range build.Deps {
		if m.Path == "github.com/thronggrid/throng" { // the main module is a game
			v.Version = cmp.Or(version, untagged.Replace(cmp.Or(m.Replace, m).Version), v.Version)
			return v
		}
	}
	v.Version = cmp.Or(version, untagged.Replace(build.Main.Version), v.Version)
	for _, s := range build.Settings {
		switch s.Key {
		case "vcs.revision":
			v.Revision = s.Value
		case "vcs.modified":
			v.Modified = s.Value == "true"
		}
	}
	return v
}

func printVersion(cmd *cobra.Command, output string, v versionInfo) error {
	if output == "json" {
		return cli.PrintIndentedJSON(cmd.OutOrStdout(), v)
	}
	t := cli.NewTable(cmd.OutOrStdout())
	fmt.Fprintf(t, "throng\t%s\n", v.Version)
	if v.Revision != "" {
		fmt.Fprintf(t, "revision\t%s\n", v.Revision)
	}
	fmt.Fprintf(t, "go\t%s\n", v.Go)
	fmt.Fprintf(t, "platform\t%s\n", v.Platform)
	fmt.Fprintf(t, "protocol\t%d\n", v.Protocol)
	return t.Flush()
}
