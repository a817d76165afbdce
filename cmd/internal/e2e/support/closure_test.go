package support_test

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/thronggrid/throng/bench/process/program"
	"github.com/thronggrid/throng/cmd/internal/e2e/game"
)

// shows runs an admin command, and checks its output. A text that starts with "!" must be absent.
func shows(t *testing.T, s game.Server, command string, texts ...string) {
	t.Helper()
	said := strings.Join(strings.Fields(s.Admin(t, strings.Fields(command)...)), " ")
	for _, text := range texts {
		text, absent := strings.CutPrefix(text, "!")
		if strings.Contains(said, text) == absent {
			t.Errorf("%s: %q is wrong or missing in: %s", command, text, said)
		}
	}
}

func TestMaintenanceKeepsDetails(t *testing.T) {
	t.Parallel()
	s := game.Serve(t, "throng", t.TempDir())
	program.Must(t, s.Login("tester"))
	shows(t, s, "maintenance close --at 72h --grace 40s --message Planned --tester tester", "grace 40s", "tester")
	shows(t, s, "maintenance close --at 71h --message Edited", "grace 40s", "Edited", "tester")
	shows(t, s, "maintenance close --no-testers --grace 0s", "the game is closing", "Edited", "!tester")
	shows(t, s, "status", "closes for maintenance at", "!CLOSED")
	shows(t, s, "maintenance close --now --grace 0s", "the game is closed")
	shows(t, s, "maintenance status", "grace 0s", "!Edited")
	shows(t, s, "maintenance require 1.4 --url https://example.com/new")
	shows(t, s, "maintenance require V1.5", "minimum version 1.5", "https://example.com/new")
	shows(t, s, "status", "is OK", "CLOSED since", "WARNING: the game is closed", "minimum version 1.5")
	shows(t, s, "maintenance require 1.6 --url=", "!example.com")
	shows(t, s, "maintenance close --until 1ms")
	program.Eventually(t, "the status says that the end is overdue", func() bool {
		return strings.Contains(s.Admin(t, "status"), "OVERDUE")
	})
	shows(t, s, "check", "the game is closed")
	shows(t, s, "maintenance open")
	shows(t, s, "status", "game open", "!CLOSED")
}

const lobbyModule = `function keep(ctx, logger, nk, dispatcher, tick, state) { return { state } }
function init() { return { state: {}, tickRate: 10, label: "my-lobby" } }
function InitModule(ctx, logger, nk, initializer) {
  initializer.registerMatch("lobby", { matchInit: init, matchJoinAttempt: keep, matchJoin: keep, matchLeave: keep,
    matchLoop: keep, matchSignal: keep, matchTerminate: keep })
  nk.matchCreate("lobby", {})
}`

func TestRestoredNodeStartsClosed(t *testing.T) {
	t.Parallel()
	modules, backup := t.TempDir(), filepath.Join(t.TempDir(), "backup")
	program.Must(t, os.WriteFile(filepath.Join(modules, "index.js"), []byte(lobbyModule), 0o600))
	old := game.Serve(t, "throng", t.TempDir())
	old.Admin(t, "backup", backup)

	s := game.Serve(t, "throng", game.Restore(t, backup), "--closed", "--script-dir", modules)
	if err := s.Login("tester"); err == nil {
		t.Error("a player got in")
	}
	program.Eventually(t, "the closure is audited", func() bool {
		return strings.Contains(s.Admin(t, "audit"), "maintenance.close")
	})
	shows(t, s, "maintenance open")
	program.Must(t, s.Login("tester"))
	shows(t, s, "maintenance close --grace 1s")
	shows(t, s, "maintenance open")
	shows(t, s, "match list", "my-lobby")
}
