package languages_test

import (
	"cmp"
	"database/sql"
	"errors"
	"time"

	"github.com/thronggrid/throng/golang"
)

// testdata/casino has the same game in TypeScript and Lua.

type casinoState struct {
	Pot, Points, Hits int64
	First             string
}

type casinoMatch = golang.Match[casinoState]

func pay(m *casinoMatch, user string, changes ...map[string]int64) error {
	for _, change := range changes {
		if _, _, err := m.Nakama.WalletUpdate(m.Context, user, change, nil, true); err != nil {
			return err
		}
	}
	return nil
}

var goCasino = golang.Definition[casinoState]{
	Durable: true,
	State:   func(map[string]any) *casinoState { return new(casinoState) },
	Join: func(m *casinoMatch, p *player, _ map[string]string) error {
		if err := pay(m, p.ID, amounts{"coins": -10}); err != nil {
			return err
		}
		m.State.Pot += 10
		m.State.First = cmp.Or(m.State.First, p.ID)
		return nil
	},
	Messages: map[string]func(*casinoMatch, *player, golang.Message) error{
		"hit": func(m *casinoMatch, p *player, _ golang.Message) error {
			card := 1 + m.Rand.Int64N(1e6) + m.Elapsed().Milliseconds()
			if err := pay(m, p.ID, amounts{"points": card}, amounts{"hits": 1}); err != nil {
				return err
			}
			m.State.Points += card
			m.State.Hits++
			m.Answer(card)
			return nil
		},
		"buy": func(m *casinoMatch, p *player, message golang.Message) error {
			var price int64
			if err := message.Decode(&price); err != nil {
				return err
			}
			m.State.Pot += 1000
			m.After(0, "bomb", nil)
			m.Send("bought", 1)
			m.Task("pay", p.ID)
			m.Kick(p)
			m.End("sold out")
			return pay(m, p.ID, amounts{"coins": -price})
		},
		"donate": func(m *casinoMatch, p *player, _ golang.Message) error {
			if err := pay(m, p.ID, amounts{"coins": -5}); err != nil {
				return err
			}
			m.State.Pot += 5
			return errors.New("thank you")
		},
		"echo": func(m *casinoMatch, _ *player, message golang.Message) error {
			var data any
			err := message.Decode(&data)
			m.Answer(data)
			return err
		},
		"wait": func(m *casinoMatch, _ *player, message golang.Message) error {
			var seconds int
			err := message.Decode(&seconds)
			m.After(time.Duration(seconds)*time.Second, "ring", nil)
			return err
		},
		"bomb": func(m *casinoMatch, _ *player, _ golang.Message) error {
			m.After(0, "bomb", nil)
			return nil
		},
		"end": func(m *casinoMatch, _ *player, _ golang.Message) error {
			m.End(nil)
			m.Answer("bye")
			return nil
		},
	},
	Timers: map[string]func(*casinoMatch, golang.Message){
		"ring": func(m *casinoMatch, _ golang.Message) { m.Send("ring", int(m.Elapsed().Seconds())) },
		"bomb": func(*casinoMatch, golang.Message) { panic("boom") },
	},
	Tasks: map[string]func(golang.Context, golang.Logger, *sql.DB, golang.Nakama, golang.Message) error{
		"pay": func(ctx golang.Context, _ golang.Logger, _ *sql.DB, nk golang.Nakama, data golang.Message) error {
			var user string
			if err := data.Decode(&user); err != nil {
				return err
			}
			_, _, err := nk.WalletUpdate(ctx, user, amounts{"paid": 1}, nil, true)
			return err
		},
	},
	Ended: func(m *casinoMatch, reason string) error {
		return pay(m, m.State.First, amounts{reason: 1}, amounts{"permits": -1},
			amounts{"prize": m.State.Pot, "scored": m.State.Points})
	},
	Share: func(s *casinoState) map[string]any { return map[string]any{"hits": s.Hits, "points": s.Points} },
}
