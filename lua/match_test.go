package lua_test

import (
	"errors"
	"fmt"
	"strings"
	"testing"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/authoritative"
	"github.com/thronggrid/throng/grid/core/call"
	"github.com/thronggrid/throng/grid/match"
	"github.com/thronggrid/throng/grid/pack"
	"github.com/thronggrid/throng/lua/luatest"
)

// handlerWith returns the source of a match module whose callbacks do nothing. The given Lua code is appended, and may
// override the callbacks.
func handlerWith(some string) string {
	return `local M = {}
	for _, name in ipairs{"join", "leave", "loop", "terminate", "signal"} do
		M["match_" .. name] = function(_, _, _, state) return state end
	end
	function M.match_init() return {}, 5, "" end
	function M.match_join_attempt(_, _, _, state) return state, true end
	` + some + "\nreturn M"
}

// dispatched is an authoritative.Dispatcher that records its calls.
type dispatched struct {
	strings.Builder
	authoritative.Dispatcher // nil, for the methods that the tests do not call
}

func (*dispatched) Surroundings() *authoritative.Surroundings { return nil }

func (d *dispatched) Broadcast(e match.DataEvent, to []grid.SessionID) {
	fmt.Fprintf(d, "%d %s from %d to %v %v; ", e.OpCode, e.Data, e.Session, to, to == nil)
}
func (d *dispatched) Kick(s grid.SessionID) { fmt.Fprintf(d, "kick %d; ", s) }
func (d *dispatched) SetLabel(label string) { fmt.Fprintf(d, "label %s; ", label) }

func openMatch(t testing.TB, some string) (open func() (authoritative.Handler, error), d *dispatched) {
	w, d := luatest.New(t, map[string]string{"game.lua": handlerWith(some)}), new(dispatched)
	return func() (authoritative.Handler, error) {
		return w.Runtime.OpenMatch("game", match.NewID(match.Authoritative, grid.ID{1}), d)
	}, d
}

// TestMatchCallbacks checks that match callbacks receive the same arguments as on Nakama. It also checks that a second
// handler can restore the saved match state.
func TestMatchCallbacks(t *testing.T) {
	open, d := openMatch(t, `M.checkpoint_seconds = 0.5
		local Game = {} Game.__index = Game
		function Game:size() return #self.players end
		function M.match_init(context, params)
			assert(context.execution_mode == "match" and context.match_id:find("%.nakama1$"))
			return setmetatable({players = {}, word = params.word, f = Game.size}, Game), 20, "first"
		end
		function M.match_restore(_, _, tick, state) assert(getmetatable(state) == Game and tick == 4) return state end
		function M.match_join_attempt(context, _, _, state, presence, metadata)
			assert(context.user_id == presence.user_id and context.vars.team == "red")
			assert(context.client_ip == "10.0.0.1")
			return state, metadata.word == state.word, "not " .. presence.username .. " in " .. context.match_label
		end
		function M.match_join(_, _, _, state, presences) state.players = presences return state end
		function M.match_loop(context, dispatcher, tick, state, messages)
			local m = messages[1]
			assert(context.match_tick_rate == 20 and m.receive_time_ms == 5 and m.reliable and messages[2].data == nil)
			dispatcher.broadcast_message_deferred(1, "last")
			dispatcher.broadcast_message(m.op_code, m.data .. tick, {[m.sender.user_id] = state.players[1]}, m.sender)
			dispatcher.broadcast_message(2, nil, {})
			dispatcher.match_kick(state.players)
			dispatcher.match_label_update("second")
			return state
		end
		function M.match_signal(context, _, _, state, data)
			return nil, data .. state:size() .. context.match_label
		end`)
	h, err := open()
	if err != nil {
		t.Fatal(err)
	}
	s, err := h.Init([]byte(`{"word":"please"}`))
	if fmt.Sprint(s, err) != "{20 first 500ms} <nil>" {
		t.Fatal(s, err)
	}
	ann := authoritative.Player{Session: 7, User: grid.ID{1}, Username: "ann"}
	is, why, err := h.JoinAttempt(0, &authoritative.Applicant{Player: ann,
		Peer: grid.Peer{Addr: "10.0.0.1:5", Vars: map[string]string{"team": "red"}}})
	if is || why != "not ann in first" || err != nil {
		t.Error(is, why, err)
	}
	from := match.DataEvent{Session: 7, Sender: ann.User}
	move := from
	move.OpCode, move.Data, move.Reliable = 9, []byte("move"), true
	if err := h.Join(0, []authoritative.Player{ann}); err != nil {
		t.Fatal(err)
	}
	err = h.Loop(3, []authoritative.Input{{DataEvent: move, Came: 5999}, {DataEvent: from}})
	const want = "9 move3 from 7 to [7] false; 2  from 0 to [] false; kick 7; label second; 1 last from 0 to [] true; "
	if d.String() != want || err != nil {
		t.Errorf("%s%v", d, err)
	}
	saved, _ := h.Save()
	if h, _ = open(); h.Restore(4, s, saved) != nil {
		t.Fatal("it does not go on")
	}
	if answer, err := h.Signal(4, "size "); answer != "size 1first" || err != authoritative.ErrOver {
		t.Error(answer, err)
	}
}

// TestMatchMistakes runs invalid match modules, and checks that each error names the module and the cause.
func TestMatchMistakes(t *testing.T) {
	for some, want := range map[string]string{
		`M.match_init = nil`: "match_init not found",
		`M.match_leave = 7`:  "match_leave not found or not a function",
		`M.matchLeave, M.match_leave = M.match_leave, nil`: "name it match_leave",
		`M = 7`: "must return a table",
		`function M.match_init() return {}, 61, "" end`:                          "invalid tick rate",
		`function M.match_init() return {}, 1 end`:                               "a state, a tick rate and a label",
		`M.checkpoint_seconds = 0`:                                               "from 0.1 to 3600",
		`function M.match_init() return {function() end}, 1, "" end`:             "a function cannot be saved",
		`function M.match_loop() error("wrong") end`:                             "match_loop: game.lua:7: wrong",
		`function M.match_loop(_, d) d.match_kick({{}}) end`:                     "a valid session_id",
		`function M.match_loop(_, d) d.broadcast_message(1, ("x"):rep(5e6)) end`: "data is too large",
		`function M.match_join_attempt(_, _, _, state) return state end`:         "true or false",
	} {
		open, _ := openMatch(t, some)
		h, err := open()
		for _, step := range []func(){
			func() { _, err = h.Init(nil) }, func() { _, err = h.Save() }, func() { err = h.Loop(0, nil) },
			func() { _, _, err = h.JoinAttempt(0, new(authoritative.Applicant)) },
		} {
			if err == nil {
				step()
			}
		}
		if text := fmt.Sprint(err); !strings.Contains(text, want) || !strings.Contains(text, "module game") {
			t.Errorf("%s: %v", some, err)
		}
	}
}

// TestMatchKeepsNoInput checks that a message kept in the match state is unchanged when the server reuses its input
// buffer.
func TestMatchKeepsNoInput(t *testing.T) {
	open, _ := openMatch(t, `function M.match_loop(_, _, _, _, messages) return messages[1] end
		function M.match_signal(_, _, _, m) return m, m.sender.username .. m.data end`)
	h, _ := open()
	_, _ = h.Init(nil)
	sent := (&match.DataEvent{Kind: grid.StreamMatch, Session: 7, Sender: grid.ID{1}, Username: "ann",
		Data: []byte(" moves")}).Append(nil)
	e, _ := match.DecodeDataEvent(new(pack.NewCursor(sent)))
	_ = h.Loop(0, []authoritative.Input{{DataEvent: e}})
	clear(sent)
	if said, err := h.Signal(1, ""); said != "ann moves" {
		t.Errorf("%q, %v", said, err)
	}
}

// TestMatchMemory checks that a match hits its memory limit even if each tick adds only a little. It grows both the
// match state and a module variable.
func TestMatchMemory(t *testing.T) {
	for _, where := range []string{"state", "own"} {
		open, _ := openMatch(t, `local own = {}
			function M.match_loop(_, _, tick, state) `+where+`[tick + 1] = ("x"):rep(2e4) return state end`)
		h, _ := open()
		_, err := h.Init(nil)
		for tick := int64(0); err == nil && tick < 20_000; tick++ {
			err = h.Loop(tick, nil)
		}
		if !strings.Contains(fmt.Sprint(err), "too much memory") {
			t.Errorf("400 MB in %s: %v", where, err)
		}
	}
}

// TestMatchFunctions checks that scripts can create, list and signal matches, including creating one at startup.
func TestMatchFunctions(t *testing.T) {
	files := luatest.Function(`
		local id = nk.match_create("game", {label = '{"level":4}'})
		assert(nk.match_signal(id, "ping") == "got ping")
		local m = nk.match_get(id)
		assert(m.authoritative and m.size == 0 and m.tick_rate == 5 and m.handler_name == "game" and m.match_id == id)
		assert(#nk.match_list(10) == 2 and #nk.match_list(10, false) == 0 and #nk.match_list(10, true, "", 1) == 0)
		assert(nk.match_list(10, true, "lobby", 0, 0)[1].label == "lobby")
		assert(#nk.match_list(10, nil, nil, nil, nil, "+label.level:>3") == 1)
		local is, why = pcall(nk.match_create, "other")
		assert(not is and why:find('no module "other"'))
		assert(not pcall(nk.match_signal, "4c2ae592-b2a7-445e-98ec-697694478b1c.nakama1"))`)
	files["game.lua"] = handlerWith(`local nk = require("nakama")
		nk.run_once(function() nk.match_create("game", {label = "lobby"}) end)
		function M.match_init(_, params) return {}, 5, params.label end
		function M.match_signal(_, _, _, state, data) return state, "got " .. data end`)
	luatest.New(t, files).Call("test", "")
}

// BenchmarkTick measures a tick with an empty handler.
func BenchmarkTick(b *testing.B) {
	open, _ := openMatch(b, "")
	h, _ := open()
	_, _ = h.Init(nil)
	b.ReportAllocs()
	for tick := int64(0); b.Loop(); tick++ {
		_ = h.Loop(tick, nil)
	}
}

// BenchmarkOpenMatch measures starting a match. The bytes allocated per op approximate the memory that one match uses.
func BenchmarkOpenMatch(b *testing.B) {
	open, _ := openMatch(b, "")
	b.ReportAllocs()
	for b.Loop() {
		_, _ = open()
	}
}

// TestHookOfJoin checks that the MatchJoin hook also applies to the binary protocol.
func TestHookOfJoin(t *testing.T) {
	files := luatest.Function(`return nk.match_create("game")`)
	files["game.lua"] = handlerWith(`require("nakama").register_rt_before(function(_, e)
			assert(e.match_join.match_id:find("%.nakama1$"))
			e.match_join.metadata.word = "not " .. e.match_join.metadata.word
			return e
		end, "MatchJoin")
		function M.match_join_attempt(_, _, _, state, _, metadata) return state, false, metadata.word end`)
	w := luatest.New(t, files)
	hooks, err := w.Runtime.Hooks()
	if err = errors.Join(err, w.Calls.SetHooks(hooks)); err != nil {
		t.Fatal(err)
	}
	id, _ := match.ParseName(w.Call("test", ""))
	_, err = call.Do(t.Context(), w.Calls, *w.Connect(grid.ID{1}, 1), authoritative.Join,
		&authoritative.JoinRequest{ID: id, Metadata: map[string]string{"word": "now"}})
	if fmt.Sprint(err) != "PERMISSION_DENIED: not now" {
		t.Error(err)
	}
}

func TestOnlyInitIsRequired(t *testing.T) {
	open, _ := openMatch(t, `M = {match_init = M.match_init}`)
	h, err := open()
	if err == nil {
		_, err = h.Init(nil)
	}
	if err != nil {
		t.Fatal(err)
	}
	ann := authoritative.Player{Session: 1}
	accepted, _, attemptErr := h.JoinAttempt(0, &authoritative.Applicant{Player: ann})
	_, signalErr := h.Signal(0, "")
	err = errors.Join(attemptErr, signalErr, h.Join(0, []authoritative.Player{ann}), h.Loop(0, nil),
		h.Leave(1, []authoritative.Leaver{{Player: ann}}), h.Terminate(1))
	if !accepted || err != nil {
		t.Errorf("accepted: %v, with %v", accepted, err)
	}
}
