package server_test

import (
	"encoding/json"
	"os/exec"
	"path/filepath"
	"testing"

	"github.com/thronggrid/throng/bench/process/program"
	"github.com/thronggrid/throng/cmd/internal/cli/exit"
	"github.com/thronggrid/throng/durable/recordtest/postgres"
	"github.com/thronggrid/throng/grid/storage"
	"github.com/thronggrid/throng/netio/admin"
	"github.com/thronggrid/throng/netio/client"
)

// TestDatabaseIsWatched checks that metrics and "admin status" report database availability, retries and failures.
func TestDatabaseIsWatched(t *testing.T) {
	t.Parallel()
	p, url := postgres.NewProxy(t, postgres.Start(t).Empty(t))
	p.Up(t)
	dir := t.TempDir()
	addr, http := program.ServeHTTP(t, dir, "--database-url", url)
	c, err := program.Dial(t.Context(), addr, client.Options{Credential: client.Custom("player-ada")})
	program.Must(t, err)
	t.Cleanup(func() { _ = c.Close() })
	write := func() error {
		_, err := c.WriteObjects(t.Context(), storage.Object{Collection: "saves", Key: "hero", Value: "{}"})
		return err
	}
	// status returns the output and exit code of "admin status".
	status := func() (is admin.Cluster, code int) {
		t.Helper()
		cmd := exec.Command("throng", "admin", "status", "-o", "json", "--http-addr", http,
			"--admin-token-file", filepath.Join(dir, "admin.token"))
		said, _ := cmd.Output()
		program.Must(t, json.Unmarshal(said, &is))
		if is.DatabaseAnswers == nil {
			t.Fatalf("nothing is said of the database: %s", said)
		}
		return is, cmd.ProcessState.ExitCode()
	}
	is := func(metric string) float64 {
		t.Helper()
		seen := program.Scrape(t, http)
		seen.Documented(t, true)
		return seen.Values["throng_database_"+metric]
	}

	program.Must(t, write())
	// Poll, because a single slow response makes the database count as down for a while.
	program.Eventually(t, "the status says that it answers", func() bool {
		is, code := status()
		return *is.DatabaseAnswers && code == exit.OK
	})
	program.Eventually(t, "the metrics say so", func() bool { return is("down") == 0 && is("connections_limit") >= 1 })
	p.Conflicts.Store(3)
	program.Eventually(t, "a transaction is retried", func() bool {
		_ = write()
		return is("retries_total") > 0
	})
	p.Conflicts.Store(0)

	p.Down()
	failed := is("failed_total")
	if err := write(); err == nil {
		t.Error("a write is acknowledged without a database")
	}
	if down, now := is("down"), is("failed_total"); down != 1 || now <= failed {
		t.Errorf("it does not answer, and down is %v; %v transactions failed, then %v", down, failed, now)
	}
	if is, code := status(); *is.DatabaseAnswers || code != exit.Degraded || len(is.Problems) != 1 {
		t.Errorf("it does not answer, and the status is %+v, with exit code %d", is, code)
	}
	p.Up(t)
	program.Eventually(t, "it answers again", func() bool { return is("down") == 0 && write() == nil })
}
