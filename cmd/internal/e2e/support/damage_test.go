package support_test

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/thronggrid/throng/bench/process/program"
	"github.com/thronggrid/throng/cmd/internal/e2e/game"
	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/authoritative"
)

// TestRestoreKeepsLaterDecisions restores the saves of players whose accounts have changed since the backup.
func TestRestoreKeepsLaterDecisions(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	s, backup, list := game.Serve(t, "throng", dir+"/data"), dir+"/backup", dir+"/players"
	id := func(name string) string { return grid.UserID("custom", name).String() }
	save := func(value string, names ...string) {
		for _, name := range names {
			program.Must(t, s.Login(name))
			s.Do(t, fmt.Sprintf(`storage.write {"objects":[{"collection":"saves","key":"a","owner":%q,"value":%q}]}`,
				id(name), `{"is":"`+value+`"}`))
		}
	}
	save("older", "banned", "deleted", "unlisted")
	s.Admin(t, "backup", backup)
	save("newer", "banned", "deleted", "unlisted", "newcomer")
	s.Admin(t, "user", "ban", "banned")
	s.Admin(t, "user", "delete", "deleted", "--yes")
	program.Must(t, os.WriteFile(list, []byte(id("banned")+"\n"+id("newcomer")+"\n"+id("deleted")), 0o600))
	t.Log(s.Admin(t, "damage", "restore", backup, "--players", list, "--collection", "saves"))
	for name, want := range map[string]string{"banned": "older", "deleted": "objects:[]", "unlisted": "newer",
		"newcomer": "newer"} {
		got := fmt.Sprint(s.Do(t, `storage.list {"collection":"saves","owner":"`+id(name)+`"}`))
		if !strings.Contains(got, want) {
			t.Errorf("%s has %s, want %s", name, got, want)
		}
	}
	if s.Login("banned") == nil {
		t.Error("the restore has lifted a ban")
	}
}

const gracefulMatch = `
function go(ctx, logger, nk, dispatcher, tick, state) { return { state: state } }
function init() { return { state: {}, tickRate: 10, label: "my-label" } }
function end(ctx, logger, nk, dispatcher, tick, state) {
  nk.storageWrite([{ collection: "results", key: "a", value: {} }])
  return { state: state }
}
function InitModule(ctx, logger, nk, initializer) {
  initializer.registerMatch("race", { matchInit: init, matchJoinAttempt: go, matchJoin: go, matchLeave: go,
    matchLoop: go, matchSignal: go, matchTerminate: end })
}`

func TestMatchesEndBeforeMaintenance(t *testing.T) {
	t.Parallel()
	modules := t.TempDir()
	program.Must(t, os.WriteFile(filepath.Join(modules, "index.js"), []byte(gracefulMatch), 0o600))
	s := game.Serve(t, "throng", t.TempDir(), "--script-dir", modules)
	_, err := program.DialBackend(t, s.Addr, s.Dir).StartMatch(t.Context(), authoritative.CreateRequest{Module: "race"})
	program.Must(t, err)
	running := func() bool { return strings.Contains(fmt.Sprint(s.Do(t, `match.list {}`)), "my-label") }
	program.Eventually(t, "the match runs", running)
	s.Admin(t, "maintenance", "close", "--grace", "1s", "--message", "Back soon.")
	if said := s.Admin(t, "maintenance", "close", "--until", "2h"); !strings.Contains(said, "Back soon.") {
		t.Errorf("a new end has dropped the message:\n%s", said)
	}
	program.Eventually(t, "the match has saved its result, and ended", func() bool {
		return strings.Contains(s.Admin(t, "damage", "list", "--function", "match:race"), "results") &&
			!running()
	})
}
