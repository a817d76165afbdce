package golang

import (
	"bytes"
	"cmp"
	"context"
	"database/sql"
	"encoding/json"
	"errors"
	"strings"
	"sync/atomic"
	"time"

	"github.com/heroiclabs/nakama-common/runtime"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/authoritative"
	"github.com/thronggrid/throng/grid/match"
	"github.com/thronggrid/throng/grid/script"
)

type newMatch = func(Context, Logger, *sql.DB, Nakama) (runtime.Match, error)

func (i *initializer) RegisterMatch(name string, fn newMatch) error {
	return i.change(func(r *registered) error {
		r.matches[name] = fn
		return nil
	})
}

func (m *Module) newMatch(name string) newMatch {
	m.mu.RLock()
	defer m.mu.RUnlock()
	return m.registered.matches[name]
}

func (i interpreter) HasMatch(name string) bool { return i.newMatch(name) != nil }

func (i interpreter) OpenMatch(
	name string, id grid.ID, d authoritative.Dispatcher,
) (authoritative.Handler, error) {
	h, err := i.open(name, id, d)
	if err != nil {
		return nil, err
	}
	if _, is := h.match.(Movable); is {
		return h, nil
	}
	return pinnedHandler{h}, nil
}

func (m *Module) open(name string, id grid.ID, d authoritative.Dispatcher) (*handler, error) {
	h := &handler{module: m, name: name, players: make(map[grid.SessionID]*player),
		log: m.env.Load().log.WithField("match", match.Name(id))}
	h.dispatcher = dispatcher{to: d, node: &m.env.Load().Host.Node}
	ctx, cancel := context.WithCancel(m.ctx)
	h.cancel = cancel
	h.ctx = matchContext{m.newContext(ctx, script.Origin{Caller: &grid.Caller{Server: true},
		Mode: "match", Name: name}), match.Name(id), h}
	err := guard(func() (err error) {
		h.match, err = m.newMatch(name)(h.ctx, h.log, m.db, m.nk)
		if err != nil {
			return err
		}
		if defined, is := h.match.(attachable); is {
			h.matchOptions = defined.attach(h)
			return nil
		}
		h.matchOptions, err = optionsOf(h.match)
		return err
	})
	if err != nil {
		cancel()
		return nil, h.failure("creating the match", err)
	}
	return h, nil
}

// matchOptions holds what the server must know of a match before it starts.
type matchOptions struct {
	shares     bool
	decimals   int
	shareRate  int
	rules      authoritative.Rules
	checkpoint time.Duration // a Checkpointed match sets it after MatchInit
}

// optionsOf calls the optional methods of a match.
func optionsOf(m runtime.Match) (o matchOptions, _ error) {
	if err := checkOptional(m); err != nil {
		return o, err
	}
	var errs [3]error
	_, o.shares = m.(SharingMatch)
	o.decimals, errs[0] = shareDecimals(m)
	o.shareRate, errs[1] = shareRate(m)
	o.rules, errs[2] = rulesOf(m)
	return o, cmp.Or(errs[:]...)
}

// handler implements authoritative.Handler.
type handler struct {
	matchOptions
	module *Module
	name   string
	match  runtime.Match
	ctx    matchContext
	cancel context.CancelFunc
	log    runtime.Logger

	dispatcher dispatcher
	rate       atomic.Int64
	state      any
	players    map[grid.SessionID]*player
	terminated bool
}

// pinnedHandler is the handler of a match that is not Movable.
type pinnedHandler struct{ *handler }

func (h pinnedHandler) Warn(tick int64, grace time.Duration) error {
	return h.terminate(tick, int(grace.Round(time.Second).Seconds()))
}

// matchContext adds the match's values to a context.
type matchContext struct {
	context.Context
	id      string
	handler *handler
}

func (c matchContext) Value(key any) any {
	switch key {
	case runtime.RUNTIME_CTX_MATCH_ID:
		return c.id
	case runtime.RUNTIME_CTX_MATCH_NODE:
		return match.Node
	case runtime.RUNTIME_CTX_MATCH_LABEL:
		return c.handler.dispatcher.currentLabel()
	case runtime.RUNTIME_CTX_MATCH_TICK_RATE:
		return int(c.handler.rate.Load())
	}
	return c.Context.Value(key)
}

// failure logs a panic's stack, which clients must not see, and returns the error that ends the
// match.
func (h *handler) failure(step string, err error) error {
	if e, is := err.(*script.Error); is {
		h.module.env.Load().Host.Log.Error("a Go match panicked", "function", step,
			"match", h.ctx.id, "error", e)
	}
	return script.MatchError(h.name, "%s: %v", step, err)
}

// enter runs a callback, which returns the new state. A nil state ends the match.
func (h *handler) enter(step string, f func(m *Module) any) error {
	h.dispatcher.begin()
	defer h.dispatcher.end()
	h.surround()
	defer h.unsurround()
	var state any
	err := guard(func() error {
		state = f(h.module)
		return nil
	})
	if err != nil {
		return h.failure(step, err)
	} else if state == nil {
		return authoritative.ErrOver // Share still needs the last state
	}
	h.state = state
	return nil
}

// surround gives a defined match the surroundings of the callback that begins.
func (h *handler) surround() {
	if defined, is := h.match.(attachable); is {
		defined.surround(h.dispatcher.to.Surroundings())
	}
}

func (h *handler) unsurround() {
	if defined, is := h.match.(attachable); is {
		defined.surround(nil)
	}
}

// Close implements io.Closer. The host calls it when the match has ended or moved.
func (h *handler) Close() error {
	h.dispatcher.stop()
	h.cancel()
	return nil
}

func (h *handler) Init(encoded []byte) (s authoritative.Settings, _ error) {
	params, err := paramsOf(encoded)
	if err != nil {
		return s, h.failure("decoding the parameters", err)
	}
	err = h.enter("MatchInit", func(m *Module) (state any) {
		state, s.Rate, s.Label = h.match.MatchInit(h.ctx, h.log, m.db, m.nk, params)
		if c, is := h.match.(Checkpointed); is {
			h.checkpoint = min(max(c.MatchCheckpointInterval(), time.Second/10), time.Hour)
		}
		return state
	})
	if errors.Is(err, authoritative.ErrOver) {
		return s, script.MatchError(h.name, "MatchInit returned nil state")
	} else if err != nil {
		return s, err
	}
	if s, err = script.MatchSettings("it", float64(s.Rate), s.Label); err != nil {
		return s, h.failure("MatchInit", err)
	}
	s.Checkpoint = h.checkpoint
	h.configure(s)
	return s, nil
}

func (h *handler) configure(s authoritative.Settings) {
	h.rate.Store(int64(s.Rate))
	h.dispatcher.label.Store(&s.Label)
}

// StateJSON shows the state's exported fields, for the admin API.
func (h *handler) StateJSON() (text []byte, err error) {
	err = guard(func() (err error) {
		text, err = json.Marshal(h.state)
		return err
	})
	return text, err
}

// joined records players, and returns their presences.
func (h *handler) joined(who []authoritative.Player) []runtime.Presence {
	all := make([]runtime.Presence, len(who))
	for i, p := range who {
		h.players[p.Session] = newPlayer(p, runtime.PresenceReasonJoin)
		all[i] = h.players[p.Session]
	}
	return all
}

func (h *handler) JoinAttempt(
	tick int64, who *authoritative.Applicant,
) (accepted bool, reason string, err error) {
	err = h.enter("MatchJoinAttempt", func(m *Module) (state any) {
		ctx := m.newContext(h.ctx, script.Origin{Caller: script.ApplicantCaller(who),
			Mode: "match", Name: h.name})
		state, accepted, reason = h.match.MatchJoinAttempt(ctx, h.log, m.db, m.nk, &h.dispatcher,
			tick, h.state, newPlayer(who.Player, runtime.PresenceReasonUnknown), who.Metadata)
		return state
	})
	return accepted && err == nil, reason, err
}

func (h *handler) Join(tick int64, who []authoritative.Player) error {
	return h.enter("MatchJoin", func(m *Module) any {
		return h.match.MatchJoin(h.ctx, h.log, m.db, m.nk, &h.dispatcher, tick, h.state,
			h.joined(who))
	})
}

func (h *handler) Leave(tick int64, who []authoritative.Leaver) error {
	all := make([]runtime.Presence, len(who))
	for i, p := range who {
		all[i] = newPlayer(p.Player, runtime.PresenceReason(script.LeaveReason(p)))
		delete(h.players, p.Session)
	}
	return h.enter("MatchLeave", func(m *Module) any {
		return h.match.MatchLeave(h.ctx, h.log, m.db, m.nk, &h.dispatcher, tick, h.state, all)
	})
}

func (h *handler) Loop(tick int64, inputs []authoritative.Input) error {
	all, messages := make([]runtime.MatchData, len(inputs)), make([]message, len(inputs))
	for i := range inputs {
		in := &inputs[i]
		sender := h.players[in.Session]
		if sender == nil || sender.Username != in.Username { // the player was renamed
			sender = newPlayer(authoritative.Player{Session: in.Session, User: in.Sender,
				Username: strings.Clone(in.Username)}, runtime.PresenceReasonJoin)
			h.players[in.Session] = sender
		}
		messages[i] = message{sender, in.OpCode, bytes.Clone(in.Data), in.Reliable, in.Came / 1000}
		all[i] = &messages[i]
	}
	return h.enter("MatchLoop", func(m *Module) any {
		return h.match.MatchLoop(h.ctx, h.log, m.db, m.nk, &h.dispatcher, tick, h.state, all)
	})
}

func (h *handler) Signal(tick int64, data string) (answer string, err error) {
	err = h.enter("MatchSignal", func(m *Module) (state any) {
		state, answer = h.match.MatchSignal(h.ctx, h.log, m.db, m.nk, &h.dispatcher, tick, h.state,
			data)
		return state
	})
	return answer, err
}

var _ authoritative.Ender = (*handler)(nil)

func (h *handler) Ended(_ int64, reason string) error {
	var failure error
	err := h.enter("Ended", func(*Module) any {
		failure = h.match.(attachable).ended(reason)
		return nil
	})
	if failure != nil {
		return script.MatchError(h.name, "Ended: %v", failure)
	}
	return err
}

func (h *handler) Terminate(tick int64) error { return h.terminate(tick, 0) }

func (h *handler) EndWithin(tick int64, grace time.Duration) error {
	return h.terminate(tick, int(grace.Seconds()))
}

func (h *handler) terminate(tick int64, seconds int) error {
	if h.terminated {
		return nil
	}
	h.terminated = true
	return h.enter("MatchTerminate", func(m *Module) any {
		return h.match.MatchTerminate(h.ctx, h.log, m.db, m.nk, &h.dispatcher, tick, h.state,
			seconds)
	})
}
