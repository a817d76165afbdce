package server_test

import (
	"encoding/json"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/thronggrid/throng/bench/process/program"
	"github.com/thronggrid/throng/grid/leaderboard"
	"github.com/thronggrid/throng/netio/client"
)

// TestMetrics checks that every documented metric is exported, and that metrics change with the events they count.
func TestMetrics(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	serves, addr := program.ServeHTTP(t, dir, "--shards", "2")
	before := program.Scrape(t, addr)
	before.Documented(t, true)
	ctx := t.Context()
	key, err := os.ReadFile(filepath.Join(dir, "server.key"))
	if err != nil {
		t.Fatal(err)
	}
	c, err := program.Dial(ctx, serves, client.Options{Credential: client.ServerKey(strings.TrimSpace(string(key)))})
	if err != nil {
		t.Fatal(err)
	}
	defer c.Close()
	if _, err := c.CreateBoard(ctx, leaderboard.CreateRequest{Board: "b", Sort: leaderboard.Descending}); err != nil {
		t.Fatal(err)
	}
	if _, err := c.BoardInfo(ctx, leaderboard.InfoRequest{Board: "none"}); err == nil {
		t.Fatal("there is a board that nobody made")
	}
	r, err := c.Join(ctx, "hall", client.JoinOptions{})
	if err != nil {
		t.Fatal(err)
	}
	if _, err := r.Send(ctx, "hello"); err != nil {
		t.Fatal(err)
	}
	after := program.Scrape(t, addr)
	after.Documented(t, true)
	for _, name := range []string{
		"throng_connections", "throng_connections_accepted_total", "throng_hellos_total",
		`throng_requests_total{class="read"}`, `throng_requests_total{class="write"}`,
		`throng_replies_total{code="OK",request="board.create"}`,
		`throng_replies_total{code="NOT_FOUND",request="board.info"}`,
		`throng_replies_total{code="OK",request="hello"}`, "throng_requests_failed_total", "throng_socket_writes_total",
		"throng_frames_received_total", "throng_received_bytes_total", "throng_frames_sent_total",
		"throng_sent_bytes_total",
		`throng_commands_total{outcome="done"}`, `throng_command_seconds_count{step="queue"}`,
		`throng_command_seconds_count{step="commit"}`, `throng_command_seconds_count{step="apply"}`,
		`throng_command_seconds_count{step="total"}`, "throng_entry_commands_count", "throng_entry_size_bytes_sum",
		"throng_log_sync_seconds_count", "throng_log_entries_total", "throng_log_commits_total",
		"throng_log_written_bytes_total", `throng_state_things{kind="boards"}`, `throng_state_things{kind="channels"}`,
		`throng_state_things{kind="messages"}`, `throng_state_memory_bytes{kind="messages"}`,
		`throng_state_things{kind="sessions"}`, `throng_state_things{kind="streams"}`,
		`throng_ceiling_used_ratio{ceiling="boards"}`, `throng_ceiling_used_ratio{ceiling="request_ids"}`,
		`throng_ceiling_used_ratio{ceiling="backend_sessions"}`,
	} {
		if b, a := before.Values[name], after.Values[name]; a <= b {
			t.Errorf("%s was %v, and is %v after it happened", name, b, a)
		}
	}
	for name, want := range map[string]float64{
		`throng_shard_served{shard="0"}`: 1, `throng_shard_served{shard="1"}`: 1,
		"throng_disk_full": 0, "throng_archive_failing": 0, "throng_incarnation": 1, "throng_panics_total": 0,
	} {
		if got, is := after.Values[name]; !is || got != want {
			t.Errorf("%s is %v (%v), want %v", name, got, is, want)
		}
	}
}

// TestIndexMetrics checks that a module's storage index appears in the metrics under its name.
func TestIndexMetrics(t *testing.T) {
	t.Parallel()
	modules := t.TempDir()
	program.Must(t, os.WriteFile(filepath.Join(modules, "a.lua"), []byte(
		`require("nakama").register_storage_index("levels", "saves", "", {"level"}, {}, 10)`), 0o600))
	_, addr := program.ServeHTTP(t, t.TempDir(), "--script-dir", modules)
	if _, is := program.Scrape(t, addr).Values[`throng_storage_index_entries{index="levels"}`]; !is {
		t.Error("the index has no metrics")
	}
}

// names returns the names of all Prometheus series that a node exports, including the three series of each histogram.
func names(t *testing.T) map[string]bool {
	all := map[string]bool{}
	for name, m := range program.DocumentedMetrics(t) {
		all[name] = true
		if m.Type == "histogram" {
			delete(all, name) // a histogram exports only the suffixed series
			all[name+"_bucket"], all[name+"_sum"], all[name+"_count"] = true, true, true
		}
	}
	return all
}

// TestDashboards checks that the dashboard and alerts use only existing metrics.
func TestDashboards(t *testing.T) {
	known := names(t)
	for _, file := range []string{"throng.json", "alerts.yaml"} {
		text, err := os.ReadFile(filepath.Join(repo, "docs/deploy/grafana", file))
		if err != nil {
			t.Fatal(err)
		}
		found := regexp.MustCompile(`\bthrong_[a-z0-9_]+`).FindAllString(string(text), -1)
		if len(found) < 5 {
			t.Errorf("%s names %d metrics", file, len(found))
		}
		for _, name := range found {
			if !known[name] {
				t.Errorf("%s asks for %s, which does not exist", file, name)
			}
		}
		if filepath.Ext(file) == ".json" && !json.Valid(text) {
			t.Errorf("%s is not JSON", file)
		}
	}
}
