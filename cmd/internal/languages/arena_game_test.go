package languages_test

import (
	"strings"
	"time"

	"github.com/thronggrid/throng/golang"
)

// testdata/casino has the same games in TypeScript and Lua.

func newLog(map[string]any) *tableState { return new(tableState) }

func takeLog(m *goMatch, _ string) string {
	log := strings.Join(m.State.Log, ", ")
	m.State.Log = nil
	return log
}

var goArena = golang.Definition[tableState]{
	MaxPlayers:    3,
	MatchBy:       []string{"mode"},
	MaxSpectators: 2,
	EmptyTime:     new(100 * time.Second),
	State:         newLog,
	Signal:        takeLog,
	Join: func(m *goMatch, p *player, _ map[string]string) error {
		if p.Party == "" {
			note(m, "join %s", p.Name)
		} else {
			note(m, "join %s with %s", p.Name, p.Party)
		}
		return nil
	},
	Leave: func(m *goMatch, p *player) { note(m, "leave %s", p.Name) },
	Messages: map[string]func(*goMatch, *player, golang.Message) error{
		"shout": with(func(m *goMatch, _ any) { m.Send("shout", 1) }),
		"whisper": func(m *goMatch, p *player, _ golang.Message) error {
			m.SendTo("whisper", 1, p)
			return nil
		},
	},
	Share:     func(*tableState) map[string]any { return map[string]any{"common": 1} },
	ShareWith: func(*tableState, *player) map[string]any { return map[string]any{"secret": 1} },
}

var goDuel = golang.Definition[tableState]{
	MaxPlayers: 2,
	State:      newLog,
	Signal:     takeLog,
	Away:       func(m *goMatch, p *player) { note(m, "away %s", p.Name) },
	Back:       func(m *goMatch, p *player) { note(m, "back %s", p.Name) },
	Leave:      func(m *goMatch, _ *player) { m.End(nil) },
}
