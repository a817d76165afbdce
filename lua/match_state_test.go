package lua_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/thronggrid/throng/grid/authoritative"
)

// TestMatchStateKeepsServerValues saves a match state that holds the dispatcher, the context and the nakama module.
// After a restore, the state must refer to the new handler's versions of them.
func TestMatchStateKeepsServerValues(t *testing.T) {
	open, d := openMatch(t, `local nk = require("nakama")
		local phases = {{enter = function() return "lobby" end}}
		function M.match_join(context, dispatcher, _, _, presences)
			context.mine = 7
			return {d = dispatcher, send = dispatcher.broadcast_message, context = context, again = context, nk = nk,
				encode = nk.json_encode, math = math, floor = math.floor, text = tostring, phase = phases[1],
				players = presences, wrapped = setmetatable({}, {__index = dispatcher})}
		end
		function M.match_signal(context, dispatcher, _, s)
			assert(s.d == dispatcher and s.context == context and s.again == context and s.nk == nk and s.math == math)
			s.wrapped.match_label_update("new")
			s.send(1, s.encode({s.text(s.floor(2.5)), s.phase.enter(), s.context.match_label, context.mine}), s.players)
			return s
		end`)
	h, _ := open()
	settings, _ := h.Init(nil)
	_ = h.Join(0, []authoritative.Player{{Session: 7}})
	for range 2 {
		saved, err := h.Save()
		if h, _ = open(); err == nil {
			err = h.Restore(1, settings, saved)
		}
		if err != nil {
			t.Fatal(err)
		}
	}
	_, err := h.Signal(1, "")
	if err != nil || d.String() != `label new; 1 ["2","lobby","new",7] from 0 to [7] false; ` {
		t.Error(d, err)
	}
}

func TestUnsavableStateNamesTheValue(t *testing.T) {
	for value, want := range map[string]string{
		"function() end":                   `closure from game.lua:7 (at "state.timers[1].run")`,
		"coroutine.create(function() end)": `a thread cannot be saved (at "state.timers[1].run")`,
	} {
		open, _ := openMatch(t, `function M.match_init() return {timers = {{run = `+value+`}}}, 1, "" end`)
		h, _ := open()
		_, _ = h.Init(nil)
		if _, err := h.Save(); !strings.Contains(fmt.Sprint(err), want) {
			t.Errorf("%v, want %s", err, want)
		}
	}
}

func TestMatchSeesRenamedSender(t *testing.T) {
	open, _ := openMatch(t, `function M.match_loop(_, _, _, _, messages) return messages[1].sender end
		function M.match_signal(_, _, _, sender) return sender, sender.username end`)
	h, _ := open()
	_, _ = h.Init(nil)
	for _, name := range []string{"before", "after"} {
		_ = h.Loop(0, []authoritative.Input{{Session: 7, Username: name}})
		if got, err := h.Signal(1, ""); got != name {
			t.Errorf("%q, %v, want %s", got, err, name)
		}
	}
}

// A callback that runs again after a crash must pay the same players in the same order.
func TestDefinedMatchIteratesAlikeAfterARestore(t *testing.T) {
	open, _ := openMatch(t, `M.throng_defined = {state = print}
		function M.match_init()
			local ready = {}
			for _, name in ipairs({"ann", "bob", "cy"}) do ready[name] = true end
			ready.ann = nil
			return ready, 1, ""
		end
		function M.match_signal(_, _, _, ready)
			ready.ann = true
			local order = ""
			for name in pairs(ready) do order = order .. name end
			return ready, order
		end`)
	first, _ := open()
	settings, _ := first.Init(nil)
	saved, err := first.Save()
	if err != nil {
		t.Fatal(err)
	}
	second, _ := open()
	if err := second.Restore(1, settings, saved); err != nil {
		t.Fatal(err)
	}
	want, _ := first.Signal(1, "")
	if got, err := second.Signal(1, ""); got != want || got == "" {
		t.Errorf("the order is %q after a restore, and was %q: %v", got, want, err)
	}
}
