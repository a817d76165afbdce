package main

import (
	"context"
	"database/sql"
	"encoding/json"
	"math/rand/v2"
	"time"

	"github.com/heroiclabs/nakama-common/runtime"
)

// The first player to take goal steps wins. A step on a red light costs penalty steps.
const (
	goal, penalty = 50, 5
	tickRate      = 10             // ticks per second
	idleLimit     = 120 * tickRate // ticks without a step, after which the match ends
)

// Each message has an op code, which identifies its type.
const (
	opStep = 1 // from a client, without data
	opView = 2 // to clients: a view in JSON
)

type view struct {
	Goal   int             `json:"goal"`
	Light  string          `json:"light"`  // "off" until all players have joined
	Steps  map[string]int  `json:"steps"`  // by user id, for each player who has joined
	Caught map[string]bool `json:"caught"` // by user id, for each player who ran this red light
	Winner string          `json:"winner,omitempty"`
	Ended  bool            `json:"ended"`
}

type state struct {
	view
	Invited             map[string]bool
	ChangeAt, SteppedAt int64 // the ticks of the light's next change and of the last step
	Rewarded            bool
}

func (s *state) setLight(tick int64, light string, seconds float64) {
	s.Light, s.ChangeAt, s.Caught = light, tick+int64(seconds*tickRate), map[string]bool{}
}

func (s *state) changeLight(tick int64) {
	switch s.Light {
	case "red":
		s.setLight(tick, "green", 1.5+2*rand.Float64())
	case "green":
		s.setLight(tick, "yellow", 0.6)
	case "yellow":
		s.setLight(tick, "red", 1+rand.Float64())
	}
}

func (s *state) step(tick int64, user string) {
	if s.Light == "off" || s.Caught[user] || s.Winner != "" {
		return
	}
	if s.SteppedAt = tick; s.Light == "red" {
		s.Caught[user], s.Steps[user] = true, max(0, s.Steps[user]-penalty)
	} else if s.Steps[user]++; s.Steps[user] == goal {
		s.Winner = user
	}
}

// The matchmaker calls startRace when it has found players, and sends them the match id.
func startRace(ctx context.Context, _ runtime.Logger, _ *sql.DB, nk runtime.NakamaModule,
	entries []runtime.MatchmakerEntry) (string, error) {
	var invited []string
	for _, entry := range entries {
		invited = append(invited, entry.GetPresence().GetUserId())
	}
	return nk.MatchCreate(ctx, "race", map[string]any{"invited": invited})
}

// race is an authoritative match: clients send their input, and this code decides what happens.
type race struct{}

func newRace(
	context.Context, runtime.Logger, *sql.DB, runtime.NakamaModule,
) (runtime.Match, error) {
	return race{}, nil
}

func (race) MatchInit(_ context.Context, _ runtime.Logger, _ *sql.DB, _ runtime.NakamaModule,
	params map[string]any) (any, int, string) {
	s := &state{Invited: map[string]bool{},
		view: view{Goal: goal, Light: "off", Steps: map[string]int{}, Caught: map[string]bool{}}}
	invited, _ := params["invited"].([]string)
	for _, user := range invited {
		s.Invited[user] = true
	}
	return s, tickRate, "waiting"
}

func (race) MatchJoinAttempt(_ context.Context, _ runtime.Logger, _ *sql.DB, _ runtime.NakamaModule,
	_ runtime.MatchDispatcher, _ int64, s any, p runtime.Presence,
	_ map[string]string) (any, bool, string) {
	return s, s.(*state).Invited[p.GetUserId()], "You are not in this race."
}

func (race) MatchJoin(_ context.Context, _ runtime.Logger, _ *sql.DB, _ runtime.NakamaModule,
	d runtime.MatchDispatcher, tick int64, current any, presences []runtime.Presence) any {
	s := current.(*state)
	for _, p := range presences {
		s.Steps[p.GetUserId()] += 0
	}
	if s.Light == "off" && len(s.Steps) == len(s.Invited) {
		s.setLight(tick, "red", 2)
		_ = d.MatchLabelUpdate("running")
	}
	return s
}

// A player who leaves keeps the steps, and may join again.
func (race) MatchLeave(_ context.Context, _ runtime.Logger, _ *sql.DB, _ runtime.NakamaModule,
	_ runtime.MatchDispatcher, _ int64, s any, _ []runtime.Presence) any {
	return s
}

func (race) MatchLoop(ctx context.Context, log runtime.Logger, _ *sql.DB, nk runtime.NakamaModule,
	d runtime.MatchDispatcher, tick int64, current any, messages []runtime.MatchData) any {
	s := current.(*state)
	if tick >= s.ChangeAt {
		s.changeLight(tick)
	}
	moved := map[string]bool{} // Each player gets one step per tick.
	for _, m := range messages {
		if user := m.GetUserId(); m.GetOpCode() == opStep && !moved[user] {
			moved[user] = true
			s.step(tick, user)
		}
	}

	// A failed reward is retried once a second.
	idle := tick - s.SteppedAt
	if s.Winner != "" && !s.Rewarded && idle%tickRate == 0 {
		winner, err := reward(ctx, nk, ctx.Value(runtime.RUNTIME_CTX_MATCH_ID).(string), s.Winner)
		if err != nil {
			log.Warn("cannot reward the winner yet: %v", err)
		} else {
			s.Winner, s.Rewarded = winner, true
			_ = d.MatchLabelUpdate("finished")
		}
	}

	// Every tick sends the whole view, so a player who reconnects is up to date at once.
	s.Ended = idle >= idleLimit
	data, _ := json.Marshal(s.view)
	if _ = d.BroadcastMessage(opView, data, nil, nil, true); s.Ended {
		return nil // This ends the match.
	}
	return s
}

func (race) MatchSignal(_ context.Context, _ runtime.Logger, _ *sql.DB, _ runtime.NakamaModule,
	_ runtime.MatchDispatcher, _ int64, s any, _ string) (any, string) {
	return s, ""
}

func (race) MatchTerminate(_ context.Context, _ runtime.Logger, _ *sql.DB, _ runtime.NakamaModule,
	_ runtime.MatchDispatcher, _ int64, s any, _ int) any {
	return s
}

// With MatchSave and MatchRestore, a race continues after a restart, or on another node.
func (race) MatchSave(s any) ([]byte, error) { return json.Marshal(s) }

func (race) MatchRestore(_ context.Context, _ runtime.Logger, _ *sql.DB, _ runtime.NakamaModule,
	saved []byte, _ []runtime.Presence) (any, error) {
	s := new(state)
	return s, json.Unmarshal(saved, s)
}

// If the match's node crashes, the match continues from a state that is about this old.
func (race) MatchCheckpointInterval() time.Duration { return time.Second }
