package support_test

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/thronggrid/throng/bench/process/program"
	"github.com/thronggrid/throng/cmd/internal/e2e/game"
	"github.com/thronggrid/throng/durable/backup/store"
	"github.com/thronggrid/throng/durable/recordtest/postgres"
	"github.com/thronggrid/throng/grid"
)

const touchingModule = `
local nk = require("nakama")
nk.leaderboard_create("top", true, "desc", "best")
local function rpc(name, f) nk.register_rpc(function(_, user) f(user) return "{}" end, name) end
local function id(user, key) return {collection = "saves", key = key, user_id = user} end
local function put(user, key, is)
  local o = id(user, key)
  o.value = {is = is}
  nk.storage_write({o})
end
rpc("good", function(user)
  for _, key in ipairs({"level", "item", "other"}) do put(user, key, "saved") end
  nk.leaderboard_record_write("top", user, "", 10)
end)
rpc("later", function(user) put(user, "level", "later") put(user, "other", "progress") end)
rpc("bad", function(user)
  put(user, "level", "reset") put(user, "junk", "junk") put(nil, "global", "junk")
  nk.storage_delete({id(user, "item")})
end)
rpc("inflate", function(user) nk.leaderboard_record_write("top", user, "", 9999) end)
rpc("remove", function(user) nk.leaderboard_record_delete("top", user) end)
`

// TestRestoreOnlyTouched repairs overwritten, deleted and added objects and scores, and nothing else.
func TestRestoreOnlyTouched(t *testing.T) {
	t.Parallel()
	t.Run("embedded", func(t *testing.T) { restoreOnlyTouched(t) })
	t.Run("database", func(t *testing.T) { restoreOnlyTouched(t, "--database-url", postgres.Start(t).Empty(t)) })
}

func restoreOnlyTouched(t *testing.T, flags ...string) {
	modules, bucket := t.TempDir(), t.TempDir()
	program.Must(t, os.WriteFile(filepath.Join(modules, "game.lua"), []byte(touchingModule), 0o600))
	s := game.Serve(t, "throng", t.TempDir(), append(flags, "--script-dir", modules)...)
	id := func(name string) string { return grid.UserID("custom", name).String() }
	play := func(function string, names ...string) {
		for _, name := range names {
			program.Must(t, s.Login(name))
			s.Do(t, fmt.Sprintf(`function.call {"name":%q,"payload":%q}`, function, id(name)))
		}
	}
	has := func(got string, want ...string) {
		t.Helper()
		for _, text := range want {
			text, absent := strings.CutPrefix(text, "!")
			if strings.Contains(got, text) == absent {
				t.Errorf("%q must be there: %v, in\n%s", text, !absent, got)
			}
		}
	}
	damage := func(args ...string) string {
		said, _ := exec.Command("throng", append([]string{"admin", "damage", "--http-addr", s.HTTP,
			"--admin-token-file", s.Dir + "/admin.token"}, args...)...).CombinedOutput()
		return string(said)
	}
	saves := func(name string) string {
		return fmt.Sprint(s.Do(t, `storage.list {"collection":"saves","owner":"`+id(name)+`"}`))
	}
	play("good", "player-ann", "player-bo", "player-cy")
	program.Must(t, s.Login("player-di"))
	s.Admin(t, "backup", filepath.Join(bucket, store.Name(time.Now().Add(-time.Hour), grid.ID{1})))
	play("bad", "player-ann")
	play("inflate", "player-ann", "player-di", "player-new")
	play("remove", "player-bo")
	play("later", "player-ann", "player-cy")
	tooNew := filepath.Join(bucket, store.Name(time.Now(), grid.ID{1}))
	s.Admin(t, "backup", tooNew)

	has(damage("list", "--version", "1", "--function", "bad", "--function", "inflate"),
		"bad", "saves", "(board) top", "!later", "!gap")
	has(damage("list", "--function", "bad"), "has a gap before")
	has(damage("restore", tooNew, "--function", "bad"), "name an earlier backup")
	has(damage("restore", bucket, "--function", "bad", "--board", "tpo"), "no matching write")
	has(damage("restore", bucket, "--function", "bad", "--dry-run"), "write saves/item", "delete saves/junk",
		"!saves/other", "without an owner", "total: 2 objects written, 1 deleted")
	has(damage("restore", tooNew, "--version", "1", "--function", "inflate", "--board", "top"), "name an earlier")
	has(damage("restore", bucket, "--version", "1", "--function", "bad", "--dry-run"), "other functions of the")
	has(saves("player-ann"), "junk")
	has(damage("restore", bucket, "--function", "bad"), "players changed: 1")
	has(saves("player-ann"), "item", "progress", "!later", "!junk")
	has(saves("player-cy"), "later")
	play("later", "player-ann")
	has(damage("restore", bucket, "--function", "bad"), "players changed: 0")

	has(damage("restore", bucket, "--function", "inflate", "--function", "remove", "--board", "top"),
		"top 9999 -> 10", "top 9999 -> none", "top none -> 10", "players changed: 4")
	has(fmt.Sprint(s.Do(t, `board.page {"board":"top","limit":10}`)), "!9999", id("player-bo"), "!"+id("player-di"))
	has(s.Admin(t, "audit"), "score.restore")
}
