package main

import (
	"math/rand/v2"
	"time"

	"github.com/thronggrid/throng/golang"
)

// The first player to take goal steps wins. A step on a red light costs penalty steps.
const (
	goal, penalty = 50, 5
	seats         = 2
	idleLimit     = 2 * time.Minute // without a step, after which the match ends
)

type runner struct {
	Steps  int  `json:"steps"`
	Caught bool `json:"caught"` // the player ran this red light
}

func (r *runner) step(light string) {
	switch {
	case r.Caught:
	case light == "red":
		r.Caught = true
		r.Steps = max(0, r.Steps-penalty)
	default:
		r.Steps++
	}
}

// The state and the timers are saved every second, so a race survives the crash of its node.
type state struct {
	Light, Winner string             // the light is "off" until all players have joined
	Runners       map[string]*runner // by user id
	Moved         map[string]bool    // the players who have taken a step in this tick
	ChangeAt      int64              // the time at which the light changes, in milliseconds
	SteppedAt     time.Duration      // the match's time of the last step
}

type match = golang.Match[state]

// race is an authoritative match: clients send their input, and this code decides what happens.
var race = golang.Definition[state]{
	MaxPlayers: seats,
	TickRate:   10,
	State: func(map[string]any) *state {
		return &state{Light: "off", Runners: map[string]*runner{}, Moved: map[string]bool{}}
	},
	Join:     join,
	Messages: map[string]func(*match, *golang.Player, golang.Message) error{"step": step},
	Timers:   map[string]func(*match, golang.Message){"changeLight": changeLight},
	Tick:     tick,
	Ended:    ended,

	// These say who sees what. The server sends only what has changed.
	Share: func(s *state) map[string]any {
		return map[string]any{"runners": s.Runners,
			"race": map[string]any{"goal": goal, "light": s.Light, "winner": s.Winner}}
	},
	ShareWith: func(s *state, p *golang.Player) map[string]any {
		if !s.Runners[p.ID].Caught {
			return nil
		}
		return map[string]any{"greenAt": s.ChangeAt}
	},
}

func join(m *match, p *golang.Player, _ map[string]string) error {
	m.State.Runners[p.ID] = new(runner)
	if len(m.Players()) == seats {
		m.Lock(true) // Nobody takes the seat of a player who leaves.
		m.State.SteppedAt = m.Elapsed()
		setLight(m, "red", 2)
	}
	return nil
}

func setLight(m *match, light string, seconds float64) {
	delay := time.Duration(seconds * float64(time.Second))
	m.State.Light = light
	m.State.ChangeAt = time.Now().Add(delay).UnixMilli()
	for _, r := range m.State.Runners {
		r.Caught = false
	}
	m.After(delay, "changeLight", nil)
}

func changeLight(m *match, _ golang.Message) {
	switch m.State.Light {
	case "red":
		setLight(m, "green", 1.5+2*rand.Float64())
	case "green":
		setLight(m, "yellow", 0.6)
	case "yellow":
		setLight(m, "red", 1+rand.Float64())
	}
}

// A message with data would call the Message's method Decode.
func step(m *match, p *golang.Player, _ golang.Message) error {
	s := m.State
	if s.Light == "off" || s.Moved[p.ID] {
		return nil
	}
	s.Moved[p.ID] = true
	s.SteppedAt = m.Elapsed()
	r := s.Runners[p.ID]
	r.step(s.Light)
	if r.Steps == goal {
		s.Winner = p.ID
		m.End(p.ID)
	}
	return nil
}

// ended runs after every ending. Its writes apply once, even through a crash or a database outage.
func ended(m *match, _ string) error {
	if m.State.Winner == "" {
		return nil
	}
	return reward(m.Context, m.Nakama, m.State.Winner)
}

func tick(m *match, _ float64) {
	clear(m.State.Moved)
	if m.State.Light != "off" && m.Elapsed()-m.State.SteppedAt > idleLimit {
		m.End(nil)
	}
}
