package importer

import (
	"context"
	"io"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/spf13/cobra"

	"github.com/thronggrid/throng/bench/process/program"
	"github.com/thronggrid/throng/cmd/internal/importer"
	"github.com/thronggrid/throng/cmd/internal/importer/importtest"
	"github.com/thronggrid/throng/cmd/internal/secret"
	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/call"
	"github.com/thronggrid/throng/grid/storage"
)

func TestResolvedConflictsHaveNoRemedy(t *testing.T) {
	for _, verified := range []bool{false, true} {
		var out strings.Builder
		report := &importer.Report{Verified: verified, Conflicts: []importer.Finding{{Remedy: "--overwrite"}}}
		program.Must(t, printReport(&out, report, false))
		if strings.Contains(out.String(), "Overwritten") != verified ||
			strings.Contains(out.String(), "Remedy") == verified {
			t.Errorf("verified is %v:\n%s", verified, &out)
		}
	}
}

// The commands run in order, against one node's admin port. None of them prints the password.
func TestNakamaCommand(t *testing.T) {
	s, n, closed := importtest.NewSource(t), importtest.StartNode(t), program.FreeAddr(t)
	s.Exec(`insert into storage (collection, key, value)
		values ('c', 'large', jsonb_build_object('a', repeat('x', 2000000))), ('', e'\033[2J', '{}')`)
	console := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		_, _ = io.WriteString(w, "<html>")
	}))
	defer console.Close()
	from := "nakama --from " + s.URL
	for _, test := range []struct {
		args, want string
		ok         bool
	}{
		{"nakama", "--from is required", false},
		{"nakama ann:hunter2@" + closed, "with --from", false},
		{"nakama --from ann:hunter2@" + closed, "connect to Nakama's database", false},
		{"nakama --from ann:1/hunter2@" + closed, "percent-encode", false},
		{from + " --http-addr " + closed, "is it running?", false},
		{from + " --http-addr " + console.Listener.Addr().String(), "not Nakama's console", false},
		{from + " --dry-run --http-addr " + closed, "1 do not fit", false},
		{from + " -o json", `"problem":"the collection or key is empty"`, false},
		{from + " --skip-misfits", "Left out 1 row that did not fit.\nVerified", true},
		{from + " --skip-misfits -o json", `"written":0,"deleted":0,"verified":true`, true},
		{"finish --yes", "finished", true},
		{from, "throng import finish", false},
	} {
		out, err := runAgainst(t.Context(), n, Command(), test.args)
		has := func(text string) bool { return strings.Contains(out, text) }
		if (err == nil) != test.ok || !has(test.want) || has("hunter2") || has("\x1b") {
			t.Errorf("%s: want %q, got %v and\n%s", test.args, test.want, err, out)
		}
	}
}

// runAgainst runs a command against a node, and returns its output.
func runAgainst(ctx context.Context, n *importtest.Node, cmd *cobra.Command, args string) (string, error) {
	var out strings.Builder
	cmd.SetOut(&out)
	cmd.SetErr(&out)
	cmd.SilenceUsage = true
	words := strings.Fields(args)
	cmd.SetArgs(append([]string{words[0], "--http-addr", n.HTTPAddr(),
		"--admin-token-file", filepath.Join(n.Dir, secret.Admin.Base)}, words[1:]...))
	err := cmd.ExecuteContext(ctx)
	return out.String(), err
}

func TestExportCommand(t *testing.T) {
	to, n, closed := importtest.NewEmpty(t), importtest.StartNode(t), program.FreeAddr(t)
	args := "nakama --to " + to.URL
	for _, test := range []struct {
		args, want string
		ok         bool
	}{
		{"nakama", "--to is required", false},
		{"nakama --to ann:hunter2@" + closed, "connect to the database", false},
		{args + " --every 0s", "at least 1s", false},
		{args + " --http-addr " + closed, "is it running?", false},
		{args + " --dry-run", "1 would be written", true},
		{args, "wrote 1 rows and deleted 0", true},
		{args + " -o json", `"written":0,"deleted":0,"verified":true`, true},
	} {
		out, err := runAgainst(t.Context(), n, ExportCommand(), test.args)
		if (err == nil) != test.ok || !strings.Contains(out, test.want) || strings.Contains(out, "hunter2") {
			t.Errorf("%s: want %q, got %v and\n%s", test.args, test.want, err, out)
		}
	}

	// Repeated runs go on until something else writes to the copy.
	ended := make(chan error)
	go func() {
		_, err := runAgainst(t.Context(), n, ExportCommand(), args+" --every 1s --overwrite")
		ended <- err
	}()
	times := map[time.Time]bool{}
	program.Eventually(t, "two more runs", func() bool {
		var at time.Time
		program.Must(t, to.Conn.QueryRow(t.Context(), "select snapshot_time from throng_export").Scan(&at))
		times[at] = true
		return len(times) >= 3
	})
	to.Exec(`insert into user_tombstone (user_id) values (gen_random_uuid())`)
	if err := <-ended; err == nil || !strings.Contains(err.Error(), "has changed since the last export") {
		t.Errorf("the runs ended with %v", err)
	}
}

func TestResetsCommand(t *testing.T) {
	modules := t.TempDir()
	program.Must(t, os.WriteFile(filepath.Join(modules, "main.lua"), []byte(`local nk = require("nakama")
		local function note(what) return function(_, board, a, b)
			nk.storage_write({{collection = "calls", key = what .. " " .. board.id .. " " .. (b or a), value = {}}})
		end end
		nk.register_leaderboard_reset(note("reset"))
		nk.register_tournament_end(note("end"))`), 0o600))
	s, n := importtest.NewSource(t), importtest.StartNode(t, "--script-dir", modules)
	s.Exec(`insert into leaderboard (id, reset_schedule, duration, create_time, start_time, end_time) values
		('yearly', '0 0 1 1 * 2019-2020', 0, '2019-01-01Z', '2019-01-01Z', 'epoch'),
		('plain', null, 0, '2019-01-01Z', '2019-01-01Z', 'epoch'),
		('cup', '0 0 * * *', 600, '2019-01-01Z', '2019-01-01Z', '2020-06-01Z')`)
	importtest.Import(t, s, n)
	const args = "resets --from 2019-12-31T23:00:00Z --until 2020-01-01T01:00:00Z"
	for _, flag := range []string{" --dry-run", " --yes"} {
		out, err := runAgainst(t.Context(), n, Command(), args+flag)
		want := "2020-01-01T00:00:00Z tournament_reset cup 2020-01-01T00:00:00Z leaderboard_reset yearly " +
			"2020-01-01T00:10:00Z tournament_end cup"
		if err != nil || !strings.HasPrefix(strings.Join(strings.Fields(out), " "), want) {
			t.Fatalf("%s: %v\n%s", flag, err, out)
		}
	}
	program.Eventually(t, "both callbacks have run", func() bool {
		page, _ := call.Do(t.Context(), n.Services.Calls, grid.Caller{Server: true}, storage.List,
			&storage.ListRequest{Collection: "calls"})
		return len(page.Objects) == 2 && page.Objects[0].Key == "end cup 1577923200" &&
			page.Objects[1].Key == "reset yearly 1577836800"
	})
}
