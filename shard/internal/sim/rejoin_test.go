package sim

import (
	"log/slog"
	"strings"
	"testing"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/authoritative"
)

// The model must not allow more than the server does, or it would hide bugs.
func TestOnlyAnUnseatedSessionMayJoinAgain(t *testing.T) {
	old := authoritative.Player{Session: 1, User: grid.ID{1}}
	disconnected := []authoritative.Leaver{{Player: old, Disconnected: true}}
	applies := func(user grid.ID) func(*referee) error {
		return func(r *referee) error {
			next := authoritative.Player{Session: 2, User: user}
			_, _, err := r.JoinAttempt(0, &authoritative.Applicant{Player: next})
			return err
		}
	}
	events := map[string]func(*referee) error{
		"join":      func(r *referee) error { return r.Join(0, []authoritative.Player{old}) },
		"away":      func(r *referee) error { return r.Away(0, []authoritative.Player{old}, true) },
		"drop":      func(r *referee) error { return r.Leave(0, disconnected) },
		"kick":      func(r *referee) error { return r.Leave(0, []authoritative.Leaver{{Player: old}}) },
		"tick":      func(r *referee) error { return r.Loop(0, nil) },
		"successor": applies(old.User),
		"stranger":  applies(grid.ID{2}),
	}
	for history, allowed := range map[string]bool{
		"join away drop successor join":           true,
		"join away drop successor tick join":      true,
		"join away drop successor join drop join": false,
		"join away drop join":                     false,
		"join away drop tick successor join":      false,
		"join away drop stranger join":            false,
		"join away kick successor join":           false,
		"join drop successor join":                false,
		"join join":                               false,
	} {
		w := &world{log: slog.New(slog.DiscardHandler), stats: stats{}}
		r := &referee{w: w, bout: new(bout), alive: func(func()) {}}
		_, _ = r.Init(nil)
		for name := range strings.FieldsSeq(history) {
			if err := events[name](r); err != nil {
				t.Fatal(err)
			}
		}
		if err := w.failed(); (err == nil) != allowed {
			t.Errorf("%s: got %v, want allowed = %v", history, err, allowed)
		}
	}
}
