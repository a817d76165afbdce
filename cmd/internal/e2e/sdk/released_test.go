package sdk_test

import (
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/thronggrid/throng/bench/process/program"
)

// TestReleasedSDKs builds the four SDKs of the last release. They must work with the current server, as a game does
// that players have already installed, and their whole API must still exist in the current SDKs. Package
// cmd/internal/goapi checks the API of the Go SDK.
func TestReleasedSDKs(t *testing.T) {
	t.Parallel()
	root := program.Released(t, program.LastRelease, "")
	ts, cs, gd := root+"/netio/typescript", root+"/netio/csharp", root+"/netio/godot"
	built := cs + "/.build/bin/Driver/release_net8.0/"
	program.Must(t, os.Symlink(filepath.Join(program.Root(t), "netio/typescript/node_modules"), ts+"/node_modules"))
	buildTS := sync.OnceValue(func() error { return run(ts, "npm", "run", "--silent", "build") })
	buildCS := sync.OnceValue(func() error {
		return run(cs, "dotnet", "build", "Conformance~", "-c", "Release", "--disable-build-servers",
			"-p:RunAnalyzers=false")
	})
	addon := godotIn(gd)
	released := []sdk{
		goSDKIn(root),
		{"typescript", "ws://", buildTS, []string{"node", ts + "/test/driver.js"}},
		{"csharp", "tcp://", buildCS, []string{"dotnet", built + "Driver.dll", "main-thread"}},
		addon,
	}
	forGames := released[1:]

	for name, test := range map[string]func(*testing.T, []sdk){
		"features": testFeatures, "absences": testAbsences, "failures": testFailures, "maintenance": testMaintenance,
		"play": testPlay, "codes": testNewAndExistingCodes, "reseating": testWaitingPlayerIsMoved,
		"calls": testCalls, "moves": testMoves, "shared state": testSharedState, "slow link": testSlowLink,
	} {
		t.Run(name, func(t *testing.T) { test(t, released) })
	}
	for name, test := range map[string]func(*testing.T, []sdk){
		"social logins": testSocialLogins, "tokens": testTokensAreRenewed, "no recipients": testNoRecipients,
	} {
		t.Run(name, func(t *testing.T) { test(t, forGames) })
	}
	t.Run("rooms", func(t *testing.T) {
		t.Parallel()
		addon.ready(t)
		testGodotRooms(t, gd)
	})
	t.Run("peers of both addons", func(t *testing.T) { testMixedPeers(t, addon) })
	t.Run("upgrade", func(t *testing.T) { testUpgradeUnderPlay(t, root, released) })
	t.Run("API", func(t *testing.T) {
		t.Parallel()
		for _, s := range forGames {
			s.ready(t)
		}
		program.Must(t, buildTypeScript(), run(typeScriptDir, "node", "test/released.js", ts))
		program.Must(t, buildCSharp(), run("", "dotnet", cSharpDriver, "check-released", built+"Throng.dll"))
		checkGodotAPI(t, gd)
	})
}

// goSDKIn returns the Go SDK of another source tree. That tree's driver runs as a program, as the other SDKs' do.
func goSDKIn(root string) sdk {
	dir := root + "/cmd/internal/e2e/sdk"
	build := sync.OnceValue(func() error {
		if err := run("", "cp", "testdata/driver/stdio_test.go", dir); err != nil {
			return err
		}
		cmd := command(dir, "go", "test", "-c", "-vet=off", "-o", "driver", "go_driver_test.go", "stdio_test.go")
		cmd.Env = program.BuildEnv()
		if out, err := cmd.CombinedOutput(); err != nil {
			return fmt.Errorf("build the Go driver: %w\n%s", err, out)
		}
		return nil
	})
	// The command starts with env, because ready looks for its program before it builds.
	return sdk{"go", "", build, []string{"env", dir + "/driver"}}
}

// testMixedPeers has players with the released and the current addon play in one room, with a host of each kind.
// They cannot share a match without a room, because the released addon elects its own host there.
func testMixedPeers(t *testing.T, released sdk) {
	t.Parallel()
	addr := program.Serve(t, t.TempDir(), "--log-level", "error", "--session-grace", "10m")
	drivers := []*driver{released.start(t), godot.start(t)}
	for _, d := range drivers {
		peers := []*player{d.connect(t, addr), drivers[0].connect(t, addr), drivers[1].connect(t, addr)}
		var room struct{ ID, Code string }
		program.Must(t, json.Unmarshal([]byte(peers[0].do("op", "hosted.create", `{"limit":3}`)), &room))
		for i, p := range peers {
			if i > 0 {
				p.do("op", "hosted.find", fmt.Sprintf(`{"code":%q}`, room.Code))
			}
			p.do("join", "match", room.ID, "")
			p.gets(fmt.Sprint(i+1), "peer")
		}
		for _, p := range peers {
			p.await(func() bool { return len(p.events("peer connected")) == len(peers)-1 },
				func() string { return "some peers are missing" })
		}
		finish := play(peers, 1)
		time.Sleep(time.Second)
		finish()
	}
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
