package upgrade_test

import (
	"context"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"reflect"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/thronggrid/throng/bench/process"
	"github.com/thronggrid/throng/bench/process/program"
	"github.com/thronggrid/throng/cmd/internal/datadir"
	"github.com/thronggrid/throng/cmd/internal/e2e/game"
	"github.com/thronggrid/throng/durable/recordtest/postgres"
)

// oldTables is the last format whose record tables need a migration, as well as its slots.
const oldTables = 2

// TestMigration checks that the start of a node migrates old data only after a backup, and can be repeated.
func TestMigration(t *testing.T) {
	t.Parallel()
	pg := postgres.StartLocal(t)
	for name, test := range map[string]func(*testing.T, *postgres.Local){
		"last release":   lastReleaseIsNotMigrated,
		"no room":        migrationWithoutRoom,
		"killed node":    migrationOfKilledNode,
		"killed cluster": migrationOfKilledCluster,
		"absent node":    migrationWithAbsentNode,
		"wrong database": migrationWithWrongDatabase,
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			test(t, pg)
		})
	}
}

// backupsIn lists the files that migrations have left in the given data directories.
func backupsIn(dirs ...string) (files []string) {
	for _, dir := range dirs {
		found, _ := filepath.Glob(filepath.Join(dir, datadir.Backups, "*")) // the pattern is valid
		files = append(files, found...)
	}
	return files
}

func backupsOf(c *process.Cluster) []string {
	return backupsIn(c.Nodes[0].Dir(), c.Nodes[1].Dir(), c.Nodes[2].Dir())
}

func checkLevel(t *testing.T, s game.Server, want int) {
	t.Helper()
	got, err := process.Decode[struct{ Level int }]([]byte(s.Admin(t, "level", "-o", "json")), nil)
	if err != nil || got.Level != want {
		t.Errorf("the feature level is %d, want %d: %v", got.Level, want, err)
	}
}

// newestLevel is the level of the test's binary, which simulates the release after the open level.
const newestLevel = program.LastRelease + 2

// checkOldBackup checks that a backup is from before the migration, and has the whole game but no keys.
func checkOldBackup(t *testing.T, file string, level int, want *seen, flags ...string) {
	t.Helper()
	in, err := os.Open(file)
	program.Must(t, err)
	defer in.Close()
	for i, s := range shardsOf(t, in) {
		if got := loadSnapshot(t, s.Snapshot).Level(); got > uint64(level) {
			t.Errorf("shard %d of the backup is at level %d, want %d", i, got, level)
		}
	}
	dir := game.Restore(t, file)
	if keys, _ := filepath.Glob(filepath.Join(dir, "*.key*")); len(keys) > 0 {
		t.Errorf("the backup has %v", keys)
	}
	want.check(t, game.Serve(t, "throng", dir, append(flags, game.KeepSeats)...))
}

func lastReleaseIsNotMigrated(t *testing.T, _ *postgres.Local) {
	r := unpackReleased(t, program.LastRelease)
	s := game.Serve(t, "throng", r.path("node"), r.flags()...)
	checkLevel(t, s, program.LastRelease)
	// Rolled-back files are known by the checksum of their built program, and must not look new to this version.
	if got, want := game.Deploys(t, s), r.Node.Lasting.Deploys; !reflect.DeepEqual(got, want) {
		t.Errorf("the start has deployed the unchanged modules again: %v, want %v", got, want)
	}
	if files := backupsIn(r.path("node")); len(files) > 0 {
		t.Errorf("data that needs no migration was backed up: %v", files)
	}
}

func migrationWithoutRoom(t *testing.T, _ *postgres.Local) {
	r := unpackReleased(t, oldTables)
	dir := r.path("node")
	said := program.Refused(t, append(r.flags(), "--data-dir", dir, "--disk-free-min", "1000TiB")...)
	if !strings.Contains(said, "backup_url") || len(backupsIn(dir)) > 0 {
		t.Errorf("the node has left %v, and said: %s", backupsIn(dir), said)
	}
	checkReplay(t, r) // nothing has changed

	elsewhere := t.TempDir()
	s := game.Serve(t, "throng", dir, append(r.flags(), "--backup-url", elsewhere)...)
	checkLevel(t, s, newestLevel)
	r.Node.check(t, s)
	if files, _ := filepath.Glob(filepath.Join(elsewhere, "level-*")); len(files) != 1 {
		t.Errorf("backup_url has %v, want one backup from before the migration", files)
	}
}

// killAtLine runs a node, and kills it some time after it has logged a text.
func killAtLine(t *testing.T, args []string, text string, delay time.Duration) {
	t.Helper()
	seen := make(chan struct{})
	found := sync.OnceFunc(func() { close(seen) })
	cmd := exec.Command("throng", args...)
	cmd.Stderr = writerFunc(func(b []byte) {
		if strings.Contains(string(b), text) {
			found()
		}
	})
	child, err := process.Launch(cmd, nil, func(string) { found() }) // an earlier start has passed that step
	program.Must(t, err)
	defer child.Kill()
	select {
	case <-seen:
		time.Sleep(delay)
	case <-time.After(program.Patience):
		t.Fatalf("the node has not logged %q", text)
	case <-child.Done():
		t.Fatalf("the node has ended before it logged %q: %v", text, child.Wait())
	}
}

type writerFunc func([]byte)

func (f writerFunc) Write(b []byte) (int, error) {
	f(b)
	return len(b), nil
}

func migrationOfKilledNode(t *testing.T, _ *postgres.Local) {
	r := unpackReleased(t, oldTables)
	dir := r.path("node")
	args := program.ServeArgs(dir, r.flags()...)
	for _, step := range []string{"saving a backup", "saved a backup", "raised the feature level", "record table"} {
		for _, delay := range []time.Duration{0, time.Millisecond, 5 * time.Millisecond} {
			killAtLine(t, args, step, delay)
		}
	}
	s := game.Serve(t, "throng", dir, r.flags()...)
	checkLevel(t, s, newestLevel)
	r.Node.check(t, s)
	files := backupsIn(dir)
	if len(files) != 1 {
		t.Fatalf("the migration has left %v, want one backup", files)
	}
	checkOldBackup(t, files[0], r.level, &r.Node)
}

func migrationOfKilledCluster(t *testing.T, pg *postgres.Local) {
	r := unpackReleased(t, oldTables)
	c := r.cluster(t, r.database(t, pg))
	for _, step := range []string{"saving a backup", "saved a backup", "raised the feature level"} {
		ctx, kill := context.WithCancel(t.Context())
		var starting sync.WaitGroup
		var serves atomic.Bool // an earlier start has passed this step just before its kill
		starting.Go(func() { serves.Store(c.StartTogether(ctx) == nil) })
		program.Eventually(t, "a node has logged "+step, func() bool {
			return serves.Load() || slices.ContainsFunc(c.Nodes, func(n *process.Node) bool {
				return strings.Contains(n.LogTail(), step)
			})
		})
		kill()
		starting.Wait()
		c.Kill()
	}
	program.Must(t, c.StartTogether(t.Context()), c.Ready(t.Context()))
	checkLevel(t, serverOf(c, 0), newestLevel)
	r.Cluster.check(t, serverOf(c, 1))
	awaitEqualReplicas(t, c)
	// An interrupted leader may have left an unfinished file.
	finished := slices.DeleteFunc(backupsOf(c), func(file string) bool {
		_, err := os.Stat(file + ".unfinished")
		return filepath.Ext(file) != ".throng" || err == nil
	})
	if len(finished) == 0 {
		t.Fatalf("the migration has left no finished backup: %v", backupsOf(c))
	}
	checkOldBackup(t, finished[0], r.level, &r.Cluster, "--database-url", pg.Create(t))
}

func awaitEqualReplicas(t *testing.T, c *process.Cluster) {
	t.Helper()
	program.Await(t, "the replicas are equal", func() error {
		_, err := c.Nodes[0].Admin(t.Context(), "verify")
		return err
	})
}

// migrationWithAbsentNode migrates two of three nodes. The third one catches up later.
func migrationWithAbsentNode(t *testing.T, pg *postgres.Local) {
	r := unpackReleased(t, oldTables+1)
	c := r.cluster(t, r.database(t, pg))
	var starting sync.WaitGroup
	errs := make([]error, 2)
	for i := range errs {
		starting.Go(func() { errs[i] = c.Nodes[i].Start(t.Context()) })
	}
	starting.Wait()
	program.Must(t, errs...)
	program.Must(t, c.Nodes[2].Start(t.Context()), c.Ready(t.Context()))
	r.Cluster.check(t, serverOf(c, 2))
	awaitEqualReplicas(t, c)
	if files := backupsOf(c); len(files) != 1 {
		t.Errorf("the migration has left %v, want one backup", files)
	}
}

// migrationWithWrongDatabase checks that a backup without the game's records never passes for a whole one.
func migrationWithWrongDatabase(t *testing.T, pg *postgres.Local) {
	r := unpackReleased(t, program.LastRelease-1)
	wrong := r.cluster(t, pg.Create(t))
	ctx, kill := context.WithCancel(t.Context())
	ended := make(chan error, len(wrong.Nodes))
	for _, n := range wrong.Nodes {
		go func() { ended <- n.Start(ctx) }()
	}
	err := <-ended
	kill()
	for range len(wrong.Nodes) - 1 {
		<-ended
	}
	if !strings.Contains(fmt.Sprint(err), "database_url") || len(backupsOf(wrong)) > 0 {
		t.Fatalf("with an empty database, the first node to end has left %v, and said: %v", backupsOf(wrong), err)
	}
	c := r.cluster(t, r.database(t, pg))
	program.Must(t, c.StartTogether(t.Context()), c.Ready(t.Context()))
	r.Cluster.check(t, serverOf(c, 0))
	if files := backupsOf(c); len(files) != 1 {
		t.Errorf("the migration has left %v, want one backup", files)
	}
}

// TestUnfinalisedRelease starts this version beside nodes of the last release that still run at an older level.
func TestUnfinalisedRelease(t *testing.T) {
	t.Parallel()
	r := unpackReleased(t, program.LastRelease-1)
	c, old := r.cluster(t, r.database(t, postgres.StartLocal(t))), lastRelease(t)
	for _, n := range c.Nodes {
		n.Use(old)
	}
	program.Must(t, c.StartTogether(t.Context()), c.Ready(t.Context()))
	first := c.Nodes[0]
	program.Must(t, first.Stop(t.Context()))
	first.Use(program.Path(t))
	if err := first.Start(t.Context()); !strings.Contains(fmt.Sprint(err), "throng admin finalise") {
		t.Fatalf("the new node beside the unfinalised ones: %v", err)
	}
	first.Use(old)
	program.Must(t, first.Start(t.Context()), c.Ready(t.Context()))
	_, err := first.Admin(t.Context(), "finalise")
	program.Must(t, err, first.Stop(t.Context()))
	first.Use(program.Path(t))
	program.Must(t, first.Start(t.Context()), c.Ready(t.Context()))
	checkLevel(t, serverOf(c, 0), program.LastRelease)
	r.Cluster.check(t, serverOf(c, 0))
	awaitEqualReplicas(t, c)
}

// TestOlderRelease runs this version with the release before the last one, which it can only replace.
func TestOlderRelease(t *testing.T) {
	t.Parallel()
	const level = program.LastRelease - 1
	// By this time the new nodes have declared the old one dead, which must not start the migration.
	const pastDeadAfter = 25 * time.Second
	old := olderRelease(t, level)
	t.Run("cannot join", func(t *testing.T) {
		c := program.StartCluster(t, program.Options{Nodes: 1})
		n, err := c.Add(program.FreePlace(t))
		program.Must(t, err)
		n.Use(old)
		if err := n.Start(t.Context()); !strings.Contains(fmt.Sprint(err), "stop all nodes") {
			t.Errorf("the old node: %v", err)
		}
	})
	t.Run("holds up the migration while it runs", func(t *testing.T) {
		r := unpackReleased(t, level)
		c := r.cluster(t, r.database(t, postgres.StartLocal(t)))
		for _, n := range c.Nodes {
			n.Use(old)
		}
		program.Must(t, c.StartTogether(t.Context()), c.Ready(t.Context()))
		started := make(chan error, 2)
		for _, n := range c.Nodes[:2] {
			n.Kill()
			n.Use(program.Path(t))
			go func() { started <- n.Start(t.Context()) }()
		}
		program.Eventually(t, "a new node reports the migration", func() bool {
			return strings.Contains(c.Nodes[0].LogTail(), `"feature_level"`)
		})
		select {
		case err := <-started:
			t.Fatalf("a node has not waited for the old one: %v", err)
		case <-time.After(pastDeadAfter):
		}
		if files := backupsOf(c); len(files) > 0 {
			t.Fatalf("the migration has begun: %v", files)
		}
		c.Nodes[2].Kill()
		program.Must(t, <-started, <-started)
		r.Cluster.check(t, serverOf(c, 0))
	})
	t.Run("starts after a failed migration", func(t *testing.T) {
		r := unpackReleased(t, level)
		program.Refused(t, append(r.flags(), "--data-dir", r.path("node"), "--disk-free-min", "1000TiB")...)
		r.Node.check(t, game.Serve(t, old, r.path("node"), r.flags()...))
	})
	t.Run("restores the migration's backup", func(t *testing.T) {
		pg := postgres.StartLocal(t)
		r := unpackReleased(t, level)
		c := r.cluster(t, r.database(t, pg))
		program.Must(t, c.StartTogether(t.Context()))
		dir := filepath.Join(t.TempDir(), "data")
		output(t, exec.Command(old, "restore", "--data-dir", dir, backupsOf(c)[0]))
		r.Cluster.check(t, game.Serve(t, old, dir, "--database-url", pg.Create(t), game.KeepSeats))
	})
}
