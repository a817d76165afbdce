package lua

import (
	"cmp"
	"context"
	"maps"
	"strings"
	"time"

	glua "github.com/yuin/gopher-lua"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/authoritative"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/match"
	"github.com/thronggrid/throng/grid/script"
	"github.com/thronggrid/throng/grid/script/nk"
	"github.com/thronggrid/throng/grid/share"
	"github.com/thronggrid/throng/lua/internal/value"
	binding "github.com/thronggrid/throng/lua/nk"
	"github.com/thronggrid/throng/lua/sandbox"
)

// callbacks are the functions that Nakama requires of a match's module. Throng needs the first.
var callbacks = [...]string{"match_init", "match_join_attempt", "match_join", "match_leave",
	"match_loop", "match_terminate", "match_signal"}

// definedMember is the field of the dispatcher in which define_match finds nk.DefinedFunctions.
const definedMember = "throng_rules"

// Only the modules that define_match returns have these fields.
const (
	definedField = "throng_defined" // the game's definition
	endedField   = "throng_ended"
	ownLoopField = "throng_loop"
	tasksField   = "throng_tasks"
)

// matchHandler implements authoritative.Handler. Each match loads its module into its own Lua
// state, so module variables are private to the match, as on Nakama.
type matchHandler struct {
	*state
	limits     sandbox.Limits
	id         grid.ID
	name       string
	functions  *glua.LTable
	context    *glua.LTable
	dispatcher *glua.LTable
	code       *value.Code
	kept       glua.LValue // the match state returned by the last callback
	args       []glua.LValue
	share      *glua.LTable // nil without match_share
	sharing    nk.Sharing
	decimals   int
	shareRate  int
	rules      authoritative.Rules
	// senders caches the Lua presence table of each player who has sent a message. Building that
	// table costs more than building the rest of the message.
	senders map[grid.SessionID]*glua.LTable
}

// HasMatch reports whether the named module exists.
func (r *interpreter) HasMatch(name string) bool { return r.modules.programs[name] != nil }

// MatchRules returns the rules that a module had when the modules were loaded.
func (r *interpreter) MatchRules(name string) authoritative.Rules {
	return r.instance.Load().rules[name]
}

func (h *matchHandler) Rules() authoritative.Rules { return h.rules }

var definitionNames = nk.DefinitionNames{EmptySeconds: "empty_seconds", MatchBy: "match_by",
	MaxSpectators: "max_spectators", OnDeploy: "on_deploy"}

// rulesOf reads the rules of a match from its module's table.
func rulesOf(module *glua.LTable) (r authoritative.Rules, err error) {
	const maxPlayers = "match_max_players" // released modules may have their own max_players
	field := func(name string) nk.Value { return binding.Wrap(module.RawGetString(name)) }
	r.Offered = field("match_offered").Truthy
	r.MaxPlayers, err = script.MaxPlayers(maxPlayers, field(maxPlayers))
	if err != nil {
		return r, err
	}
	definition := nk.Definition{Fields: field(definedField), Loop: field("match_loop"),
		OwnLoop: field(ownLoopField), Names: definitionNames}
	return definition.Rules(r)
}

func writeValue(w *share.Writer, v nk.Value) { value.Share(w, binding.Unwrap(v)) }

// OpenMatch loads a match module into a new Lua state, and returns its handler.
func (r *interpreter) OpenMatch(
	module string, id grid.ID, d authoritative.Dispatcher,
) (authoritative.Handler, error) {
	h := &matchHandler{state: r.newEnvironment(true), id: id, name: module,
		limits:  script.MatchLimits(r.Limits, authoritative.RateMax),
		senders: make(map[grid.SessionID]*glua.LTable)}
	h.OwnLane()
	libraries := h.roots()
	all, err := h.Run(context.Background(), h.limits, h.GetGlobal("require"), 1,
		glua.LString(module))
	if err != nil {
		return nil, h.failed("loading it", err)
	}
	var is bool
	if h.functions, is = all[0].(*glua.LTable); !is {
		return nil, h.wrong("it must return a table with the callbacks of a match")
	}
	if err := cmp.Or(h.checkCallbacks(), h.prepareShare()); err != nil {
		return nil, err
	}
	h.rules, err = rulesOf(h.functions)
	if err != nil {
		return nil, h.wrong("%v", err)
	}
	made := h.roots()
	maps.DeleteFunc(made, func(name string, _ glua.LValue) bool { return libraries[name] != nil })
	h.code, h.module.Loaded = value.CodeOf(made), true
	h.context = h.contextFor(&grid.Caller{Server: true})
	h.module.AttachMatch(module, id, d, nk.MatchBinding{Context: binding.Wrap(h.context),
		Write: writeValue, Save: func(nk.Call) ([]byte, error) { return h.encode() },
		Load: h.decode})
	h.dispatcher = h.tableOf(nk.DispatcherFunctions)
	if h.loaded.RawGetString(libraryName) != glua.LNil {
		h.dispatcher.RawSetString(definedMember, h.tableOf(nk.DefinedFunctions))
	}
	h.code.Host, h.code.Context = h.hostTables(libraries), h.context
	if h.has(definedField) { // a repeated callback must iterate in the order of its first run
		h.code.BeforeSaving = sandbox.ForgetDeletedKeys
	}
	h.SetBaseline()
	return h, nil
}

func (h *matchHandler) has(callback string) bool {
	return h.functions.RawGetString(callback) != glua.LNil
}

func (h *matchHandler) checkCallbacks() error {
	var missing []string
	for i, name := range callbacks {
		if i > 0 && !h.has(name) {
			missing = append(missing, name)
		} else if h.functions.RawGetString(name).Type() != glua.LTFunction {
			return h.wrong("%s not found or not a function", name)
		}
	}
	var err error
	h.functions.ForEach(func(field, _ glua.LValue) {
		err = cmp.Or(err, script.CheckSpelling(field.String(), missing))
	})
	if err != nil {
		return h.wrong("%v", err)
	}
	return nil
}

// roots returns all loaded modules and global variables, by name.
func (h *matchHandler) roots() map[string]glua.LValue {
	all := make(map[string]glua.LValue)
	for prefix, t := range map[string]*glua.LTable{"": h.loaded, "_G.": h.G.Global} {
		t.ForEach(func(name, v glua.LValue) { all[prefix+name.String()] = v })
	}
	return all
}

// hostTables returns the server-provided Lua tables, such as libraries, that a saved match state
// may refer to.
func (h *matchHandler) hostTables(libraries map[string]glua.LValue) map[string]*glua.LTable {
	all := map[string]*glua.LTable{"dispatcher": h.dispatcher, "_G": h.G.Global}
	for name, v := range libraries {
		if t, is := v.(*glua.LTable); is {
			all[strings.TrimPrefix(name, "_G.")] = t
		}
	}
	return all
}

// keep stores the match state. It also puts the state in the Lua registry, so that the sandbox
// counts it toward the memory limit.
func (h *matchHandler) keep(state glua.LValue) {
	if state != h.kept {
		h.kept = state
		h.G.Registry.RawSetString("match", state)
	}
}

func (h *matchHandler) contextFor(c *grid.Caller) *glua.LTable {
	h.origin = script.Origin{Caller: &grid.Caller{Server: true}, Mode: "match"}
	t := h.contextWith(nil, script.Origin{Caller: c, Mode: "match"})
	t.RawSetString("match_id", glua.LString(match.Name(h.id)))
	t.RawSetString("match_node", glua.LString(match.Node))
	return t
}

// wrong returns the error for a module that violates the match handler API.
func (h *matchHandler) wrong(format string, args ...any) error {
	return script.MatchError(h.name, format, args...)
}

func (h *matchHandler) failed(in string, err error) error {
	return h.wrong("%s: %v", in, h.interpreter.modules.errorOf(err))
}

// call runs a match callback with the context, dispatcher, tick, state and any extra arguments. It
// keeps the first result as the new match state, and returns the remaining results. It returns nil
// if the module does not have the callback.
func (h *matchHandler) call(
	name string, of *glua.LTable, tick int64, results int, more ...glua.LValue,
) ([]glua.LValue, error) {
	if !h.has(name) {
		return nil, nil
	}
	h.args = append(append(h.args[:0], of, h.dispatcher, glua.LNumber(tick), h.kept), more...)
	ctx := context.Background()
	if around := h.module.Surroundings(); around != nil {
		ctx = around
		h.Dice.Use(around)
		defer h.Dice.Use(nil)
	}
	all, err := h.Run(ctx, h.limits, h.functions.RawGetString(name), 1+results, h.args...)
	clear(h.args)
	if err != nil {
		return nil, h.failed(name, err)
	}
	h.module.SendDeferred()
	switch {
	case h.Spoiled():
		return nil, h.failed(name, sandbox.ErrMemory)
	case all[0] == glua.LNil:
		err = authoritative.ErrOver // Share still needs the last state
	default:
		h.keep(all[0])
	}
	return all[1:], err
}

func (h *matchHandler) Init(params []byte) (s authoritative.Settings, err error) {
	given := glua.LValue(glua.LNil)
	if len(params) > 0 {
		if given, err = value.FromJSON(h.LState, params); err != nil {
			return s, fault.New(fault.InvalidArgument, "the params are not valid JSON: %v", err)
		}
	}
	all, err := h.Run(context.Background(), h.limits, h.functions.RawGetString("match_init"), 3,
		h.context, given)
	if err != nil {
		return s, h.failed("match_init", err)
	}
	rate, _ := all[1].(glua.LNumber)
	label, isText := all[2].(glua.LString)
	if h.keep(all[0]); h.kept == glua.LNil || !isText {
		return s, h.wrong("match_init must return a state, a tick rate and a label, a string")
	}
	if s, err = script.MatchSettings("match_init", float64(rate), string(label)); err == nil {
		every := binding.Wrap(h.functions.RawGetString("checkpoint_seconds"))
		s.Checkpoint, err = script.CheckpointInterval("checkpoint_seconds", every)
	}
	if err != nil {
		return s, h.wrong("%v", err)
	}
	h.settle(s)
	return s, nil
}

// settle stores the match's label and tick rate in its context table. It also derives from the tick
// rate how many instructions a callback may run before it yields the CPU.
func (h *matchHandler) settle(s authoritative.Settings) {
	h.limits = script.MatchLimits(h.limits, s.Rate)
	h.context.RawSetString("match_label", glua.LString(s.Label))
	h.context.RawSetString("match_tick_rate", glua.LNumber(s.Rate))
}

func (h *matchHandler) Save() ([]byte, error) {
	if h.module.HasDefinedMatch() {
		save := h.NewFunction(binding.Bind(nk.Function{Run: nk.SaveDefinedMatch}))
		if _, err := h.Run(context.Background(), h.limits, save, 0); err != nil {
			return nil, h.failed("saving it", err)
		}
	}
	saved, err := h.encode()
	if err != nil {
		return nil, h.wrong("the state of the match cannot be saved: %v", err)
	}
	return saved, nil
}

func (h *matchHandler) encode() ([]byte, error) {
	return h.code.Save(nil, h.kept, authoritative.StateBytesMax)
}

// decode returns a copy of the state in a result of encode. It must run inside the sandbox.
func (h *matchHandler) decode(_ nk.Call, saved []byte) (nk.Value, error) {
	state, err := h.code.Load(h.G.CurrentThread, saved)
	if err != nil {
		return nk.Value{}, err
	}
	return binding.Wrap(state), nil
}

// StateJSON returns the match state as JSON, for a game's tests and the admin API.
func (h *matchHandler) StateJSON() ([]byte, error) {
	state := h.kept
	if match, is := state.(*glua.LTable); is && h.has(definedField) {
		state = match.RawGetString("state")
	}
	return value.AppendJSON(nil, state, h.limits.Bytes, false)
}

func (h *matchHandler) Restore(tick int64, s authoritative.Settings, saved []byte) error {
	var state glua.LValue
	var err error
	// Restoring the match state can create nakama functions on demand, which is charged to the
	// script's instruction budget. Restore inside h.Run, so that such a budget exists.
	_, stopped := h.Run(context.Background(), h.limits, h.NewFunction(func(l *glua.LState) int {
		state, err = h.code.Load(l, saved)
		return 0
	}), 0)
	if err = cmp.Or(stopped, err); err != nil {
		return h.wrong("the state of the match cannot be loaded: %v", err)
	}
	h.keep(state)
	h.settle(s)
	_, err = h.call("match_restore", h.context, tick, 0)
	return err
}

func (h *matchHandler) JoinAttempt(
	tick int64, who *authoritative.Applicant,
) (accepted bool, why string, err error) {
	if !h.has("match_join_attempt") {
		return true, "", nil
	}
	of := h.contextFor(script.ApplicantCaller(who))
	for _, name := range [...]string{"match_label", "match_tick_rate"} {
		of.RawSetString(name, h.context.RawGetString(name))
	}
	metadata := h.stringsOf(who.Metadata)
	all, err := h.call("match_join_attempt", of, tick, 2, h.presence(who.Player, 0), metadata)
	if err != nil {
		return false, "", err
	}
	if all[0].Type() != glua.LTBool {
		return false, "", h.wrong("match_join_attempt must return a state, and true or false")
	}
	return all[0] == glua.LTrue, glua.LVAsString(all[1]), nil
}

func (h *matchHandler) Join(tick int64, who []authoritative.Player) error {
	_, err := h.call("match_join", h.context, tick, 0, h.joins(who))
	return err
}

func (h *matchHandler) Leave(tick int64, who []authoritative.Leaver) error {
	_, err := h.call("match_leave", h.context, tick, 0, h.leaves(who))
	return err
}

var _ authoritative.AwayHandler = (*matchHandler)(nil)

func (h *matchHandler) HandlesAway() bool { return h.has("match_away") }

func (h *matchHandler) Away(tick int64, who []authoritative.Player, away bool) error {
	name := "match_back"
	if away {
		name = "match_away"
	}
	_, err := h.call(name, h.context, tick, 0, h.joins(who))
	return err
}

func (h *matchHandler) Loop(tick int64, inputs []authoritative.Input) error {
	_, err := h.call("match_loop", h.context, tick, 0, h.messages(inputs))
	return err
}

func (h *matchHandler) Signal(tick int64, data string) (answer string, err error) {
	all, err := h.call("match_signal", h.context, tick, 1, glua.LString(data))
	if all != nil {
		answer = glua.LVAsString(all[0])
	}
	return answer, err
}

var _ authoritative.Ender = (*matchHandler)(nil)

func (h *matchHandler) Ended(tick int64, reason string) error {
	_, err := h.call(endedField, h.context, tick, 0, glua.LString(reason))
	return err
}

func (h *matchHandler) Terminate(tick int64) error { return h.EndWithin(tick, 0) }

func (h *matchHandler) EndWithin(tick int64, grace time.Duration) error {
	_, err := h.call("match_terminate", h.context, tick, 0, glua.LNumber(grace/time.Second))
	return err
}
