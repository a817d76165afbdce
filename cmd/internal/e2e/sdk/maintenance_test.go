package sdk_test

import (
	"strings"
	"testing"

	"github.com/thronggrid/throng/cmd/internal/e2e/game"
)

// TestMaintenance closes and opens the game, and then raises its minimum version. The drivers send version 1.5.
func TestMaintenance(t *testing.T) { testMaintenance(t, sdks) }

func testMaintenance(t *testing.T, with []sdk) {
	each(t, with, func(t *testing.T, d *driver) {
		s := game.Serve(t, "throng", t.TempDir())
		logins := []login{{}, {provider: "email", secret: "ann@example.com", second: "long enough",
			apiKey: "defaultkey"}}
		refused := func(reason, text string) {
			t.Helper()
			for _, l := range logins {
				_, c := d.dial(t, l, s.Addr, s.Addr)
				if f := c.fails("FAILED_PRECONDITION", false); f.Reason != reason ||
					!strings.Contains(f.Message, text) {
					t.Errorf("%q: %+v", l.provider, f)
				}
			}
		}
		s.Admin(t, "maintenance", "require", "1.5")
		p := d.logIn(t, logins[1], s.Addr)
		p.do("join", "room", "lobby", "")
		s.Admin(t, "maintenance", "close", "--message", "Back soon.", "--grace", "0s", "--until", "1h")
		p.sees("state ", "reconnecting")
		refused("game.closed", "Back soon. (Expected end:")
		s.Admin(t, "maintenance", "open")
		p.sees("state ", "reconnecting", "connected")
		if p.do("say", "back"); !d.isForGames() {
			p.sees("notification ", "Back soon.")
		} else {
			p.sees("maintenance ", "Back soon.", "over")
		}
		s.Admin(t, "maintenance", "require", "1.10", "--url", "https://example.com/new")
		p.sees("state ", "reconnecting", "connected", "closed")
		refused("game.outdated", "https://example.com/new")
	})
}
