package support_test

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/thronggrid/throng/bench/process/program"
	"github.com/thronggrid/throng/cmd/internal/e2e/game"
	"github.com/thronggrid/throng/grid/authoritative"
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
	s.Admin(t, "lua", "reload")
	startMatch()
	program.Run(t, "script", "rollback", "--http-addr", s.HTTP,
		"--admin-token-file", filepath.Join(s.Dir, "admin.token"))
	status := s.Admin(t, "lua", "status", "-o", "json")
	if strings.Count(status, `"match_id"`) != 1 || !strings.Contains(status, "(race, version 2)") {
		t.Errorf("want only the match of version 2: %s", status)
	}
}
