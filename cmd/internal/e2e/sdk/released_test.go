package sdk_test

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/thronggrid/throng/bench/process/program"
)

// TestReleasedSDKs builds the game SDKs of the last release. Their whole API must still exist in the current SDKs, and
// they must work with the current server, as a game does that players have already installed.
func TestReleasedSDKs(t *testing.T) {
	ts := program.Released(t, program.LastRelease, "netio/typescript")
	cs := program.Released(t, program.LastRelease, "netio/csharp")
	built := cs + "/.build/bin/Driver/release_net8.0/"
	program.Must(t, os.Symlink(filepath.Join(program.Root(t), "netio/typescript/node_modules"), ts+"/node_modules"))
	checkAPI := func(t *testing.T, d *driver, _ *server) {
		if d.name == "typescript" {
			program.Must(t, buildTypeScript(), run(typeScriptDir, "node", "test/released.js", ts))
		} else {
			program.Must(t, buildCSharp(), run("", "dotnet", cSharpDriver, "check-released", built+"Throng.dll"))
		}
	}
	runScenarios(t, []sdk{
		{"typescript", "ws://", func() error { return run(ts, "npm", "run", "--silent", "build", "--", "--noCheck") },
			[]string{"node", ts + "/test/driver.js"}},
		{"csharp", "tcp://", func() error {
			return run(cs, "dotnet", "build", "Conformance~", "-c", "Release", "--disable-build-servers",
				"-p:RunAnalyzers=false")
		}, []string{"dotnet", built + "Driver.dll", "main-thread"}},
	}, append(releasedFeatures(),
		scenario{"restart", sdks, restart},
		scenario{"seats", sdks, absentSeats},
		scenario{"API", gameSDKs, checkAPI},
	))
}
