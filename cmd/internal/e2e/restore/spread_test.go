package restore_test

import (
	"context"
	"os/exec"
	"path/filepath"
	"strings"
	"sync"
	"testing"

	"github.com/jackc/pgx/v5"

	"github.com/thronggrid/throng/bench/process/program"
	"github.com/thronggrid/throng/cmd/internal/e2e/game"
	"github.com/thronggrid/throng/durable/recordtest/postgres"
)

// TestOntoSeveralNodes restores backups with --restore-nodes. TestReleasedBackupsOntoTwoNodes has the backups of single
// nodes without a database.
func TestOntoSeveralNodes(t *testing.T) {
	t.Parallel()
	pg, dir, file := postgres.Start(t), t.TempDir(), filepath.Join(t.TempDir(), "today.throng")
	url := pg.Empty(t)
	var g *game.Game
	step(t, "back up", func(t *testing.T) {
		s := serve(t, dir, url, "--script-dir", game.Modules, "--shards", "4")
		s.Admin(t, "backup", file+".blank")
		early := game.Restore(t, file+".blank")
		var refusal sync.WaitGroup // it takes seconds, so the test goes on meanwhile
		refusal.Go(func() { spreadRefused(t, early, url, "stop all of them first") })
		defer refusal.Wait()
		g = game.Fill(t, s.Node, "game")
		say(t, s, "before")
		s.Admin(t, "backup", "--with-records=false", file)
		s.Admin(t, "backup", file+".whole")
		say(t, s, "after")
		// Check fails if the newer checkpoint is restored in place of the backup.
		g.Do(t, s.Node, `board.submit {"board":"$name-laps","owner":"$ada","score":1}`)
		s.Admin(t, "checkpoint", "now")
	})
	spreadRefused(t, dir, url, "restore the backup again")
	spreadRefused(t, t.TempDir(), url, "run 'throng restore' first")
	spreadRefused(t, t.TempDir(), "", "set database_url")

	t.Run("surviving database, after a failed start", func(t *testing.T) {
		t.Parallel()
		c, first := game.Spread(t, file, 3, "--database-url", url)
		conn, err := pgx.Connect(t.Context(), url)
		program.Must(t, err)
		defer conn.Close(t.Context())
		_, err = conn.Exec(t.Context(), "ALTER TABLE checkpoint_chunks RENAME TO misplaced")
		program.Must(t, err)
		spreadRefused(t, first, url, "start the node again to retry")
		_, err = conn.Exec(t.Context(), "ALTER TABLE misplaced RENAME TO checkpoint_chunks")
		program.Must(t, err, c.StartTogether(t.Context()))
		s := game.Server{Addr: c.Nodes[2].Addr, Key: c.Key, HTTP: c.Nodes[2].Place.HTTP}
		g.Check(t, s.Node)
		checkLobby(t, s, "before", "after")
		g.Finish(t, s.Node)
	})
	t.Run("empty database, fewer shards", func(t *testing.T) {
		t.Parallel()
		c, _ := game.Spread(t, file+".whole", 2, "--database-url", pg.Empty(t), "--shards", "2")
		program.Must(t, c.StartTogether(t.Context()))
		g.Check(t, game.Node{Addr: c.Nodes[1].Addr, Key: c.Key})
	})
}

func spreadRefused(t *testing.T, dir, url, want string) {
	t.Helper()
	ctx, cancel := context.WithTimeout(t.Context(), program.Patience)
	defer cancel()
	said, err := exec.CommandContext(ctx, "throng", program.ServeArgs(dir, "--database-url", url, "--bootstrap",
		"--peer-addr", "127.0.0.1:0", "--ballast-bytes", "1MiB", "--restore-nodes", "3")...).CombinedOutput()
	if err == nil || !strings.Contains(string(said), want) {
		t.Errorf("the start must be refused with %q: %v\n%s", want, err, said)
	}
}
