package golang

import (
	"cmp"
	"database/sql"
	"encoding/json"
	"errors"
	"maps"
	"math/rand/v2"
	"slices"

	"github.com/heroiclabs/nakama-common/runtime"

	"github.com/thronggrid/throng/grid/authoritative"
	"github.com/thronggrid/throng/grid/authoritative/defined"
	"github.com/thronggrid/throng/grid/script/dice"
)

// definedMatch binds package defined to a Definition. It is an ordinary runtime.Match, and is its
// own state.
type definedMatch[State any] struct {
	matchOptions
	definition *Definition[State]
	handler    *handler
	dispatcher *dispatcher

	match     Match[State]
	rules     *defined.Match
	dice      dice.Source
	players   map[string]*Player
	timerData map[int][]byte // named messages, by defined.Timer.ID
	applicant applicant
	inputs    []runtime.MatchData
	answer    any // to the running message
}

// applicant keeps the options of the latest join attempt for Definition.Join.
type applicant struct {
	User    string
	Options map[string]string
}

// attachable is a definedMatch of any state.
type attachable interface {
	attach(*handler) matchOptions
	surround(*authoritative.Surroundings)
	ended(reason string) error
}

func (x *definedMatch[State]) attach(h *handler) matchOptions {
	x.handler = h
	x.dispatcher = &h.dispatcher
	x.match = Match[State]{ID: h.ctx.id, Context: h.ctx, Log: h.log, DB: h.module.db,
		Nakama: h.module.nk, Rand: rand.New(&x.dice), run: x}
	x.players = map[string]*Player{}
	x.timerData = map[int][]byte{}
	return x.matchOptions
}

// surround gives the match a callback's context and random numbers, until it is called with nil.
func (x *definedMatch[State]) surround(around *authoritative.Surroundings) {
	h := x.handler
	if around == nil {
		x.dice.Use(nil)
		x.match.Context = h.ctx
		x.match.Nakama = h.module.nk
		return
	}
	x.dice.Use(around)
	x.match.Context = callbackContext{around, &h.ctx}
	x.match.Nakama = h.module.nk.InStep(around)
}

// callbackContext is a callback's context, with the values of the match's.
type callbackContext struct {
	*authoritative.Surroundings
	match *matchContext
}

func (c callbackContext) Value(key any) any {
	if v := c.Surroundings.Value(key); v != nil {
		return v
	}
	return c.match.Value(key)
}

// Done and Err follow the match, unless the callback is a step, which can also be interrupted.
func (c callbackContext) Done() <-chan struct{} {
	c.NoteOutsideCall() // the only sign of an SQL statement or an HTTP request
	return cmp.Or(c.Surroundings.Done(), c.match.Done())
}

func (c callbackContext) Err() error { return cmp.Or(c.Surroundings.Err(), c.match.Err()) }

func (x *definedMatch[State]) ended(reason string) error {
	return x.definition.Ended(&x.match, x.rules.Conclude(reason))
}

func (x *definedMatch[State]) host() authoritative.Dispatcher {
	return x.dispatcher.to
}

func (x *definedMatch[State]) open(s defined.State) {
	host := x.handler.module.env.Load().Host
	o := defined.Options{Game: definedGame[State]{x}, Host: x.host(), Room: host.JobRoom,
		Log: host.Log.With("match", x.match.ID)}
	if x.definition.Durable {
		o.Undoable = definedGame[State]{x}
	}
	x.rules = defined.New(o, s)
	for p := range x.rules.Players {
		x.players[p.User] = new(gamePlayer(p))
	}
}

// state returns the result of a callback, which is nil once the match has ended.
func (x *definedMatch[State]) state() any {
	if x.rules.Ended {
		return nil
	}
	return x
}

// MarshalJSON shows the game's own state, for the admin API.
func (x *definedMatch[State]) MarshalJSON() ([]byte, error) { return json.Marshal(x.match.State) }

func presenceOf(p runtime.Presence) defined.Presence {
	known, err := playerOf(p)
	must(err)
	return defined.Presence{User: p.GetUserId(), Name: known.Username, Session: known.Session}
}

func (x *definedMatch[State]) MatchInit(
	_ Context, _ Logger, _ *sql.DB, _ Nakama, params map[string]any,
) (any, int, string) {
	x.match.State = x.definition.State(params)
	x.open(defined.State{})
	return x, x.definition.TickRate, ""
}

func (x *definedMatch[State]) MatchJoinAttempt(
	_ Context, _ Logger, _ *sql.DB, _ Nakama, _ runtime.MatchDispatcher, _ int64, _ any,
	p runtime.Presence, options map[string]string,
) (any, bool, string) {
	x.applicant = applicant{p.GetUserId(), options}
	x.rules.Advance()
	accepted, reason := x.rules.Attempt(presenceOf(p))
	return x.state(), accepted, reason
}

func (x *definedMatch[State]) MatchJoin(
	_ Context, _ Logger, _ *sql.DB, _ Nakama, _ runtime.MatchDispatcher, _ int64, _ any,
	presences []runtime.Presence,
) any {
	all := make([]defined.Presence, len(presences))
	for i, p := range presences {
		all[i] = presenceOf(p)
	}
	x.rules.Advance()
	x.rules.Join(all)
	return x.state()
}

func (x *definedMatch[State]) MatchLeave(
	_ Context, _ Logger, _ *sql.DB, _ Nakama, _ runtime.MatchDispatcher, _ int64, _ any,
	presences []runtime.Presence,
) any {
	x.rules.Advance()
	for _, p := range presences {
		x.rules.Leave(p.GetUserId())
	}
	return x.state()
}

func (x *definedMatch[State]) MatchAway(
	_ Context, _ Logger, _ *sql.DB, _ Nakama, _ runtime.MatchDispatcher, _ int64, _ any,
	presences []runtime.Presence,
) any {
	return x.setAway(presences, true)
}

func (x *definedMatch[State]) MatchBack(
	_ Context, _ Logger, _ *sql.DB, _ Nakama, _ runtime.MatchDispatcher, _ int64, _ any,
	presences []runtime.Presence,
) any {
	return x.setAway(presences, false)
}

func (x *definedMatch[State]) setAway(presences []runtime.Presence, away bool) any {
	x.rules.Advance()
	for _, p := range presences {
		x.rules.SetAway(presenceOf(p), away)
	}
	return x.state()
}

func (x *definedMatch[State]) MatchLoop(
	_ Context, _ Logger, _ *sql.DB, _ Nakama, _ runtime.MatchDispatcher, _ int64, _ any,
	inputs []runtime.MatchData,
) any {
	x.inputs = inputs
	x.rules.Advance()
	x.rules.Tick(definedGame[State]{x})
	x.inputs = nil
	return x.state()
}

func (x *definedMatch[State]) MatchSignal(
	_ Context, _ Logger, _ *sql.DB, _ Nakama, _ runtime.MatchDispatcher, _ int64, _ any,
	data string,
) (_ any, answer string) {
	x.rules.Advance()
	if signal := x.definition.Signal; signal != nil {
		answer = signal(&x.match, data)
	}
	return x.state(), answer
}

func (x *definedMatch[State]) MatchTerminate(
	Context, Logger, *sql.DB, Nakama, runtime.MatchDispatcher, int64, any, int,
) any {
	return x.state()
}

func (x *definedMatch[State]) MatchShare(_ any, out Share) {
	if share := x.definition.Share; share != nil {
		eachPart(share(x.match.State), out.All)
	}
	if x.definition.ShareWith == nil {
		return
	}
	for _, p := range x.match.Players() {
		eachPart(x.definition.ShareWith(x.match.State, p),
			func(name string, v any) { out.To([]string{p.ID}, name, v) })
	}
}

// eachPart gives the parts in a stable order, which keeps the patches small.
func eachPart(parts map[string]any, give func(name string, v any)) {
	for _, name := range slices.Sorted(maps.Keys(parts)) {
		give(name, parts[name])
	}
}

// savedDefinedMatch is stored as JSON. Do not rename its fields, or defined.State's.
type savedDefinedMatch[State any] struct {
	Rules     defined.State
	TimerData map[int][]byte
	Applicant applicant
	State     *State
}

func (x *definedMatch[State]) MatchSave(any) ([]byte, error) {
	return json.Marshal(
		savedDefinedMatch[State]{x.rules.Save(), x.timerData, x.applicant, x.match.State})
}

// load replaces the game's state with a result of MatchSave, and returns the state of the rules.
func (x *definedMatch[State]) load(text []byte) (defined.State, error) {
	var saved savedDefinedMatch[State]
	if err := json.Unmarshal(text, &saved); err != nil {
		return defined.State{}, err
	}
	if saved.TimerData == nil {
		return defined.State{},
			errors.New("the match was saved by a handler that is not a Definition")
	}
	x.timerData = saved.TimerData
	x.applicant = saved.Applicant
	x.match.State = saved.State
	return saved.Rules, nil
}

func (x *definedMatch[State]) MatchRestore(
	_ Context, _ Logger, _ *sql.DB, _ Nakama, text []byte, _ []runtime.Presence,
) (any, error) {
	rules, err := x.load(text)
	if err != nil {
		return nil, err
	}
	x.open(rules)
	if restore := x.definition.Restore; restore != nil {
		restore(&x.match)
	}
	return x, nil // if Restore has ended the match, the next callback says so
}
