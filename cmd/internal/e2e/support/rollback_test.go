package support_test

import (
	"encoding/json"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/thronggrid/throng/bench/process/program"
	"github.com/thronggrid/throng/cmd/internal/e2e/game"
	"github.com/thronggrid/throng/grid/authoritative"
	admingame "github.com/thronggrid/throng/netio/admin/game"
)

func TestRollbackNamesRunningMatches(t *testing.T) {
	t.Parallel()
	modules := t.TempDir()
	file := filepath.Join(modules, "index.js")
	program.Must(t, os.WriteFile(file, []byte(gracefulMatch), 0o600))
	s := game.Serve(t, "throng", t.TempDir(), "--script-dir", modules)
	backend := program.DialBackend(t, s.Addr, s.Dir)
	startMatch := func() {
		_, err := backend.StartMatch(t.Context(), authoritative.CreateRequest{Module: "race"})
		program.Must(t, err)
	}
	startMatch()
	program.Must(t, os.WriteFile(file, []byte(gracefulMatch+"\nvar bad = 1"), 0o600))
	runScript(t, s, "reload")
	startMatch()
	runScript(t, s, "rollback")
	status := runScript(t, s, "status", "-o", "json")
	if strings.Count(status, `"match_id"`) != 1 || !strings.Contains(status, "(race, version 2)") {
		t.Errorf("want only the match of version 2: %s", status)
	}
}

func TestOperatorEndsTheMatchesOfAVersion(t *testing.T) {
	t.Parallel()
	modules := t.TempDir()
	write := func(code string) {
		program.Must(t, os.WriteFile(filepath.Join(modules, "index.js"), []byte(code), 0o600))
	}
	write(strings.TrimSuffix(gracefulMatch, "}") + `nk.matchCreate("race") }`)
	s := game.Serve(t, "throng", t.TempDir(), "--script-dir", modules)
	backend := program.DialBackend(t, s.Addr, s.Dir)
	startMatch := func() {
		_, err := backend.StartMatch(t.Context(), authoritative.CreateRequest{Module: "race"})
		program.Must(t, err)
	}
	want := func(text string, args ...string) {
		t.Helper()
		if said := s.Admin(t, args...); !strings.Contains(said, text) {
			t.Errorf("%v: want %q in %s", args, text, said)
		}
	}
	list := func(args ...string) (page admingame.MatchList) {
		said := s.Admin(t, append([]string{"match", "list", "-o", "json"}, args...)...)
		program.Must(t, json.Unmarshal([]byte(said), &page))
		return page
	}
	startMatch()
	write(gracefulMatch)
	if said := runScript(t, s, "reload"); !strings.Contains(said, "matches that still run version 1: 2") {
		t.Errorf("the reload does not count the old matches: %s", said)
	}
	if said := runScript(t, s, "status", "-o", "json"); !strings.Contains(said, "were created at startup") {
		t.Errorf("the status does not name the matches of InitModule: %s", said)
	}
	startMatch()

	first := list("--version", "1", "--limit", "1")
	second := list("--version", "1", "--limit", "1", "--cursor", first.Cursor)
	if len(first.Matches) != 1 || len(second.Matches) != 1 || first.Matches[0] == second.Matches[0] ||
		second.Cursor != "" {
		t.Fatalf("want two pages with one match each: %v, %v", first, second)
	}
	want("matches ended: 2", "match", "end", "--version", "1")
	want("matches ended: 0", "match", "end", "--version", "1")
	rest := list("--version", "2").Matches
	if len(rest) != 1 {
		t.Fatalf("want the match of version 2: %v", rest)
	}
	want("matches ended: 1", "match", "end", rest[0].ID)
	if rest := list("--version", "2").Matches; len(rest) != 0 {
		t.Errorf("the match still runs: %v", rest)
	}
}

// runScript runs a 'throng script' command against a server, and returns its output.
func runScript(t *testing.T, s game.Server, args ...string) string {
	t.Helper()
	return string(program.Run(t, slices.Concat([]string{"script"}, args, s.AdminFlags())...))
}
