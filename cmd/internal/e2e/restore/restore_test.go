// Package restore_test restores backup files and checkpoints with each kind of database that an operator
// may have. docs/operate/backup.md does the same with three nodes under load.
package restore_test

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/thronggrid/throng/bench/process/program"
	"github.com/thronggrid/throng/cmd/internal/e2e/game"
	"github.com/thronggrid/throng/cmd/internal/secret"
	"github.com/thronggrid/throng/durable/recordtest/postgres"
)

func TestMain(m *testing.M) { program.Main(m) }

func serve(t *testing.T, dir, url string, flags ...string) game.Server {
	t.Helper()
	return game.Serve(t, "throng", dir, append(flags, "--database-url", url)...)
}

// step runs f as a subtest, so that the servers it starts are stopped when it returns. A failure ends the whole test.
func step(t *testing.T, name string, f func(*testing.T)) {
	t.Helper()
	if !t.Run(name, f) {
		t.FailNow()
	}
}

func refused(t *testing.T, dir, url, want string) {
	t.Helper()
	if said := program.Refused(t, "--data-dir", dir, "--database-url", url); !strings.Contains(said, want) {
		t.Errorf("the start was refused without %q:\n%s", want, said)
	}
}

func say(t *testing.T, s game.Server, content string) {
	t.Helper()
	s.Do(t, `chat.send {"stream":"room:lobby","content":"`+content+`"}`)
	s.AwaitArchive(t)
}

// checkLobby checks the history of the test's chat room. It sends one more message, followed by enough filler to push
// the earlier messages out of memory, so that they must be read from the database.
func checkLobby(t *testing.T, s game.Server, want ...string) {
	t.Helper()
	say(t, s, "restored")
	filler := strings.Repeat(".", 3000)
	for range 3 {
		say(t, s, filler)
	}
	var got []string
	for _, m := range s.Do(t, `chat.history {"stream":"room:lobby","from":1,"limit":100}`)["messages"].([]any) {
		if content := fmt.Sprint(m.(game.Reply)["content"]); content != filler {
			got = append(got, content)
		}
	}
	if want = append(want, "restored"); !slices.Equal(got, want) {
		t.Errorf("the lobby has %q, want %q", got, want)
	}
}

// TestWithDatabase backs up and restores a node that uses a database. The restored nodes have no script_dir, so their
// modules must come from the backup.
func TestWithDatabase(t *testing.T) {
	t.Parallel()
	pg, dir, file := postgres.StartLocal(t), t.TempDir(), filepath.Join(t.TempDir(), "today.throng")
	url := pg.Create(t)
	var g *game.Game
	var older string
	step(t, "back up", func(t *testing.T) {
		s := serve(t, dir, url, "--script-dir", game.Modules)
		g = game.Fill(t, s.Node, "game")
		say(t, s, "first")
		older = pg.Copy(t, url)
		say(t, s, "before")
		s.Admin(t, "backup", "--with-records=false", file)
		say(t, s, "after")
		s.Admin(t, "checkpoint", "now")
	})
	stopped, newer, checkpointed := file+".stopped", pg.Copy(t, url), pg.Copy(t, url)
	program.Run(t, "backup", "--data-dir", dir, "--with-records=false", stopped)

	for name, test := range map[string]func(*testing.T){
		"older dump": func(t *testing.T) {
			s := serve(t, game.Restore(t, file), older)
			g.Check(t, s.Node)
			checkLobby(t, s, "first", "before")
			g.Finish(t, s.Node)
		},
		"same database, twice": func(t *testing.T) {
			second := game.Restore(t, file)
			step(t, "first", func(t *testing.T) {
				s := serve(t, game.Restore(t, file), url)
				s.Do(t, `chat.update {"stream":"room:lobby","seq":3,"content":"edited"}`)
				checkLobby(t, s, "first", "before", "edited")
				refused(t, second, url, "stop all of them first")
			})
			s := serve(t, second, url)
			g.Check(t, s.Node)
			checkLobby(t, s, "first", "before", "edited", "restored")
			refused(t, dir, url, "it has the records of the cluster")
		},
		"stopped node, restarted": func(t *testing.T) {
			dir := game.Restore(t, stopped)
			refused(t, dir, "", "set database_url")
			refused(t, dir, strings.Replace(newer, "/db", "/missing", 1), "does not exist")
			step(t, "first start", func(t *testing.T) { serve(t, dir, newer) })
			g.Check(t, serve(t, dir, newer).Node)
		},
		"empty database": func(t *testing.T) {
			empty := pg.Create(t)
			s := serve(t, game.Restore(t, file), empty)
			g.CheckMemory(t, s.Node)
			checkLobby(t, s, "first", "before")
			refused(t, game.Restore(t, file), empty, "the restored backup had another one")
		},
		"checkpoint": func(t *testing.T) {
			dir := t.TempDir()
			program.Must(t, os.Mkdir(filepath.Join(dir, "lost+found"), 0o700))
			s := serve(t, dir, checkpointed, "--restore")
			g.Check(t, s.Node)
			checkLobby(t, s, "first", "before", "after")
			g.Finish(t, s.Node)
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			test(t)
		})
	}
}

// TestLaterPlayers restores a backup with a newer database, which has rows for players whose accounts are not in the
// backup.
func TestLaterPlayers(t *testing.T) {
	t.Parallel()
	url, file := postgres.Start(t).Empty(t), filepath.Join(t.TempDir(), "today.throng")
	var g *game.Game
	step(t, "back up", func(t *testing.T) {
		s := serve(t, t.TempDir(), url, "--script-dir", game.Modules)
		s.Admin(t, "backup", file)
		g = game.Fill(t, s.Node, "game")
	})
	s := serve(t, game.Restore(t, file), url)
	program.Must(t, s.Login("game-ada"))
	g.Do(t, s.Node, `friend.list {"user":"$ada"}`)
	g.Do(t, s.Node, `group.members {"group":"$group"}`)
	if got := fmt.Sprint(g.Do(t, s.Node, `wallet.get {"user":"$ada"}`)); !strings.Contains(got, "coins:70") {
		t.Errorf("after a new login the wallet is %s", got)
	}
}

// TestSingleNodeBecomesCluster backs up a single node that has no database, and restores it as a cluster that uses a
// database. The backup's modules must take precedence over script_dir.
func TestSingleNodeBecomesCluster(t *testing.T) {
	t.Parallel()
	url, file := postgres.Start(t).Empty(t), filepath.Join(t.TempDir(), "today.throng")
	old := serve(t, t.TempDir(), "", "--script-dir", game.Modules)
	old.Admin(t, "backup", file+".blank")
	g := game.Fill(t, old.Node, "game")
	old.Admin(t, "backup", "--with-keys", file)

	dir, peer := game.Restore(t, file), program.FreeAddr(t)
	refused(t, dir, url, "throng records copy")
	program.Run(t, "records", "copy", "--from", dir, "--to", url)
	serve(t, dir, url, "--bootstrap", "--peer-addr", peer, "--script-dir", t.TempDir())
	second := serve(t, t.TempDir(), url, "--join", peer, "--peer-addr", "127.0.0.1:0",
		"--cluster-secret-file", filepath.Join(dir, secret.Cluster.Base))
	g.Check(t, game.Node{Addr: second.Addr, Key: old.Key})
	g.Finish(t, second.Node)
	refused(t, game.Restore(t, file+".blank"), url, "the cluster")
}
