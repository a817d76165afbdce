package tests_test

import (
	"strings"
	"testing"

	"github.com/thronggrid/throng/grid/script/harness"
)

const room = `local nk, M = require("nakama"), {checkpoint_seconds = 1}
function M.match_init() return {left = {}}, 30, "new" end
function M.match_join_attempt(_, d, _, s, _, meta) assert(not meta.fail, "bad join") return s, not meta.no, meta.no end
function M.match_join(_, d, _, s, all) d.broadcast_message(1, all[1].username) return s end
function M.match_leave(_, d, _, s, all) s.left[all[1].username] = all[1].reason return s end
function M.match_terminate(_, d, _, s) return s end
function M.match_signal(_, d, _, s, data) d.match_label_update(data) return data ~= "end" and s or nil, "ok" end
function M.match_loop(_, d, tick, s, messages)
	s.tick = tick
	for _, m in ipairs(messages) do
		if m.data == "kick" then d.match_kick({m.sender}) end
		assert(m.data ~= "fail", "bad input")
		s.age = nk.time() - m.receive_time_ms
		d.broadcast_message_deferred(m.op_code, m.data, {m.sender}, m.sender)
		if m.data == "end" then return nil end
	end
	return s
end
nk.register_matchmaker_matched(function(_, all) assert(not all[1].properties.fail, "bad ticket") end)
function M.match_away(_, d, _, s, all) s.away = all[1].username return s end
function M.match_back(_, d, _, s, all) d.match_result(all[1].username) return nil end
return M`

func TestMatchesAndMatchmaker(t *testing.T) {
	const prelude = `local nk, t = require("nakama"), require("throng.test")
		local m, ada, bo, cy = nk.match_create("room"), t.player("ada"), t.player("bo"), t.player("cy")
		t.join(m, ada) t.join(m, bo) `
	for _, x := range [][2]string{ // the test's code, and a part of its error
		{`t.equal(t.match(m), {ended = false, label = "new", players = {ada, bo}, tick = 0})
			t.equal(nk.match_get(m).size, 2)
			t.equal({#t.messages(m, ada), #t.messages(m, ada), #t.messages(m, bo)}, {2, 0, 1})`},
		{`t.advance(86400) local at = nk.time() t.tick(m, 30) t.equal({t.state(m).tick, nk.time() - at}, {29, 1000})
			t.equal(t.match(m).players, {ada, bo})`},
		{`t.send(m, bo, 7, {a = 1}) t.equal(#t.messages(m, bo), 1) t.tick(m) t.equal(#t.messages(m, ada), 2)
			t.equal(t.messages(m, bo), {{op_code = 7, data = '{"a":1}', sender = bo}}) t.equal(t.state(m).age, 33)`},
		{`t.leave(m, ada) t.disconnect(bo) t.equal(t.state(m).left, {ada = 3, bo = 4})
			t.join(m, bo) t.equal(t.match(m).players, {bo})`},
		{`t.send(m, ada, 1, "kick") t.tick(m) t.equal({t.match(m).players, nk.match_get(m).size}, {{bo}, 1})
			t.join(m, ada)`},
		{`for i = 1, 50 do t.equal(t.signal(m, "n" .. i), "ok") t.equal(nk.match_list(1)[1].label, "n" .. i) end
			t.signal(m, "end") t.equal(nk.match_get(m), nil)`},
		{`t.send(m, bo, 1, "end") t.tick(m, 9)
			t.equal({t.match(m).tick, #t.messages(m, bo), #nk.match_list(9)}, {1, 2, 0})
			t.tick(m)`, "the match is over"},
		{`t.away(bo) t.equal(t.state(m).away, "bo") t.back(bo) t.equal(t.match(m).result, "bo")`},
		{`t.join(m, cy, {no = "full"})`, "full"},
		{`t.join(m, cy, {fail = "1"})`, "room.lua:3: bad join"},
		{`t.send(m, ada, 1, "fail") t.tick(m)`, "room.lua:12: bad input"},
		{`t.send(m, cy, 1)`, "not in the match"},
		{`for i = 1, 200 do t.send(m, ada, 1) end`, "queue is full"},
		{`t.tick("x")`, "want the id of an authoritative match"},

		{`t.queue(ada, "+properties.mode:a") t.queue(bo) t.equal(t.matched(ada), nil)
			t.disconnect(bo) t.queue(cy, "*", 2, 2, {mode = "a"})
			t.equal(t.matched(cy).players, {ada, cy}) t.equal(t.matched(cy), nil) t.queue(cy)`},
		{`t.queue(ada, "*", 2, 3) t.queue(bo, "*", 2, 3) t.advance(14) t.equal(t.matched(bo), nil)
			t.advance(1) t.equal(t.matched(bo).players, {ada, bo})`},
		{`nk.friends_block(ada, "ada", {bo}, {}) t.queue(ada) t.queue(bo) t.equal(t.matched(ada), nil)
			t.queue(cy) assert(t.matched(cy))`},
		{`t.queue(ada, "*", 2, 2, {fail = 1}) t.queue(bo) t.matched(bo)`, "room.lua:19: bad ticket"},
		{`t.queue(ada, "*", 2, 2, {fail = 1}) t.queue(bo) assert(not pcall(t.matched, bo)) t.equal(t.matched(bo), nil)
			t.disconnect(ada) t.queue(cy) t.advance(1) t.equal(t.matched(bo).players, {bo, cy})`},
		{`t.queue(ada, "properties.a:1 AND properties.b:2")`, "+a:1 +b:2"},
		{`nk.match_list(1, true, nil, nil, nil, "label.a:1 AND (label.b:2)")`},
		{`t.play("room", cy, {new_code = true, cod = "x"})`, `"cod" is unknown`},
		{`t.play("room", cy, {code = ""})`, "code is empty"},
		{`nk.match_play("room", {cy}, "")`, "code is empty"},
		{`nk.account_mute(cy, 600) nk.account_mute(cy, 60)`, "shorten"},
		{`nk.account_mute(cy, 600) nk.account_mute(cy, 60, "", true) nk.account_mute(cy, 0)`},
		{`nk.account_mute(cy)`, "seconds: this field is required"},

		{`t.respond("http://a.invalid/", 201, "hi")
			t.equal({nk.http_request("http://a.invalid/x", "GET")}, {201, {}, "hi"})
			nk.http_request("http://b.invalid/", "GET")`, "test.respond"},
		{`t.case("outer", function() t.case("inner", print) end)`, "inside another case"},
	} {
		all := run(t, harness.Options{}, map[string]string{"room.lua": room, "a_test.lua": prelude + x[0]})
		if got := all[0].Error; !strings.Contains(got, x[1]) || x[1] == "" && got != "" {
			t.Errorf("%s\ngot the error %q, want %q", x[0], got, x[1])
		}
	}
}
