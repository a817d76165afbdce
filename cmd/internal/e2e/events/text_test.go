package events

import (
	"bytes"
	"encoding/json"
	"io"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"sync/atomic"
	"testing"
	"unicode/utf8"

	"github.com/thronggrid/throng/bench/process/program"
)

const oddModule = `local nk = require("nakama")
nk.register_rpc(function(_, odd)
  local user = nk.authenticate_custom("player-ada", "ada", true)
  local group = nk.group_create(user, "Knights")
  nk.account_update_id(user, {note = odd}, nil, odd)
  nk.storage_write({{collection = "c", key = "k", user_id = user, value = {note = odd}}})
  nk.leaderboard_create("best", false, "desc", "best", "", {note = odd})
  nk.channel_message_send(nk.channel_id_build(user, group.id, 3), {note = odd}, user, "ada", true)
  nk.logger_warn(odd .. "\255")
  nk.event("poison", {note = odd})
  nk.event("later", {})
  return nk.json_encode({group = group.id, export = nk.account_export_id(user)})
end, "play")`

// TestOddText checks that control characters in players' text are escaped in every output, including the file of events
// that the webhook rejected.
func TestOddText(t *testing.T) {
	t.Parallel()
	const odd, escaped = "ü\u009b\u202e", `ü\u009b\u202e`
	var gotLater atomic.Bool
	receiver := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if body, _ := io.ReadAll(r.Body); bytes.Contains(body, []byte("poison")) {
			w.WriteHeader(http.StatusBadRequest)
		} else if bytes.Contains(body, []byte("later")) {
			gotLater.Store(true)
		}
	}))
	defer receiver.Close()
	dir, modules := t.TempDir(), t.TempDir()
	in := func(name string) string { return filepath.Join(dir, name) }
	read := func(name string) string { b, _ := os.ReadFile(in(name)); return string(b) }
	check := func(what, text string, want ...string) {
		for _, w := range want {
			if !strings.Contains(text, w) || !utf8.ValidString(text) || strings.ContainsAny(text, "\u009b\u202e") {
				t.Errorf("%s: want printable text with %s, got %q", what, w, text)
			}
		}
	}
	program.Must(t, os.WriteFile(filepath.Join(modules, "odd.lua"), []byte(oddModule), 0o600),
		os.WriteFile(in("secret"), []byte("whsec_"+strings.Repeat("a", 32)), 0o600))
	var reply struct{ Group, Export, Message string }
	t.Run("running", func(t *testing.T) {
		log := must(os.Create(in("log")))
		defer log.Close()
		both, _ := program.StartTo(t, log, in("data"), "--http-addr", "127.0.0.1:0", "--script-dir", modules,
			"--events-file", in("events"), "--events-url", receiver.URL, "--events-secret-file", in("secret"))
		addr, admin, _ := strings.Cut(both, " http=")
		backend := program.Caller{Addr: addr, APIKey: read("data/server.key")} // its trailing newline must be accepted
		r := backend.Do(t, "POST", "/v2/rpc/play?unwrap", odd)
		if err := json.Unmarshal([]byte(r.Body), &reply); err != nil || reply.Group == "" {
			t.Fatal(r, err)
		}
		run := func(command string) string {
			return string(program.Run(t, append(strings.Fields("admin "+command),
				"--http-addr", admin, "--admin-token-file", in("data/admin.token"))...))
		}
		for _, command := range []string{"user show ada", "user show ada -o json", "board show best -o json"} {
			check(command, run(command), escaped)
		}
		check("export", run("user export ada"), escaped, `"channel":"group:`+reply.Group, `"room":"group:`+reply.Group)
		check("account_export_id", reply.Export, escaped, `"group_id":"`+reply.Group)
		program.Eventually(t, "the rejected event is set aside", func() bool {
			return gotLater.Load() && strings.Contains(read("log"), "set aside") &&
				strings.Contains(read("events"), "later")
		})
	})
	check("log", read("log"), escaped)
	check("events", read("events"), escaped, "group:"+reply.Group)
	check("rejected events", read("data/events/webhook/rejected.jsonl"), escaped, "poison")
}
