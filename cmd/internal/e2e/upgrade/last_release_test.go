package upgrade_test

import (
	"fmt"
	"os/exec"
	"path/filepath"
	"strings"
	"syscall"
	"testing"

	"github.com/thronggrid/throng/bench/process/program"
	"github.com/thronggrid/throng/cmd/internal/e2e/game"
	"github.com/thronggrid/throng/durable/recordtest/postgres"
)

// TestLastRelease writes every kind of state with the last release, and checks that this version can use it.
func TestLastRelease(t *testing.T) {
	t.Parallel()
	old := lastRelease(t)
	for name, test := range map[string]func(*testing.T, string){
		"single node": singleNode, "stopped node with a database": stoppedNode, "cluster": mixedCluster,
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			test(t, old)
		})
	}
}

func backUpStopped(t *testing.T, throng, dir string) (file string) {
	t.Helper()
	file = filepath.Join(t.TempDir(), "stopped.throng")
	if out, err := exec.Command(throng, "backup", "--data-dir", dir, file).CombinedOutput(); err != nil {
		t.Fatalf("%v\n%s", err, out)
	}
	return file
}

// copyAsCrashed copies a running server's data directory as a crash would leave it.
func copyAsCrashed(t *testing.T, s game.Server, to string) {
	t.Helper()
	program.Must(t, s.Process.Signal(syscall.SIGSTOP))
	copyErr := exec.Command("cp", "-a", s.Dir, to).Run()
	program.Must(t, copyErr, s.Process.Signal(syscall.SIGCONT))
}

// singleNode checks that this version can start from the data directory of a crashed node of the old release. It also
// checks that this version can restore that node's backup.
func singleNode(t *testing.T, old string) {
	s := game.Serve(t, old, t.TempDir(), "--script-dir", game.Modules, "--snapshot-log-bytes", "16KiB")
	checkRepairs := game.Repair(t, s)
	lasting := game.WriteLasting(t, s)
	g := game.Fill(t, s.Node, "game")
	file, crashed := filepath.Join(t.TempDir(), "today.throng"), filepath.Join(t.TempDir(), "data")
	s.Admin(t, "backup", file)
	copyAsCrashed(t, s, crashed)

	restored := game.Serve(t, "throng", game.Restore(t, file), game.KeepSeats)
	g.Check(t, restored.Node)
	g.Finish(t, restored.Node)
	checkRepairs(restored)
	lasting.Finish(t, restored)

	upgraded := game.Serve(t, "throng", crashed, "--script-dir", game.Modules, game.KeepSeats)
	g.Check(t, upgraded.Node)
	lasting.Tables.Check(t, upgraded.Node)
	upgraded.Admin(t, "finalise")
	g.Check(t, upgraded.Node)
	g.Finish(t, upgraded.Node)
	checkRepairs(upgraded)
	lasting.Finish(t, upgraded)
}

// stoppedNode restores a backup that the last release made of a stopped node. Such a backup does not record that the
// node used a database.
func stoppedNode(t *testing.T, old string) {
	dir, url := t.TempDir(), postgres.Start(t).Empty(t)
	var g *game.Game
	if t.Run("fill", func(t *testing.T) {
		g = game.Fill(t, game.Serve(t, old, dir, "--script-dir", game.Modules, "--database-url", url).Node, "game")
	}) {
		g.Check(t, game.Serve(t, "throng", game.Restore(t, backUpStopped(t, old, dir)), "--database-url", url).Node)
	}
}

// mixedCluster starts a cluster of the old release with PostgreSQL. It checks that this version can restore that
// cluster's backup and checkpoint, and then upgrades the cluster. While both versions run, each must read game data
// that the other wrote, running matches must survive their moves, and all replicas must have equal digests.
func mixedCluster(t *testing.T, old string) {
	pg, next := postgres.StartLocal(t), program.Path(t)
	url, file := pg.Create(t), filepath.Join(t.TempDir(), "today.throng")
	u := newUpgrade(t, old, "--database-url", url, "--script-dir", game.Modules, "--chat-tail-bytes", "4KiB",
		game.KeepSeats)
	nodes := u.cluster.Nodes
	at := func(i int) game.Node { return game.Node{Addr: nodes[i].Addr, Key: u.cluster.Key} }
	games := []*game.Game{game.Fill(t, at(0), "before")}
	_, backupErr := nodes[2].Admin(t.Context(), "backup", "--with-records=false", file)
	_, err := nodes[0].Admin(t.Context(), "checkpoint", "now")
	program.Must(t, backupErr, err)
	t.Run("backup", func(t *testing.T) {
		games[0].Check(t, game.Serve(t, next, game.Restore(t, file), "--database-url", pg.Copy(t, url)).Node)
	})
	t.Run("backup with this version's command", func(t *testing.T) {
		whole := filepath.Join(t.TempDir(), "whole.throng")
		program.Run(t, append([]string{"backup", whole}, nodes[1].AdminFlags()...)...)
		games[0].Check(t, game.Serve(t, next, game.Restore(t, whole), "--database-url", pg.Create(t)).Node)
	})
	t.Run("checkpoint", func(t *testing.T) {
		games[0].Check(t, game.Serve(t, next, t.TempDir(), "--restore", "--database-url", pg.Copy(t, url)).Node)
	})
	t.Run("checkpoint on two nodes", func(t *testing.T) {
		games[0].Check(t, restoreTogether(t, pg.Copy(t, url)))
	})

	tables := game.StartTables(t, at(0))
	u.roll(next, nodes[:2])
	tables.Check(t, at(2))
	u.says("upgrade it first", "finalise")
	games = append(games, game.Fill(t, at(2), "old"))
	game.Fill(t, at(0), "new").Finish(t, at(2))
	games[1].Check(t, at(0))
	u.play(old)
	u.compare()
	u.roll(old, nodes[:1])
	games[0].Check(t, at(0))
	tables.Check(t, at(0))
	u.roll(next, nodes[:1])
	u.roll(next, nodes[2:])
	u.says(fmt.Sprintf("raised from %d to ", program.LastRelease), "finalise", "--dry-run")
	u.statusesSurvive(func() { u.says("from now on", "finalise") })
	program.Eventually(u, "the new rule", func() bool { return !strings.HasPrefix(u.status(), " ") })
	t.Run("checkpoint after finalising", func(t *testing.T) {
		_, err := nodes[0].Admin(t.Context(), "checkpoint", "now")
		program.Must(t, err)
		games[0].Check(t, restoreTogether(t, pg.Copy(t, url)))
	})
	for _, g := range games {
		g.Check(t, at(1))
		g.Finish(t, at(1))
	}
	tables.Finish(t, at(1))
	u.compare()
	u.stop()
	u.refuses(old)
}
