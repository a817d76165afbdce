package sdk_test

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"

	"github.com/thronggrid/throng/bench/process/program"
)

// TestReleasedSDKs builds the game SDKs of the last release. Their whole API must still exist in the current SDKs, and
// they must work with the current server, as a game does that players have already installed.
func TestReleasedSDKs(t *testing.T) {
	t.Parallel()
	ts := program.Released(t, program.LastRelease, "netio/typescript")
	cs := program.Released(t, program.LastRelease, "netio/csharp")
	gd := program.Released(t, program.LastRelease, "netio/godot")
	built := cs + "/.build/bin/Driver/release_net8.0/"
	program.Must(t, os.Symlink(filepath.Join(program.Root(t), "netio/typescript/node_modules"), ts+"/node_modules"))
	buildTS := sync.OnceValue(func() error {
		// TypeScript 7 requires rootDir, which a release's tsconfig.json may not set.
		return run(ts, "npm", "run", "--silent", "build", "--", "--noCheck", "--rootDir", "src")
	})
	buildCS := sync.OnceValue(func() error {
		return run(cs, "dotnet", "build", "Conformance~", "-c", "Release", "--disable-build-servers",
			"-p:RunAnalyzers=false")
	})
	released := []sdk{
		{"typescript", "ws://", buildTS, []string{"node", ts + "/test/driver.js"}},
		{"csharp", "tcp://", buildCS, []string{"dotnet", built + "Driver.dll", "main-thread"}},
		godotIn(gd),
	}

	checkAPI := func(t *testing.T, d *driver, _ *server) {
		switch d.name {
		case "typescript":
			program.Must(t, buildTypeScript(), run(typeScriptDir, "node", "test/released.js", ts))
		case "csharp":
			program.Must(t, buildCSharp(), run("", "dotnet", cSharpDriver, "check-released", built+"Throng.dll"))
		default:
			checkGodotAPI(t, gd)
		}
	}
	t.Run("features", func(t *testing.T) {
		runScenarios(t, released, append(releasedFeatures(),
			scenario{"restart", sdks, restart},
			scenario{"seats", sdks, absentSeats},
			scenario{"API", gameSDKs, checkAPI},
		))
	})
	t.Run("play", func(t *testing.T) { runPlayScenarios(t, released) })
	t.Run("moves", func(t *testing.T) { testNeverAskedToMove(t, released) })
}

// checkGodotAPI fails if the current addon has lost part of the API of the addon in another project.
func checkGodotAPI(t *testing.T, releasedProject string) {
	godot.ready(t)
	current := godotAPI(t, godotDir)
	for _, fact := range godotAPI(t, releasedProject) {
		if !slices.Contains(current, fact) {
			t.Errorf("released, but changed or gone: %s", fact)
		}
	}
}

func godotAPI(t *testing.T, project string) (facts []string) {
	script := filepath.Join(program.Root(t), "netio/godot/test/describe_api.gd")
	out := runGodot(t, project, godotHome(t.TempDir()), "godot", "--headless", "--no-header", "-s", script)
	facts = strings.Split(out, "\n")
	if !slices.Contains(facts, "ThrongClient extends Node") {
		t.Fatalf("the addon in %s was not described: %.1000s", project, out)
	}
	return facts
}
