package tests_test

import "testing"

func TestAMissingRecipientIsNotEveryone(t *testing.T) {
	const module = `export function InitModule(c, l, nk, init) {
		const keep = (c, l, nk, d, t, state) => ({state, accept: true})
		init.registerMatch("game", {matchInit: () => ({state: {teams: {}}, tickRate: 1, label: ""}),
			matchJoinAttempt: keep, matchJoin: keep, matchLeave: keep, matchSignal: keep, matchTerminate: keep,
			matchLoop(c, l, nk, d, t, state) {
				d.sendMessage("missing list", 1, state.teams.red)
				d.sendMessage("empty list", 1, [])
				try { d.sendMessage("missing element", 1, [state.teams.red]) } catch {}
				d.broadcastMessage(1, "empty list", [])
				d.sendMessage("absent", 1)
				d.sendMessage("null", 1, null)
				d.broadcastMessage(1, "as on Nakama", undefined, null, true)
				return {state}
			}})
	}`
	got := run(t, module, `const m = t.nk.matchCreate("game"), a = t.player("a"); t.join(m, a); t.tick(m)
		t.equal(t.messages(m, a).map((x) => x.name ?? x.data), ["absent", "as on Nakama"])`)
	if got != "" {
		t.Error(got)
	}
}
