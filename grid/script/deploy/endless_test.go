package deploy_test

import (
	"strings"
	"testing"

	"github.com/thronggrid/throng/grid"
)

// An arena answers with its version, the number of its signals, and the versions that have restored it.
var arenas = map[string]string{
	"TypeScript": `import { defineMatch, serve } from "throng";
		export const InitModule = serve({ main: defineMatch({
			onDeploy: "restore", emptySeconds: Infinity,
			state: () => ({ signals: 0, restored: "" }),
			restore(match) {
				match.state.restored += "NAME";
				if ("NAME" === "X") throw new Error("no such state");
			},
			share(state) {
				if ("NAME" === "S") throw new Error("no such state");
				return { signals: state.signals };
			},
			signal: ({ state }) => ["NAME", ++state.signals, state.restored].join(" "),
		}) });`,
	"Lua": `local throng = require("throng")
		return throng.define_match({
			on_deploy = "restore", empty_seconds = math.huge,
			state = function() return { signals = 0, restored = "" } end,
			restore = function(match)
				match.state.restored = match.state.restored .. "NAME"
				if "NAME" == "X" then error("no such state") end
			end,
			share = function(state)
				if "NAME" == "S" then error("no such state") end
				return { signals = state.signals }
			end,
			signal = function(match)
				match.state.signals = match.state.signals + 1
				return "NAME " .. match.state.signals .. " " .. match.state.restored
			end,
		})`,
}

func withArena(t *testing.T, test func(one *node, id grid.ID, version func(name string) string)) {
	for language, code := range arenas {
		t.Run(language, func(t *testing.T) {
			withMatches(t, func(c *cluster) {
				version := func(name string) string { return strings.ReplaceAll(code, "NAME", name) }
				one := c.start(1, version("A"))
				id := one.create("main")
				one.wantAnswer(id, "", "A 1 ")
				test(one, id, version)
			})
		})
	}
}

func TestEndlessMatchTakesEachDeploy(t *testing.T) {
	withArena(t, func(one *node, id grid.ID, version func(string) string) {
		one.reload(version("B"))
		one.pass(3)
		one.wantAnswer(id, "", "B 2 B")
		one.reload(version("C"))
		one.pass(3)
		one.wantAnswer(id, "", "C 3 BC")
		if got := one.versionOf(id); got != 3 {
			one.Errorf("the match writes as version %d", got)
		}
	})
}

func TestEndlessMatchKeepsItsCodeIfTheNewOneThrows(t *testing.T) {
	for callback, name := range map[string]string{"restore": "X", "share": "S"} {
		t.Run(callback, func(t *testing.T) {
			withArena(t, func(one *node, id grid.ID, version func(string) string) {
				one.reload(version(name))
				one.pass(10)
				one.wantAnswer(id, "", "A 2 ")
				if origin := one.originOf(id); !origin.IsStuck() || !strings.Contains(origin.Refusal, "no such state") {
					one.Errorf("the operator is told %q", origin.Refusal)
				}
				if tries := strings.Count(one.log.String(), "level=ERROR"); tries != 1 {
					one.Errorf("the failure was logged %d times:\n%s", tries, one.log.String())
				}
				one.reload(version("B"))
				one.pass(3)
				one.wantAnswer(id, "", "B 3 B")
			})
		})
	}
}

func TestEndlessMatchTakesADeployAfterAMove(t *testing.T) {
	for way, move := range moves {
		t.Run(way, func(t *testing.T) {
			withArena(t, func(one *node, id grid.ID, version func(string) string) {
				one.pass(2)
				next := move(one, version("B"))
				next.pass(5)
				if got := next.signal(id, ""); !strings.HasPrefix(got, "B 2 ") || !strings.HasSuffix(got, "B") {
					next.Errorf("the match answers %q", got)
				}
			})
		})
	}
}
