package script

import (
	"encoding/json"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/spf13/cobra"

	"github.com/thronggrid/throng/bench/process/program"
)

// run runs a command line, and returns its standard output and everything that it printed.
func run(t *testing.T, line string) (stdout, all string, ok bool) {
	var out, errs strings.Builder
	root := &cobra.Command{SilenceUsage: true}
	root.AddCommand(NewInit(), New())
	root.SetArgs(strings.Fields(line))
	root.SetOut(&out)
	root.SetErr(&errs)
	err := root.ExecuteContext(t.Context())
	return out.String(), out.String() + errs.String(), err == nil
}

func expect(t *testing.T, line string, succeeds bool, want string) {
	t.Helper()
	if _, all, ok := run(t, line); ok != succeeds || !strings.Contains(all, want) {
		t.Errorf("%s: succeeded: %v, and printed\n%s\nwant %q", line, ok, all, want)
	}
}

// enter changes to a new directory with the given files.
func enter(t *testing.T, files map[string]string) {
	t.Chdir(t.TempDir())
	for name, text := range files {
		program.Must(t, writeFile(name, text, os.O_EXCL))
	}
}

func TestInit(t *testing.T) {
	for flags, file := range map[string]string{"": "race.test.ts", "--lang lua": "race_test.lua"} {
		enter(t, nil)
		expect(t, "script test", false, "throng init")
		expect(t, "init a/game "+flags, true, "cd "+filepath.Join("a", "game"))
		sdk, err := os.ReadFile("a/game/web/throng.js")
		if program.Must(t, err); !strings.Contains(string(sdk), "\nvar Throng = ") {
			t.Errorf("the SDK does not define its global: %.200s", sdk)
		}
		expect(t, "script check a/game --strict", true, "0 warnings")
		t.Chdir("a/game")
		expect(t, "script check --strict", true, "0 warnings")
		expect(t, "script test", true, "8 passed")
		expect(t, "script test --run others modules/"+file, true, "1 passed")
		expect(t, "script check modules/"+file, false, "is a test")
	}
	expect(t, "init --lang rust", false, "want typescript, lua or go")
}

func TestInitNamesThePageAndTheConsole(t *testing.T) {
	enter(t, nil)
	expect(t, "init a", true, "open "+filepath.Join("a", "web", "index.html"))
	expect(t, "init b", true, "console")
	var w written
	out, _, _ := run(t, "init c -o json")
	program.Must(t, json.Unmarshal([]byte(out), &w))
	if !slices.Contains(w.Files, filepath.Join("c", "web", "game.js")) {
		t.Errorf("the page is not listed: %s", out)
	}
}

func TestInitKeepsAnExistingPage(t *testing.T) {
	enter(t, map[string]string{"web/index.html": "mine"})
	expect(t, "init", true, "the page was not created")
	if text, _ := os.ReadFile("web/index.html"); string(text) != "mine" || exists("web", "game.js") {
		t.Errorf("init changed the directory web; its page is %q", text)
	}
	expect(t, "script check --strict", true, "0 warnings")
}

func TestInitGodot(t *testing.T) {
	enter(t, map[string]string{"old/project.godot": "mine", "old/main.gd": "mine"})
	expect(t, "init --godot --lang lua", false, "leave out --lang")
	expect(t, "init --godot new", true, "Customize Run Instances")
	expect(t, "init --godot new", false, "already exists")
	expect(t, "script check --strict new/server/modules", true, "0 warnings")
	expect(t, "init --godot old", true, "enable the plugin")
	if !exists("old", "addons/throng/client.gd.uid") || !exists("old", "server/.gdignore") ||
		exists("old", "main.tscn") {
		t.Error("an existing game must get the addon and the server's files, and no scenes")
	}
}

func TestMissingRPCIsNamed(t *testing.T) {
	for file, test := range map[string]string{
		"a.test.ts":  `import t from "throng/test"; t.rpc("claim_daily")`,
		"a_test.lua": `require("throng.test").rpc("claim_daily")`,
	} {
		enter(t, map[string]string{"main.ts": "export function InitModule() {}", file: test})
		expect(t, "script test .", false, `RPC function not found: no module registers "claim_daily"`)
	}
}

func TestInitKeepsFiles(t *testing.T) {
	enter(t, map[string]string{"a/tsconfig.json": "mine", "b/.gitignore": "mine", "c/types": "mine"})
	expect(t, "init a", false, "tsconfig.json already exists")
	expect(t, "init b", true, "Add /data/ to your .gitignore")
	expect(t, "init c", false, "types")
	for _, file := range []string{"a/tsconfig.json", "b/.gitignore", "c/types"} {
		if text, err := os.ReadFile(file); string(text) != "mine" {
			t.Errorf("%s: %q, %v", file, text, err)
		}
	}
	if exists("a", "throng.yaml") || exists("c", "throng.yaml") {
		t.Error("a failed init left files behind")
	}
}

func TestTypes(t *testing.T) {
	enter(t, map[string]string{"types/throng-test.d.ts": strings.Repeat("old", 1<<16)})
	expect(t, "script types", true, "nkruntime.d.ts")
	for file, want := range declarations("types") {
		if got, err := os.ReadFile(file); string(got) != want {
			t.Errorf("%s was not refreshed: %v", file, err)
		}
	}
}

func TestCheckJavaScript(t *testing.T) {
	for _, x := range []struct {
		body, want string
		ok         bool
	}{
		{`let n: number = "text"`, "Types were not checked", true},
		{`i.registerRpc("a", () => nkruntime.SortOrder.DESC)`, "main.ts:2: nkruntime.SortOrder.DESC does not", true},
		{`let = = 1`, "main.ts:2:", false},
		{`throw new Error("no")`, "main.ts:2: ", false},
		{`i.registerRpc("a", () => nk.storageReed([]))`, "warning: main.ts:2: nk.storageReed", true},
	} {
		enter(t, map[string]string{"main.ts": "function InitModule(ctx, logger, nk, i) {\n" + x.body + "\n}"})
		expect(t, "script check .", x.ok, x.want)
		expect(t, "script check main.ts", x.ok, x.want)
		var r checkReport
		out, _, _ := run(t, "script check . -o json")
		if err := json.Unmarshal([]byte(out), &r); err != nil || r.OK != x.ok || (r.Error == "") != x.ok {
			t.Errorf("%s: %s, %v", x.body, out, err)
		}
	}
}

func TestTracesOmitGeneratedCode(t *testing.T) {
	enter(t, map[string]string{"main.ts": "export function InitModule() {}\nJSON.parse('')"})
	if _, all, _ := run(t, "script check ."); !strings.Contains(all, "main.ts:2") || strings.Contains(all, "entry") {
		t.Error(all)
	}
}

func TestMixedProject(t *testing.T) {
	enter(t, map[string]string{
		"throng.yaml": "script_dir: m\nscript_entrypoint: out/game.js\nscript_env: [A=file, B=file]",
		"m/a.lua":     `require("nakama").register_rpc(function(c) return c.env.A .. c.env.B end, "lua")`,
		"m/out/game.js": `function InitModule(c, l, nk, i) {
			i.registerRpc("js", (c) => c.env.A)
			i.registerBeforeUpdateAccount((c, l, nk, r) => ({displayName: r.displayName + c.username}))}`,
		"m/tests/a.test.ts": `import t from "throng/test"; t.equal(t.rpc("lua"), "fileflag")`,
		"m/a_test.lua": `local t = require("throng.test") t.equal(t.rpc("js"), "file")
			t.equal(t.before("UpdateAccount", {displayName = "x"}, t.player("ada")), {displayName = "xada"})`,
		"untested/jest.test.ts": "",
		"untested/a.lua":        "",
		"untested/helper.ts":    `import t from "throng/test"; export const ada = () => t.player("ada")`,
	})
	expect(t, "script check --strict", true, "a, out/game.js")
	expect(t, "script test --script-env B=flag", true, "2 passed")
	expect(t, "script test m/tests/a.test.ts --script-env B=flag -o json", true,
		`[{"file":"tests/a.test.ts","name":""}]`)
	expect(t, "script test --run nothing --script-env B=flag", false, "no matching tests")
	expect(t, "script test untested", false, "no matching tests")
	expect(t, "script test untested", false, "jest.test.ts: not run")
	expect(t, "script check untested/jest.test.ts", false, "has no InitModule")
	expect(t, "script check nowhere -o json", false, `{"ok":false,`)
}

func TestStrictAllowsClassesThatMayNeverBeSent(t *testing.T) {
	enter(t, map[string]string{"main.ts": `import { defineMatch, serve } from "throng"
		class Deck { private cards = [1]; get size() { return this.cards.length } }
		const game = defineMatch({ state: () => new Deck(), share: (deck) => ({ left: deck.size }) })
		export const InitModule = serve({ game })`})
	expect(t, "script check --strict .", true, "0 warnings")
	expect(t, "script check --strict .", true, "note: main.ts:2: if a Deck is shared")
	expect(t, "script check --strict . -o json", true, `"warnings":[],"notes":["main.ts:2: if a Deck`)
}

func TestLuaCreatesJavaScriptMatch(t *testing.T) {
	enter(t, map[string]string{"modules/a.lua": `local nk = require("nakama")
		return function() nk.match_create("race") nk.match_create("rcae") end`})
	expect(t, "init", true, "")
	expect(t, "script check", true, "with 1 warning")
	expect(t, "script check", true, "module rcae not found")
}

// TestChangedBoardSettingsAreReported creates each board twice, as a reload of an edited module does.
func TestChangedBoardSettingsAreReported(t *testing.T) {
	const (
		board = `nk.leaderboardCreate("ladder", true, "desc", "best"`
		cup   = `nk.tournamentCreate("ladder", true, "desc", "best"`
	)
	for _, x := range []struct{ first, second, want string }{
		{board + `)`, board + `, "0 0 * * 1")`, "ladder reset schedule)"},
		{board + `)`, `nk.leaderboardCreate("ladder", true, "asc", "set")`, "ladder operator, sort order)"},
		{board + `, "", {a: 1})`, board + `, "", {a: 2})`, "ladder metadata)"},
		{cup + `, 60)`, cup + `, 90)`, "ladder tournament rules)"},
		{cup + `, 60)`, board + `)`, "ladder tournament rules)"},
		{board + `, "@weekly")`, board + `, "@weekly")`, "0 warnings"},
		{board + `)`, board + `, "", {})`, "0 warnings"},
		{cup + `, 60)`, cup + `, 60, "", {})`, "0 warnings"},
	} {
		enter(t, map[string]string{"main.js": "function InitModule(c, l, nk) {" + x.first + ";" + x.second + "}"})
		expect(t, "script check .", true, x.want)
	}
}

func TestConfigInUTF16(t *testing.T) {
	enter(t, map[string]string{"main.ts": "export function InitModule() {}", "tsconfig.json": "\xff\xfe{\x00}\x00"})
	expect(t, "script check .", false, "save it as UTF-8")
}
