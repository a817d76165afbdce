package tests_test

import (
	"testing"

	"github.com/thronggrid/throng/grid/script/harness"
)

func TestAMissingRecipientIsNotEveryone(t *testing.T) {
	const module = `local function keep(_, _, _, state) return state, true end
	return {
		match_init = function() return {teams = {}}, 1, "" end,
		match_join_attempt = keep, match_join = keep, match_leave = keep, match_signal = keep, match_terminate = keep,
		match_loop = function(_, dispatcher, _, state)
			dispatcher.send_message("missing list", 1, state.teams.red)
			dispatcher.send_message("missing element", 1, {state.teams.red})
			dispatcher.broadcast_message(1, "missing element", {state.teams.red})
			dispatcher.send_message("absent", 1)
			dispatcher.broadcast_message(1, "as on Nakama", nil, nil, true)
			return state
		end,
	}`
	const source = `local nk, test = require("nakama"), require("throng.test")
	local match, ada, got = nk.match_create("game"), test.player("ada"), {}
	test.join(match, ada)
	test.tick(match)
	for i, message in ipairs(test.messages(match, ada)) do got[i] = message.name or message.data end
	test.equal(got, {"absent", "as on Nakama"})`
	results := run(t, harness.Options{}, map[string]string{"game.lua": module, "a_test.lua": source})
	if len(results) != 1 || results[0].Error != "" {
		t.Errorf("%#v", results)
	}
}
