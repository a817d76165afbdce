package languages_test

import (
	"errors"
	"fmt"
	"strings"
	"time"

	"github.com/thronggrid/throng/golang"
)

// testdata has the same game in TypeScript and Lua.

type tableState struct {
	Log      []string
	Restores int
	Step     float64
}

type (
	goMatch = golang.Match[tableState]
	player  = golang.Player
)

func note(m *goMatch, format string, args ...any) {
	m.State.Log = append(m.State.Log, fmt.Sprintf(format, args...))
}

func playerNamed(m *goMatch, name string) *player {
	for _, p := range m.Players() {
		if p.Name == name {
			return p
		}
	}
	return nil
}

// with returns the function of a message whose data has the type T.
func with[T any](handle func(*goMatch, T)) func(*goMatch, *player, golang.Message) error {
	return func(m *goMatch, _ *player, message golang.Message) error {
		var data T
		if err := message.Decode(&data); err != nil {
			return err
		}
		handle(m, data)
		return nil
	}
}

var goTable = golang.Definition[tableState]{
	MaxPlayers: 3,
	TickRate:   10,
	State:      func(map[string]any) *tableState { return new(tableState) },
	Restore:    func(m *goMatch) { m.State.Restores++ },
	Accept: func(_ *goMatch, _ *player, options map[string]string) error {
		switch options["pass"] {
		case "crash":
			panic("no list of guests")
		case "wrong":
			return errors.New("wrong password")
		}
		return nil
	},
	Join: func(m *goMatch, p *player, options map[string]string) error {
		if options["team"] == "none" {
			return errors.New("no such team")
		}
		note(m, "join %s %d", p.Name, len(m.Players()))
		return nil
	},
	Leave: func(m *goMatch, p *player) {
		note(m, "leave %s %d", p.Name, len(m.Players()))
		if p.Name != "host" {
			return
		}
		for _, guest := range m.Players() {
			m.Kick(guest)
		}
	},
	Away: func(m *goMatch, p *player) { note(m, "away %s %v", p.Name, p.Away) },
	Back: func(m *goMatch, p *player) { note(m, "back %s %v", p.Name, p.Away) },
	Messages: map[string]func(*goMatch, *player, golang.Message) error{
		"say":           with(func(m *goMatch, text string) { m.Send("said", text) }),
		"whisper":       with(func(m *goMatch, to string) { m.SendTo("secret", "psst", playerNamed(m, to)) }),
		"whisperToNone": with(func(m *goMatch, _ any) { m.SendTo("secret", "psst") }),
		"after": with(func(m *goMatch, seconds int) {
			m.After(time.Duration(seconds)*time.Second, "ring", map[string]int{"set": seconds})
		}),
		"again":  with(func(m *goMatch, _ any) { m.After(0, "again", nil) }),
		"bomb":   with(func(m *goMatch, _ any) { m.After(0, "bomb", nil) }),
		"cancel": with(func(m *goMatch, _ any) { m.Cancel("ring") }),
		"kick":   with(func(m *goMatch, name string) { m.Kick(playerNamed(m, name)) }),
		"lock":   with(func(m *goMatch, _ any) { m.Lock(true) }),
		"label":  with(func(m *goMatch, _ any) { m.SetLabel(map[string]bool{"open": true}) }),
		"fail":   func(*goMatch, *player, golang.Message) error { return errors.New("not your turn") },
		"end": with(func(m *goMatch, _ any) {
			m.End(map[string]bool{"won": true})
			m.End("twice")
		}),
	},
	Timers: map[string]func(*goMatch, golang.Message){
		"ring": func(m *goMatch, message golang.Message) {
			var data map[string]int
			if err := message.Decode(&data); err != nil {
				panic(err)
			}
			note(m, "ring %d at %d", data["set"], int(m.Elapsed().Seconds()))
		},
		"again": func(m *goMatch, _ golang.Message) {
			note(m, "again")
			m.After(0, "again", nil)
		},
		"bomb": func(*goMatch, golang.Message) { panic("boom") },
	},
	Tick: func(m *goMatch, seconds float64) { m.State.Step = seconds },
	Signal: func(m *goMatch, data string) string {
		switch data {
		case "restores":
			return fmt.Sprint(m.State.Restores)
		case "code":
			return m.Code()
		case "step":
			return fmt.Sprint(m.State.Step)
		}
		log := strings.Join(m.State.Log, ", ")
		m.State.Log = nil
		return log
	},
	Share:     func(*tableState) map[string]any { return map[string]any{"pot": 5} },
	ShareWith: func(_ *tableState, p *player) map[string]any { return map[string]any{"me": p.Name} },
}
