package configcmd

import (
	"encoding/json"
	"os"
	"slices"
	"strings"
	"testing"

	"github.com/thronggrid/throng/bench/process/program"
	"github.com/thronggrid/throng/cmd/internal/config"
	"github.com/thronggrid/throng/cmd/internal/config/nakama"
)

// execute converts text in the current directory.
func execute(t *testing.T, text string, args ...string) (stdout, stderr string, err error) {
	t.Helper()
	program.Must(t, os.WriteFile("nakama.yml", []byte(text), 0o600))
	var out, notes strings.Builder
	cmd := New()
	cmd.SetArgs(append([]string{"nakama.yml"}, args...))
	cmd.SetOut(&out)
	cmd.SetErr(&notes)
	err = cmd.Execute()
	return out.String(), notes.String(), err
}

const game = `
name: nakama1
logger: {level: DEBUG, format: Stackdriver}
database:
  address: ["postgres:SECRET-db@db:5432/nakama"]
socket:
  server_key: 007
  port: 8350
  max_message_size_bytes: 999999999
  max_mesage_size_bytes: 1
session:
  encryption_key: &key SECRET-session
  refresh_encryption_key: *key
  token_expiry_sec: 2592000
runtime:
  env: ["REGIONS=eu,us", "MODE=test", "EMPTY"]
match: {max_empty_sec: 30}
console: {username: boss, password: SECRET-console}
social:
  apple: {bundle_id: com.example.game}
iap:
  google: {client_email: a@example.com, private_key: "SECRET-google\nline 2", package_name: com.example.game}
"bad\nkey": SECRET-unknown
`

func TestConvert(t *testing.T) {
	t.Chdir(t.TempDir())
	out, notes, err := execute(t, game, "--", "--session.single_session", "--runtime.env", "MODE=live",
		"--session.single_socket", "--session.single_match", "--matchmaker.interval_sec", "2",
		"--matchmaker.max_intervals", "4",
		"--matchmaker.max_tickets", "7", "--match.max_empty_sec", "90", "--socket.response_headers", "X-A=b,c",
		"--socket.pong_wait_ms", "60000", "--socket.outgoing_queue_size", "128", "--name", "eu1",
		"--socket.read_timeout_ms", "90000", "--socket.write_wait_ms", "40000",
		"--shutdown_grace_sec", "60", "--storage.disable_index_only", "--runtime.lua_api_stacktrace",
		"--leaderboard.blacklist_rank_cache", "a", "--leaderboard.blacklist_rank_cache", "b")
	program.Must(t, err, os.WriteFile("throng.yaml", []byte(out), 0o600))
	c, err := config.Load(config.Sources{File: "throng.yaml"})
	program.Must(t, err)
	if wrong := c.Exposure(nil); len(wrong) > 0 {
		t.Errorf("a node would refuse to listen: %v", wrong)
	}
	for key, want := range map[string]string{
		"api_key": "007", "client_addr": ":8350", "grpc_addr": ":8349", "log_level": "debug",
		"session_token_life": "720h", "refresh_token_life": "720h", "realtime_message_bytes_max": "16MiB",
		"frame_bytes_max": "16MiB", "single_session": "true", "database_url": "", "http_key": "",
		"single_socket": "true", "single_match": "true", "single_party": "false", "matchmaker_patience": "6s",
		"matchmaker_tickets_max": "7", "match_empty_timeout": "1m30s", "response_headers": `["X-A=b,c"]`,
		"ping_after": "1m", "matchmaker_one_sided": "true", "unranked_boards": "a,b", "shutdown_timeout": "2m30s",
		"storage_index_whole_objects": "true", "script_error_traces": "true", "script_node_name": "eu1",
		"http_read_timeout": "1m30s", "hello_timeout": "40s", "metadata_bytes_max": "960KiB",
		"record_metadata_bytes_max": "256KiB", "script_memory_max": "256MiB", "script_sql_timeout": "10s",
		"outgoing_bytes_max": "32MiB", "match_data_bytes_max": "12MiB", "script_timeout": "10s",
		"apple_client_ids": "com.example.game", "iap_apple_bundle_ids": "com.example.game",
	} {
		if got := c.Key(key).Text(); got != want {
			t.Errorf("%s is %q, want %q", key, got, want)
		}
	}
	if want := []string{"REGIONS=eu,us", "EMPTY=", "MODE=live"}; !slices.Equal(c.Scripts.Env, want) {
		t.Errorf("script_env is %q, want %q", c.Scripts.Env, want)
	}
	if key, err := os.ReadFile(c.Key("nakama_refresh_key_file").Text()); string(key) != "SECRET-session\n" {
		t.Errorf("the refresh key is %q, %v", key, err)
	}
	var account map[string]string
	text, err := os.ReadFile(c.Key("iap_google_credentials_file").Text())
	program.Must(t, err, json.Unmarshal(text, &account))
	if account["client_email"] != "a@example.com" || account["private_key"] != "SECRET-google\nline 2" {
		t.Errorf("the service account is %v", account)
	}
	for _, want := range []string{
		"shutdown_timeout: raised", "database.address: dropped",
		"socket.max_message_size_bytes: changed to 16MiB", "did you mean socket.max_message_size_bytes?",
		"runtime.http_key: not set", "refresh_token_life: raised", "logger.format: dropped",
	} {
		if !strings.Contains(notes, want) || !strings.Contains(out, want) {
			t.Errorf("no note has %q:\n%s", want, notes)
		}
	}
	if strings.Contains(out+notes, "SECRET") {
		t.Errorf("the output has a secret:\n%s%s", out, notes)
	}
}

func TestShippedGameKeepsWorking(t *testing.T) {
	t.Chdir(t.TempDir())
	out, notes, err := execute(t, `
data_dir: data
socket: {server_key: "my clé!", max_request_size_bytes: 2097152}
runtime: {http_key: "a:b c"}`)
	program.Must(t, err, os.WriteFile("throng.yaml", []byte(out), 0o600))
	c, err := config.Load(config.Sources{File: "throng.yaml"})
	program.Must(t, err)
	for key, want := range map[string]string{
		"api_key": "my clé!", "storage_value_bytes_max": "2MiB", "data_dir": "throng-data",
	} {
		if got := c.Key(key).Text(); got != want {
			t.Errorf("%s is %q, want %q", key, got, want)
		}
	}
	if !strings.Contains(out, `http_key: ["a:b c"]`) || !strings.Contains(notes, "session.encryption_key") {
		t.Errorf("want the HTTP key, and a note on the default session key:\n%s%s", out, notes)
	}
}

func TestPublicSigningKeysAreLeftOut(t *testing.T) {
	t.Chdir(t.TempDir())
	out, notes, err := execute(t, "session: {encryption_key: defaultencryptionkey, refresh_encryption_key: own}")
	program.Must(t, err)
	if strings.Contains(out, "nakama_session_key_file") || !strings.Contains(out, "nakama_refresh_key_file") ||
		!strings.Contains(notes, "session.encryption_key") {
		t.Errorf("want only the game's own key, and a note on the other:\n%s%s", out, notes)
	}
}

func TestSecretsAreNotOverwritten(t *testing.T) {
	t.Chdir(t.TempDir())
	for i, key := range []string{"first", "first", "second"} {
		if _, _, err := execute(t, "session: {encryption_key: "+key+"}"); (err != nil) != (key == "second") {
			t.Errorf("run %d: %v", i, err)
		}
	}
}

func TestEveryKeyIsConvertedOrExplained(t *testing.T) {
	empty, err := convert(settings{}, "keys")
	program.Must(t, err)
	for _, name := range nakama.Names() {
		if k, _ := nakama.Find(name); k.To != "" && empty.to.Key(k.To) == nil {
			t.Fatalf("%s maps to %s, which does not exist", name, k.To)
		}
		c, err := convert(settings{name: {"5000"}}, "keys")
		program.Must(t, err)
		explained := slices.ContainsFunc(slices.Concat(c.dropped, c.review), func(note string) bool {
			return strings.Contains(note, name) && !slices.Contains(empty.review, note)
		})
		if !explained && c.to.ChangedYAML() == empty.to.ChangedYAML() {
			t.Errorf("%s is dropped silently", name)
		}
	}
}

func TestBadFiles(t *testing.T) {
	t.Chdir(t.TempDir())
	for text, want := range map[string]string{
		"socket: [":                      "line 1",
		"just text":                      "want Nakama's YAML",
		"services: {nakama: {image: x}}": "not Nakama's configuration",
		"socket: {port: 1, port: 2}":     "already defined",
		"socket: &a {again: *a}":         "nested",
		"runtime: {env: [{A: SECRET}]}":  "runtime.env must be a list of strings",
	} {
		if _, _, err := execute(t, text); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%q: got %v, want %q", text, err, want)
		}
	}
	if _, err := os.Stat("keys"); err == nil {
		t.Error("a failed conversion created the key directory")
	}
}

func FuzzConvert(f *testing.F) {
	f.Add([]byte(game))
	f.Add([]byte("socket: {port: [], address: []}\nruntime: {env: []}"))
	f.Fuzz(func(t *testing.T, data []byte) {
		from := settings{}
		if from.parse(data) != nil {
			return
		}
		c, err := convert(from, "keys")
		if err != nil {
			return
		}
		warned := strings.Contains(strings.Join(c.review, "\n"), "fix before starting")
		if err := config.Validate("output", []byte(c.to.ChangedYAML())); err != nil && !warned {
			t.Errorf("the output is invalid without a note: %v", err)
		}
	})
}
