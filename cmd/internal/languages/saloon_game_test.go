package languages_test

import (
	"cmp"
	"context"
	"database/sql"

	"github.com/thronggrid/throng/golang"
)

// testdata/casino has the same game in TypeScript and Lua.

type saloonState struct {
	Pot, Points, Deaths, Luck int64
	First                     string
}

type saloonMatch = golang.Match[saloonState]

type bounty struct {
	ID    string
	Coins int64
}

// payFirst does not use the match's context, which must make no difference.
func payFirst(m *saloonMatch, changes ...amounts) error {
	for _, change := range changes {
		if _, _, err := m.Nakama.WalletUpdate(context.Background(), m.State.First, change, nil, true); err != nil {
			return err
		}
	}
	return nil
}

func orPanic(err error) {
	if err != nil {
		panic(err)
	}
}

var goSaloon = golang.Definition[saloonState]{
	State: func(map[string]any) *saloonState { return new(saloonState) },
	Join: func(m *saloonMatch, p *player, _ map[string]string) error {
		m.State.First = cmp.Or(m.State.First, p.ID)
		if err := payFirst(m, amounts{"coins": -10}); err != nil {
			return err
		}
		m.State.Pot += 10
		return nil
	},
	Tick: func(m *saloonMatch, _ float64) {
		m.State.Luck = (m.State.Luck + m.Rand.Int64N(1e6) + m.Elapsed().Milliseconds()) % 1e6
	},
	Messages: map[string]func(*saloonMatch, *player, golang.Message) error{
		"hit": func(m *saloonMatch, _ *player, _ golang.Message) error {
			if err := payFirst(m, amounts{"points": 1 + m.State.Luck}, amounts{"hits": 1}); err != nil {
				return err
			}
			m.State.Points += 1 + m.State.Luck
			return nil
		},
		"die": func(m *saloonMatch, p *player, _ golang.Message) error {
			m.State.Deaths++
			m.Task("pay", bounty{p.ID, 1})
			return nil
		},
		"tip": func(m *saloonMatch, _ *player, _ golang.Message) error {
			m.Answer("paid")
			if payFirst(m, amounts{"tips": 1}) != nil {
				m.Answer("later")
			}
			return nil
		},
		"wait": func(m *saloonMatch, _ *player, _ golang.Message) error {
			m.After(0, "prize", nil)
			return nil
		},
		"end": func(m *saloonMatch, _ *player, _ golang.Message) error {
			m.End(nil)
			return nil
		},
	},
	Timers: map[string]func(*saloonMatch, golang.Message){
		"prize": func(m *saloonMatch, _ golang.Message) {
			m.Send("drum", 1)
			orPanic(payFirst(m, amounts{"prizes": 1}))
			m.Send("prize", 1)
		},
	},
	Tasks: map[string]func(golang.Context, golang.Logger, *sql.DB, golang.Nakama, golang.Message) error{
		"pay": func(ctx golang.Context, _ golang.Logger, _ *sql.DB, nk golang.Nakama, data golang.Message) error {
			var b bounty
			if err := data.Decode(&b); err != nil {
				return err
			}
			_, _, err := nk.WalletUpdate(ctx, b.ID, amounts{"paid": b.Coins}, nil, true)
			return err
		},
	},
	Signal: func(m *saloonMatch, _ string) string {
		orPanic(payFirst(m, amounts{"signals": 1}))
		return "paid"
	},
	Ended: func(m *saloonMatch, _ string) error {
		return payFirst(m, amounts{"coins": m.State.Pot, "points": -m.State.Points, "died": m.State.Deaths})
	},
}
