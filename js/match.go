package js

import (
	"cmp"
	"context"
	"slices"
	"time"

	"github.com/dop251/goja"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/authoritative"
	"github.com/thronggrid/throng/grid/match"
	"github.com/thronggrid/throng/grid/script"
	"github.com/thronggrid/throng/grid/script/limit"
	"github.com/thronggrid/throng/grid/script/nk"
)

// The values of nk.Key.Mode under which the parts of a match handler are registered.
const (
	matchInit    = "matchInit"
	matchRestore = "matchRestore"
	matchAway    = "matchAway"
	matchBack    = "matchBack"
	matchShare   = "matchShare"
	matchLoop    = "matchLoop"
	matchObject  = "match" // the object with the callbacks, which they receive as "this"
)

// definedMember is the property of the dispatcher in which defineMatch finds nk.DefinedFunctions.
const definedMember = "throngRules"

var (
	// nakamaCallbacks are the callbacks besides matchInit that Nakama requires.
	nakamaCallbacks = []string{"matchJoinAttempt", "matchJoin", "matchLeave", matchLoop,
		"matchTerminate", "matchSignal"}
	matchCallbacks = slices.Concat([]string{matchInit}, nakamaCallbacks,
		[]string{matchRestore, matchAway, matchBack, matchShare})
)

func isMatchCallback(mode string) bool { return slices.Contains(matchCallbacks, mode) }

// matchOptions holds the fields of a match handler other than its callbacks.
type matchOptions struct {
	checkpoint time.Duration
	decimals   int
	shareRate  int
	rules      authoritative.Rules
	// defined is set for the result of defineMatch. Its state is not normalized, its Maps are
	// shared as objects, and the game's own state is the property "state".
	defined bool
}

// matchHandler implements authoritative.Handler. The match state stays in the match's own VM, so a
// tick converts only its messages.
type matchHandler struct {
	*vm
	matchOptions
	name            string
	limits          limit.Limits
	ctx, dispatcher *goja.Object
	this, state     goja.Value
	over            bool         // a callback has ended the match; state is the last one
	unnormalized    bool         // state awaits Normalize, because Share might have followed
	share           *goja.Object // nil without matchShare
	sharing         nk.Sharing
	players         map[grid.SessionID]playerIDs
}

func (r *interpreter) HasMatch(name string) bool {
	_, found := r.awaitMatch(name)
	return found
}

func (r *interpreter) MatchRules(name string) authoritative.Rules {
	recorded, _ := r.awaitMatch(name)
	return recorded.matches[name].rules
}

func (h *matchHandler) Rules() authoritative.Rules { return h.rules }

func (r *interpreter) OpenMatch(
	name string, id grid.ID, d authoritative.Dispatcher,
) (authoritative.Handler, error) {
	recorded, found := r.awaitMatch(name)
	if !found {
		return nil, script.MatchError(name, "InitModule has not registered it")
	}
	v, err := r.open(recorded, true)
	if err != nil {
		return nil, script.MatchError(name, "loading it: %v", err)
	}
	h := &matchHandler{vm: v, name: name, matchOptions: recorded.matches[name],
		limits:     script.MatchLimits(r.Limits, authoritative.RateMax),
		ctx:        v.context(script.Origin{Caller: &grid.Caller{Server: true}, Mode: "match"}),
		dispatcher: v.binding.Dispatcher(), players: make(map[grid.SessionID]playerIDs)}
	h.this, v.logField = h.callback(matchObject), [2]string{"match", match.Name(id)}
	v.set(h.ctx, "matchId", match.Name(id))
	v.set(h.ctx, "matchNode", match.Node)
	v.Module().AttachMatch(name, id, d, nk.MatchBinding{Context: v.binding.Wrap(h.ctx),
		Write: h.writePlain, Save: func(nk.Call) ([]byte, error) { return h.encode() },
		Load: h.decodeState})
	if h.defined {
		_ = h.dispatcher.Set(definedMember, v.binding.Lazy(nk.JavaScriptDefined))
	}
	v.Provide("dispatcher", h.dispatcher)
	v.Provide("ctx", h.ctx)
	if h.callback(matchShare) != nil {
		h.share = h.newShare()
	}
	return h, nil
}

func (h *matchHandler) callback(name string) goja.Value {
	return h.functions[nk.Key{Mode: name, Name: h.name}]
}

// enter runs f in the match's sandbox. The step argument names the callback in errors. It returns
// ErrOver if the match has ended.
func (h *matchHandler) enter(step string, f func()) error {
	ctx := context.Background()
	if around := h.Module().Surroundings(); around != nil {
		ctx = around
		h.dice.Use(around)
		defer h.dice.Use(nil)
	}
	if err := h.run(ctx, h.limits, f); err != nil {
		if e := err.(*script.Error); len(e.Trace) > 1 { // log the trace, which clients must not see
			h.Module().Log.Warn("a script failed",
				"function", step, "match", h.logField[1], "error", e)
		}
		return script.MatchError(h.name, "%s: %v", step, err)
	}
	if h.Module().SendDeferred(); h.over {
		return authoritative.ErrOver
	}
	return nil
}

// invoke calls a callback and keeps the state that it returns. It returns the callback's result,
// or nil if the callback is missing or returned nothing.
func (h *matchHandler) invoke(
	name string, ctx goja.Value, tick int64, more ...goja.Value,
) nk.Table {
	if h.callback(name) == nil {
		return nil
	}
	if h.unnormalized {
		h.normalize()
	}
	args := append(make([]goja.Value, 0, 8), ctx, h.logger, h.nk, h.dispatcher,
		h.Runtime.ToValue(tick), h.state)
	return h.keepState(name, h.call(h.callback(name), h.this, append(args, more...)...))
}

func (h *matchHandler) keepState(step string, returned goja.Value) nk.Table {
	result, state := h.binding.Wrap(returned), goja.Null()
	if result.Kind == nk.KindTable {
		state = returned.(*goja.Object).Get("state")
	}
	if result.Kind != nk.KindNil && result.Table == nil || state == nil || goja.IsUndefined(state) {
		h.throw("it must return an object with a state property, or null to end the match")
	}
	h.over = goja.IsNull(state)
	if h.over {
		return result.Table
	}
	h.state = state
	if step == matchLoop && h.share != nil { // Share usually follows, and normalizes it faster
		h.unnormalized = true
		h.Keep(h.rootValues(), h.ctx, h.state)
	} else {
		h.normalize()
	}
	return result.Table
}

func (h *matchHandler) normalize() {
	if !h.defined {
		h.state = h.Normalize(h.state)
	}
	h.unnormalized = false
	h.Keep(h.rootValues(), h.ctx, h.state)
}

// text reads an optional string from a callback's result.
func (h *matchHandler) text(result nk.Table, name string) string {
	v := result.Field(name)
	if v.Kind != nk.KindString && v.Kind != nk.KindNil {
		h.throw("%s must be a string", name)
	}
	return v.Text()
}

func (h *matchHandler) Init(params []byte) (s authoritative.Settings, err error) {
	err = h.enter(matchInit, func() {
		given := h.convert(nk.JSON(params))
		result := h.keepState(matchInit,
			h.call(h.callback(matchInit), h.this, h.ctx, h.logger, h.nk, given))
		if h.over {
			h.throw("it must return {state, tickRate, label}")
		}
		rate, label := result.Field("tickRate").Number, h.text(result, "label")
		if s, err = script.MatchSettings("it", rate, label); err != nil {
			h.throw("%v", err)
		}
		s.Checkpoint = h.checkpoint
		h.configure(s)
	})
	return s, err
}

func (h *matchHandler) configure(s authoritative.Settings) {
	h.limits = script.MatchLimits(h.limits, s.Rate)
	h.set(h.ctx, "matchLabel", s.Label)
	h.set(h.ctx, "matchTickRate", s.Rate)
}

// serverFields lists the fields of a match's ctx that the server sets.
var serverFields = []string{"node", "version", "env", "executionMode", "matchId", "matchNode",
	"matchLabel", "matchTickRate"}

// Save saves the match state, and the fields that the script has added to ctx.
func (h *matchHandler) Save() (saved []byte, err error) {
	failed := h.run(context.Background(), h.limits, func() {
		if h.Module().HasDefinedMatch() {
			h.binding.Call("save", nk.SaveDefinedMatch)
		}
		saved, err = h.encode()
	})
	if err = cmp.Or(failed, err); err != nil {
		return nil, script.MatchError(h.name, "the state of the match cannot be saved: %v", err)
	}
	return saved, nil
}

// encode must run inside the sandbox.
func (h *matchHandler) encode() ([]byte, error) {
	all, added := h.Runtime.NewObject(), h.Runtime.NewObject()
	for _, name := range h.ctx.Keys() {
		if !slices.Contains(serverFields, name) {
			h.set(added, name, h.ctx.Get(name))
		}
	}
	h.set(all, "state", h.state)
	h.set(all, "ctx", added)
	return h.Codec.Save(all, authoritative.StateBytesMax)
}

// decodeState returns a copy of the state in a result of encode.
func (h *matchHandler) decodeState(_ nk.Call, saved []byte) (nk.Value, error) {
	all, err := h.Codec.Restore(saved)
	if err != nil {
		return nk.Value{}, err
	}
	return h.binding.Wrap(all).Table.Field("state"), nil
}

func (h *matchHandler) Restore(tick int64, s authoritative.Settings, saved []byte) error {
	h.configure(s)
	return h.enter(matchRestore, func() {
		all, err := h.Codec.Restore(saved)
		if err != nil {
			h.throw("the state of the match cannot be loaded: %v", err)
		}
		added := h.keepState(matchRestore, all).Field("ctx").Native.(*goja.Object)
		for _, name := range added.Keys() {
			h.set(h.ctx, name, added.Get(name))
		}
		h.invoke(matchRestore, h.ctx, tick)
	})
}

// StateJSON returns the match state as JSON, for a game's tests and the admin API.
func (h *matchHandler) StateJSON() (text []byte, err error) {
	failed := h.run(context.Background(), h.interpreter.Limits, func() {
		if h.defined {
			own := h.state.(*goja.Object).Get("state")
			text, err = h.binding.InspectKeyed(own, nk.StringBytesMax)
		} else {
			text, err = h.binding.Inspect(h.state, nk.StringBytesMax)
		}
	})
	return text, cmp.Or(failed, err)
}

func (h *matchHandler) JoinAttempt(
	tick int64, who *authoritative.Applicant,
) (accepted bool, reason string, err error) {
	if h.callback("matchJoinAttempt") == nil {
		return true, "", nil
	}
	err = h.enter("matchJoinAttempt", func() {
		ctx := h.context(script.Origin{Caller: script.ApplicantCaller(who), Mode: "match"})
		for _, name := range h.ctx.Keys() {
			if ctx.Get(name) == nil {
				h.set(ctx, name, h.ctx.Get(name))
			}
		}
		result := h.invoke("matchJoinAttempt", ctx, tick, h.presence(h.idsOf(who.Player), 0),
			h.convert(nk.NewDictionary(who.Metadata)))
		if result == nil {
			return
		}
		accept := result.Field("accept")
		if accept.Kind != nk.KindBool {
			h.throw("accept must be true or false")
		}
		if accepted = accept.Truthy; !accepted {
			reason = h.text(result, "rejectMessage")
		}
	})
	return accepted && err == nil, reason, err
}

func (h *matchHandler) Join(tick int64, who []authoritative.Player) error {
	return h.enter("matchJoin", func() { h.invoke("matchJoin", h.ctx, tick, h.joins(who)) })
}

func (h *matchHandler) Leave(tick int64, who []authoritative.Leaver) error {
	return h.enter("matchLeave", func() { h.invoke("matchLeave", h.ctx, tick, h.leaves(who)) })
}

var _ authoritative.AwayHandler = (*matchHandler)(nil)

func (h *matchHandler) HandlesAway() bool { return h.callback(matchAway) != nil }

func (h *matchHandler) Away(tick int64, who []authoritative.Player, away bool) error {
	name := matchBack
	if away {
		name = matchAway
	}
	return h.enter(name, func() { h.invoke(name, h.ctx, tick, h.joins(who)) })
}

func (h *matchHandler) Loop(tick int64, inputs []authoritative.Input) error {
	return h.enter(matchLoop, func() {
		h.invoke(matchLoop, h.ctx, tick, h.messages(inputs))
		for h.Module().IsTickPaused() { // a message's promise has now settled, if it can
			resume := h.this.(*goja.Object).Get(resumeField)
			h.keepState(matchLoop, h.call(resume, h.this, h.ctx, h.logger, h.nk, h.dispatcher,
				h.Runtime.ToValue(tick), h.state))
		}
	})
}

func (h *matchHandler) Signal(tick int64, data string) (answer string, err error) {
	err = h.enter("matchSignal", func() {
		if result := h.invoke("matchSignal", h.ctx, tick, h.Runtime.ToValue(data)); result != nil {
			answer = h.text(result, "data")
		}
	})
	return answer, err
}

var _ authoritative.Ender = (*matchHandler)(nil)

func (h *matchHandler) Ended(_ int64, reason string) error {
	return h.enter("ended", func() {
		ended := h.this.(*goja.Object).Get(endedField)
		h.call(ended, h.this, h.ctx, h.dispatcher, h.state, h.Runtime.ToValue(reason))
	})
}

func (h *matchHandler) Terminate(tick int64) error { return h.EndWithin(tick, 0) }

func (h *matchHandler) EndWithin(tick int64, grace time.Duration) error {
	return h.enter("matchTerminate", func() {
		h.invoke("matchTerminate", h.ctx, tick, h.Runtime.ToValue(int(grace.Seconds())))
	})
}
