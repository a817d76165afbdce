package gogame

import (
	"errors"
	"time"

	"github.com/thronggrid/throng/golang"
)

type state struct {
	Rope  int
	Sides map[string]int
}

type match = golang.Match[state]

// InitModule registers this with golang.Serve(initializer, "tug", tug).
var tug = golang.Definition[state]{
	MaxPlayers: 2,
	State:      func(map[string]any) *state { return &state{Sides: map[string]int{}} },
	Join: func(m *match, p *golang.Player, _ map[string]string) error {
		if len(m.Players()) == 1 {
			m.State.Sides[p.ID] = -1
			return nil
		}
		m.State.Sides[p.ID] = 1
		m.Lock(true)
		m.After(time.Minute, "timeUp", nil)
		m.Send("start", map[string]int{"seconds": 60})
		return nil
	},
	Leave: func(m *match, p *golang.Player) { m.End(map[string]string{"loser": p.ID}) },
	Messages: map[string]func(*match, *golang.Player, golang.Message) error{
		"pull": func(m *match, p *golang.Player, message golang.Message) error {
			var force int
			err := message.Decode(&force)
			isAllowed := force == 1 || force == 2
			if err != nil || !isAllowed {
				return errors.New("pull with a force of 1 or 2")
			}
			m.State.Rope += force * m.State.Sides[p.ID]
			return nil
		},
	},
	Timers: map[string]func(*match, golang.Message){
		"timeUp": func(m *match, _ golang.Message) {
			m.End(map[string]int{"rope": m.State.Rope})
		},
	},
	Share: func(s *state) map[string]any { return map[string]any{"rope": s.Rope} },
	ShareWith: func(s *state, p *golang.Player) map[string]any {
		return map[string]any{"side": s.Sides[p.ID]}
	},
}
