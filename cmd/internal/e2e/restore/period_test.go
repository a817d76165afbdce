package restore_test

import (
	"encoding/json"
	"fmt"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/thronggrid/throng/bench/process/program"
	"github.com/thronggrid/throng/cmd/internal/e2e/game"
	"github.com/thronggrid/throng/durable/recordtest/postgres"
)

// wantOutput runs throng, and checks its exit code and a part of its output.
func wantOutput(t *testing.T, code int, want string, args ...string) {
	t.Helper()
	program.Must(t, checkOutput(t, code, want, args...))
}

func checkOutput(t *testing.T, code int, want string, args ...string) error {
	cmd := exec.Command(program.Path(t), args...)
	out, _ := cmd.CombinedOutput() // the exit code is checked
	if cmd.ProcessState.ExitCode() != code || !strings.Contains(string(out), want) {
		return fmt.Errorf("%q: %v, want code %d and %q:\n%s", args, cmd.ProcessState, code, want, out)
	}
	return nil
}

// periodArgs returns the arguments of a subcommand of throng admin period.
func periodArgs(target []string, args ...string) []string {
	return slices.Concat([]string{"admin", "period"}, args, target)
}

// changePlayers makes the changes of game.TopChanged.
func changePlayers(t *testing.T, p *game.Periods, s game.Server) {
	t.Helper()
	s.Admin(t, "user", "shadow", "eve")
	s.Admin(t, "user", "delete", "dan", "--yes")
	p.Rename(t, s.Addr)
}

func TestDamagedPeriodsOnASingleNode(t *testing.T) {
	t.Parallel()
	p := game.NewPeriods(t)
	dir := t.TempDir()
	serve := func() game.Server {
		return game.ServeKillable(t, program.Path(t), dir, append(p.Flags, "--shards", "1")...)
	}
	offline := []string{"--data-dir", dir}
	before := filepath.Join(t.TempDir(), "before.throng")
	after := filepath.Join(t.TempDir(), "after.throng")
	s := serve()
	p.Fill(t, s.Addr, []string{dir}, "online", "offline", "lost")
	end := p.End.Format(time.RFC3339)
	p.AwaitTop(t, s.Addr, "online", game.TopAtFirst)
	s.Admin(t, "backup", before)
	p.Truncate(t, dir)
	changePlayers(t, p, s)
	s.Kill(t)

	s = serve()
	online := s.AdminFlags()
	program.Login(t, s.Addr, "a-new-player")
	var taken struct {
		Missing []struct{ Board, End string } `json:"missing_periods"`
	}
	program.Must(t, json.Unmarshal([]byte(s.Admin(t, "backup", after, "-o", "json")), &taken))
	if len(taken.Missing) != 3 || taken.Missing[0].End != end {
		t.Fatalf("the backup is missing %v, want three periods that ended at %s", taken.Missing, end)
	}
	restored := filepath.Join(t.TempDir(), "restored")
	wantOutput(t, 0, p.Name("lost"), "backup", "verify", after)
	wantOutput(t, 0, p.Name("lost"), "restore", after, "--data-dir", restored)
	wantOutput(t, 0, `"board":"lost","end":"`+end, "dump", after, "-o", "json")
	wantOutput(t, 0, end, periodArgs([]string{"--data-dir", restored}, "list")...)
	program.Await(t, "a player's export names the period", func() error {
		return checkOutput(t, 1, "ended at "+end, append([]string{"admin", "user", "export", "ann"}, online...)...)
	})

	wantOutput(t, 1, "does not have this period", periodArgs(online, "restore", after)...)
	wantOutput(t, 1, "a node is running", periodArgs(offline, "restore", before)...)
	wantOutput(t, 0, "would restore "+p.Name("lost"), periodArgs(online, "restore", before, "--dry-run")...)
	wantOutput(t, 0, "restored "+p.Name("online"), periodArgs(online, "restore", before, "--board", "online")...)
	p.AwaitTop(t, s.Addr, "online", game.TopChanged)
	s.Kill(t)

	wantOutput(t, 0, "restored "+p.Name("offline"), periodArgs(offline, "restore", before, "--board", "offline")...)
	s = serve()
	online = s.AdminFlags()
	p.AwaitTop(t, s.Addr, "online", game.TopChanged)
	p.AwaitTop(t, s.Addr, "offline", game.TopChanged)

	wantOutput(t, 1, "is not damaged", periodArgs(online, "abandon", "online", end, "--yes")...)
	wantOutput(t, 1, "not confirmed", periodArgs(online, "abandon", "lost", end)...)
	records := fmt.Sprint(game.PeriodRecords, " records")
	wantOutput(t, 0, "would delete "+records, periodArgs(online, "abandon", "lost", end, "--dry-run")...)
	wantOutput(t, 0, "deleted "+records, periodArgs(online, "abandon", "lost", end, "--yes")...)
	wantOutput(t, 0, `"periods":[]`, periodArgs(online, "list", "-o", "json")...)
	wantOutput(t, 0, "period.abandon", append([]string{"admin", "audit"}, online...)...)
	program.Await(t, "the status is OK", func() error {
		return checkOutput(t, 0, "", append([]string{"admin", "status"}, online...)...)
	})
	p.AwaitTop(t, s.Addr, "lost", "")
}

// Later checkpoints and scheduled backups are missing the periods, and must not displace their last copies.
func TestLastCopiesOfDamagedPeriodsAreKept(t *testing.T) {
	t.Parallel()
	p := game.NewPeriods(t)
	dir := t.TempDir()
	store := t.TempDir()
	flags := append(p.Flags, "--shards", "1", "--database-url", postgres.Start(t).Empty(t))
	s := game.ServeKillable(t, program.Path(t), dir, flags...)
	p.Fill(t, s.Addr, []string{dir}, "first", "second")
	s.Admin(t, "checkpoint", "now")
	s.Kill(t)

	flags = append(flags, "--backup-url", store, "--backups-kept", "1")
	s = game.ServeKillable(t, program.Path(t), dir, append(flags, "--backup-interval", "2s")...)
	program.Await(t, "there is a backup", func() error { return checkOutput(t, 0, "true", "backup", "list", store) })
	p.Truncate(t, dir)
	changePlayers(t, p, s)
	withGaps := map[string]bool{}
	program.Eventually(t, "three backups are missing the periods", func() bool {
		markers, _ := filepath.Glob(filepath.Join(store, "*.gaps"))
		for _, name := range markers {
			withGaps[name] = true
		}
		return len(withGaps) >= 3
	})
	program.Await(t, "the list names the period", func() error {
		return checkOutput(t, 0, p.Name("first"), "backup", "list", store)
	})
	s.Kill(t)

	s = game.ServeKillable(t, program.Path(t), dir, flags...)
	program.Await(t, "the damage is found again", func() error {
		_, _ = p.Top(t, s.Addr, "first")
		_, _ = p.Top(t, s.Addr, "second")
		return checkOutput(t, 0, "would restore "+p.Name("second"),
			periodArgs(s.AdminFlags(), "restore", store, "--dry-run")...)
	})
	s.Admin(t, "checkpoint", "now")
	s.Admin(t, "checkpoint", "now")
	s.Admin(t, "period", "restore", "--checkpoint", "--board", "first")
	s.Admin(t, "period", "restore", store)
	p.AwaitTop(t, s.Addr, "first", game.TopChanged)
	p.AwaitTop(t, s.Addr, "second", game.TopChanged)
}

func TestPeriodsThatNoReplicaCanRead(t *testing.T) {
	t.Parallel()
	p := game.NewPeriods(t)
	c := program.StartCluster(t, program.Options{Flags: p.Flags, Bootstrap: []string{"--shards", "1"}})
	var dirs []string
	for _, n := range c.Nodes {
		dirs = append(dirs, n.Dir())
	}
	first, last := c.Nodes[0], c.Nodes[2]
	online := first.AdminFlags()
	p.Fill(t, first.Addr, dirs, "saved", "lost")
	end := p.End.Format(time.RFC3339)
	file := filepath.Join(t.TempDir(), "before.throng")
	wantOutput(t, 0, "", append([]string{"backup", file}, online...)...)

	last.Kill()
	for _, dir := range dirs {
		p.Truncate(t, dir)
	}
	program.Await(t, "both running nodes have found the damage", func() error {
		_, _ = p.Top(t, first.Addr, "saved")
		_, _ = p.Top(t, first.Addr, "lost")
		return checkOutput(t, 1, "may have the last intact copy",
			periodArgs(online, "abandon", "lost", end, "--yes")...)
	})
	wantOutput(t, 1, "the running cluster must abandon",
		periodArgs([]string{"--data-dir", last.Dir()}, "abandon", "lost", end, "--yes", "--ignore-unavailable")...)
	wantOutput(t, 0, "deleted", periodArgs(online, "abandon", "lost", end, "--yes", "--ignore-unavailable")...)
	program.Await(t, "the other period is restored", func() error {
		return checkOutput(t, 0, "restored "+p.Name("saved"), periodArgs(online, "restore", file)...)
	})
	program.Must(t, last.Rejoin(t.Context()))
	program.Await(t, "all replicas are equal", func() error {
		return checkOutput(t, 0, "", append([]string{"admin", "verify"}, online...)...)
	})
	program.Await(t, "no period is damaged", func() error {
		return checkOutput(t, 0, "no period is damaged", periodArgs(online, "list")...)
	})
	p.AwaitTop(t, last.Addr, "saved", game.TopAtFirst)
}
