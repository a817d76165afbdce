package restore_test

import (
	"encoding/json"
	"math"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/thronggrid/throng/bench/process"
	"github.com/thronggrid/throng/bench/process/program"
	"github.com/thronggrid/throng/cmd/internal/e2e/game"
	"github.com/thronggrid/throng/durable/recordtest/postgres"
	"github.com/thronggrid/throng/durable/recordtest/s3"
)

const backupAge = "throng_backup_age_seconds"

type listed struct {
	File, Cluster string
	Created       time.Time
	Verified      bool
}

// verified returns the verified backups in a store, oldest first.
func verified(t *testing.T, url string) (out []listed) {
	t.Helper()
	var all []listed
	program.Must(t, json.Unmarshal(program.Run(t, "backup", "list", "-o", "json", url), &all))
	for _, b := range all {
		if b.Verified {
			out = append(out, b)
		}
	}
	return out
}

// awaitBackup waits until a node knows of a backup that began after the call.
func awaitBackup(t *testing.T, http string) {
	t.Helper()
	began := time.Now()
	program.Eventually(t, "there is a new backup", func() bool {
		return time.Since(began).Seconds() > program.Scrape(t, http).Values[backupAge]
	})
}

// TestLostDisk restores a single node from S3, after the node has also run with an empty data directory.
// docs/operate/backup.md has the plain case.
func TestLostDisk(t *testing.T) {
	server := s3.Start(t)
	server.Setenv(t)
	const url = "s3://my-bucket/game"
	flags := []string{"--backup-url", url, "--backup-interval", "1s", "--backups-kept", "1"}
	var g *game.Game
	step(t, "play", func(t *testing.T) {
		s := serve(t, t.TempDir(), "", append(flags, "--script-dir", game.Modules)...)
		g = game.Fill(t, s.Node, "game")
		awaitBackup(t, s.HTTP)
	})
	before := verified(t, url)
	good := before[len(before)-1].File
	if said := string(program.Run(t, "backup", "verify", url)); !strings.HasPrefix(said, good+": ") {
		t.Errorf("verify chose another backup than %s:\n%s", good, said)
	}
	step(t, "start empty", func(t *testing.T) {
		s := serve(t, t.TempDir(), "", flags...)
		awaitBackup(t, s.HTTP)
		awaitBackup(t, s.HTTP)
	})
	said, err := exec.Command("throng", "restore", "--data-dir", t.TempDir(), url).CombinedOutput()
	if err == nil || !strings.Contains(string(said), "2 clusters") || !strings.Contains(string(said), good) {
		t.Errorf("restore must refuse to choose, and offer %s: %v\n%s", good, err, said)
	}
	s := serve(t, game.Restore(t, good), "")
	g.Check(t, s.Node)
	g.Finish(t, s.Node)
}

// TestFailingStore checks that a node serves players, and reports it, if its credentials are wrong.
func TestFailingStore(t *testing.T) {
	s3.Start(t).Setenv(t)
	t.Setenv("AWS_SECRET_ACCESS_KEY", "mistyped")
	s := serve(t, t.TempDir(), "", "--backup-url", "s3://my-bucket")
	program.Must(t, s.Login("player-ada"))
	program.Eventually(t, "the failure is counted", func() bool {
		return program.Scrape(t, s.HTTP).Values["throng_backup_failures_total"] > 0
	})
	if age := program.Scrape(t, s.HTTP).Values[backupAge]; !math.IsInf(age, 1) {
		t.Errorf("the age without a backup is %v", age)
	}
	program.Eventually(t, "the status reports the failures", func() bool {
		return strings.Contains(s.Admin(t, "status"), "backups are failing")
	})
}

// TestRestartKeepsSchedule checks that a restarted node recognises its backup in a directory.
func TestRestartKeepsSchedule(t *testing.T) {
	t.Parallel()
	data, backups := t.TempDir(), filepath.Join(t.TempDir(), "backups")
	step(t, "first start", func(t *testing.T) {
		s := serve(t, data, "", "--backup-url", backups)
		program.Eventually(t, "there is a backup", func() bool {
			return !math.IsInf(program.Scrape(t, s.HTTP).Values[backupAge], 1)
		})
	})
	first := verified(t, backups)[0]
	step(t, "restart", func(t *testing.T) {
		s := serve(t, data, "", "--backup-url", backups)
		least := time.Since(first.Created).Seconds() - 0.1
		if age := program.Scrape(t, s.HTTP).Values[backupAge]; age < least || age > 3600 {
			t.Errorf("the age after a restart is %v, want about %v", age, least)
		}
	})
	if all := verified(t, backups); len(all) != 1 {
		t.Errorf("the store has %v", all)
	}
	serve(t, game.Restore(t, backups), "")
}

// TestOncePerCluster checks that three nodes share one schedule, which survives a restart of their leader.
func TestOncePerCluster(t *testing.T) {
	s3.Start(t).Setenv(t)
	const url, interval = "s3://my-bucket/game", 3 * time.Second
	database := postgres.Start(t).Empty(t)
	c := program.StartCluster(t, program.Options{Database: database,
		Flags: []string{"--backup-url", url, "--backup-interval", interval.String(), "--backups-kept", "1000"}})
	awaitBackup(t, c.Nodes[0].Place.HTTP)
	leader, err := c.MetaLeader(t.Context())
	program.Must(t, err)
	program.Must(t, leader.Stop(t.Context()))
	awaitBackup(t, c.Nodes[leader.Number()%3].Place.HTTP)
	program.Must(t, leader.Start(t.Context()), c.Ready(t.Context()))
	for _, n := range c.Nodes {
		awaitBackup(t, n.Place.HTTP)
	}
	all := verified(t, url)
	for i, b := range all[1:] {
		if b.Cluster != all[0].Cluster || b.Created.Sub(all[i].Created) < interval {
			t.Errorf("%s follows %s", b.File, all[i].File)
		}
	}
	program.Run(t, "backup", "verify", url)
	checkFailingDatabase(t, c, database)
}

// checkFailingDatabase checks that every node's status has the database's error for as long as it fails the backups.
func checkFailingDatabase(t *testing.T, c *process.Cluster, database string) {
	conn, err := pgx.Connect(t.Context(), database)
	program.Must(t, err)
	defer conn.Close(t.Context())
	awaitStatus := func(text string, want bool) {
		for _, n := range c.Nodes {
			program.Eventually(t, "the status follows the backups", func() bool {
				said, err := n.Admin(t.Context(), "status")
				return err == nil && strings.Contains(string(said), text) == want
			})
		}
	}
	_, err = conn.Exec(t.Context(), "ALTER TABLE storage_objects RENAME TO misplaced")
	program.Must(t, err)
	awaitStatus("SQLSTATE 42P01", true)
	_, err = conn.Exec(t.Context(), "ALTER TABLE misplaced RENAME TO storage_objects")
	program.Must(t, err)
	awaitStatus("backups are failing", false)
}

// TestEverythingLost restores a game from S3 alone, after its three nodes and its database are gone.
func TestEverythingLost(t *testing.T) {
	s3.Start(t).Setenv(t)
	const url = "s3://my-bucket/game"
	pg := postgres.Start(t)
	var g *game.Game
	step(t, "play", func(t *testing.T) { // its directories and database end with it
		c := program.StartCluster(t, program.Options{Database: pg.Empty(t), Modules: game.Modules,
			Flags: []string{"--shards", "3", "--backup-url", url, "--backup-interval", "2s"}})
		g = game.Fill(t, game.Node{Addr: c.Addrs()[0], Key: c.Key}, "game")
		awaitBackup(t, c.Nodes[0].Place.HTTP)
	})
	dir, other, empty := game.Restore(t, url), pg.Empty(t), pg.Empty(t)
	step(t, "another game", func(t *testing.T) { program.Must(t, serve(t, t.TempDir(), other).Login("stranger")) })
	refused(t, dir, other, "database")
	step(t, "restore", func(t *testing.T) { g.Check(t, serve(t, dir, empty).Node) })
	stopped := filepath.Join(t.TempDir(), "stopped")
	program.Run(t, "backup", "--data-dir", dir, "--with-records=false", stopped)
	s := serve(t, dir, empty)
	program.Must(t, s.Login("player-ada"), os.WriteFile(stopped+".csv", []byte("username\nplayer-ada"), 0o600))
	said, _ := exec.Command("throng", "admin", "damage", "restore", stopped, "--players", stopped+".csv",
		"--collection", "a", "--http-addr", s.HTTP, "--admin-token-file", dir+"/admin.token").CombinedOutput()
	if !strings.Contains(string(said), "has no records") {
		t.Errorf("players were restored from a stopped node's backup: %s", said)
	}
	g.Check(t, s.Node)
	g.Finish(t, s.Node)
}
