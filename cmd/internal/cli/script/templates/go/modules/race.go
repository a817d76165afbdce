package main

import (
	"cmp"
	"context"
	"database/sql"
	"encoding/json"
	"errors"
	"math/rand/v2"
	"time"

	"github.com/heroiclabs/nakama-common/runtime"

	"github.com/thronggrid/throng/golang"
)

// The first player to take goal steps wins. A step on a red light costs penalty steps.
const (
	goal, penalty = 50, 5
	tickRate      = 10             // ticks per second
	idleLimit     = 120 * tickRate // ticks without a step, after which the match ends
	seats         = 2
)

type runner struct {
	Steps  int  `json:"steps"`
	Caught bool `json:"caught"` // the player ran this red light
}

type state struct {
	Light, Winner string             // the light is "off" until all players have joined
	Runners       map[string]*runner // by user id, for each player who has joined
	ChangeAt      int64              // the time at which the light changes, in milliseconds
	SteppedAt     int64              // the tick of the last step
}

func (s *state) setLight(light string, seconds float64) {
	s.Light, s.ChangeAt = light, time.Now().UnixMilli()+int64(1000*seconds)
	for _, r := range s.Runners {
		r.Caught = false
	}
}

func (s *state) changeLight() {
	switch s.Light {
	case "red":
		s.setLight("green", 1.5+2*rand.Float64())
	case "green":
		s.setLight("yellow", 0.6)
	case "yellow":
		s.setLight("red", 1+rand.Float64())
	}
}

func (s *state) step(tick int64, user string) {
	r := s.Runners[user]
	if s.Light == "off" || r.Caught || s.Winner != "" {
		return
	}
	s.SteppedAt = tick
	if s.Light == "red" {
		r.Caught = true
		r.Steps = max(0, r.Steps-penalty)
		return
	}
	r.Steps++
	if r.Steps == goal {
		s.Winner = user
	}
}

// race is an authoritative match: clients send their input, and this code decides what happens.
type race struct{}

func newRace(
	context.Context, runtime.Logger, *sql.DB, runtime.NakamaModule,
) (runtime.Match, error) {
	return race{}, nil
}

func (race) MatchInit(_ context.Context, _ runtime.Logger, _ *sql.DB, _ runtime.NakamaModule,
	_ map[string]any) (any, int, string) {
	return &state{Light: "off", Runners: map[string]*runner{}}, tickRate, ""
}

// Players can find and create races with play.
func (race) MatchOffered() bool   { return true }
func (race) MatchMaxPlayers() int { return seats }

// receive handles a player's named message.
func (s *state) receive(tick int64, input runtime.MatchData) (name string, _ error) {
	m, err := golang.ReadMessage(input) // m.Decode would fill a struct with its data
	if err != nil {
		return m.Name, err
	}
	if m.Name != "step" {
		return m.Name, errors.New("the match has no message with this name")
	}
	s.step(tick, input.GetUserId())
	return m.Name, nil
}

func (race) MatchJoinAttempt(_ context.Context, _ runtime.Logger, _ *sql.DB, _ runtime.NakamaModule,
	_ runtime.MatchDispatcher, _ int64, s any, _ runtime.Presence,
	_ map[string]string) (any, bool, string) {
	return s, true, ""
}

func (race) MatchJoin(_ context.Context, _ runtime.Logger, _ *sql.DB, _ runtime.NakamaModule,
	d runtime.MatchDispatcher, tick int64, current any, presences []runtime.Presence) any {
	s := current.(*state)
	for _, p := range presences {
		s.Runners[p.GetUserId()] = cmp.Or(s.Runners[p.GetUserId()], new(runner))
	}
	if s.Light == "off" && len(s.Runners) == seats {
		// Nobody takes the seat of a player who leaves.
		_ = d.(golang.LockDispatcher).MatchLock(true)
		s.SteppedAt = tick
		s.setLight("red", 2)
	}
	return s
}

// A race ends if its only player leaves before the start.
func (race) MatchLeave(_ context.Context, _ runtime.Logger, _ *sql.DB, _ runtime.NakamaModule,
	_ runtime.MatchDispatcher, _ int64, s any, _ []runtime.Presence) any {
	if s.(*state).Light == "off" {
		return nil
	}
	return s
}

func (race) MatchLoop(ctx context.Context, log runtime.Logger, _ *sql.DB, nk runtime.NakamaModule,
	d runtime.MatchDispatcher, tick int64, current any, messages []runtime.MatchData) any {
	s := current.(*state)
	if time.Now().UnixMilli() >= s.ChangeAt {
		s.changeLight()
	}
	moved := map[string]bool{} // Each player gets one step per tick.
	for _, m := range messages {
		if moved[m.GetUserId()] {
			continue
		}
		moved[m.GetUserId()] = true
		if name, err := s.receive(tick, m); err != nil {
			_ = golang.RejectMessage(d, m, name, err)
		}
	}

	// A failed reward is retried once a second.
	idle := tick - s.SteppedAt
	if s.Winner != "" && idle%tickRate == 0 {
		winner, err := reward(ctx, nk, ctx.Value(runtime.RUNTIME_CTX_MATCH_ID).(string), s.Winner)
		if err == nil {
			_ = d.(golang.ResultDispatcher).MatchResult(winner)
			return nil // This ends the match.
		}
		log.Warn("cannot reward the winner yet: %v", err)
	}
	if idle >= idleLimit {
		return nil
	}
	return s
}

// MatchShare says who sees what after each tick. The server sends only what has changed.
func (race) MatchShare(current any, share golang.Share) {
	s := current.(*state)
	share.All("race", map[string]any{"goal": goal, "light": s.Light, "winner": s.Winner})
	share.All("runners", s.Runners)
	for user, r := range s.Runners {
		if r.Caught {
			share.To([]string{user}, "greenAt", s.ChangeAt)
		}
	}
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
