package upgrade_test

import (
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/thronggrid/throng/bench/process/program"
	"github.com/thronggrid/throng/cmd/internal/e2e/game"
)

// The release of feature level 6 exits when a command needs a damaged period, and again when it replays that command.
func TestDirectoryThatADamagedPeriodKeptDown(t *testing.T) {
	t.Parallel()
	old := olderRelease(t, 6)
	p := game.NewPeriods(t)
	flags := append(p.Flags, "--shards", "1")
	file := filepath.Join(t.TempDir(), "before.throng")
	s := game.ServeKillable(t, old, t.TempDir(), flags...)
	p.Fill(t, s.Addr, []string{s.Dir}, "saved", "lost")
	end := p.End.Format(time.RFC3339)
	s.Admin(t, "backup", file)
	// Without a current score, the ban fails on a query, before any command.
	p.Play(t, s.Addr, "saved")
	p.Play(t, s.Addr, "lost")
	p.Truncate(t, s.Dir)
	_ = exec.Command(old, append([]string{"admin", "user", "shadow", "eve"}, s.AdminFlags()...)...).Run()
	s.AwaitExit(t)
	out, err := exec.CommandContext(t.Context(), old, program.ServeArgs(s.Dir, flags...)...).CombinedOutput()
	if err == nil || !strings.Contains(string(out), "damaged") {
		t.Fatalf("the old release did not fail to start: %v\n%s", err, out)
	}
	const banned = "ren dan ann filler"

	t.Run("online", func(t *testing.T) {
		dir := filepath.Join(t.TempDir(), "data")
		program.Must(t, exec.Command("cp", "-a", s.Dir, dir).Run())
		s := game.ServeKillable(t, program.Path(t), dir, flags...)
		program.Login(t, s.Addr, "a-new-player")
		s.Admin(t, "user", "shadow", "eve") // the old release may have stopped between the boards
		s.Admin(t, "period", "restore", file)
		s.Kill(t)
		s = game.ServeKillable(t, program.Path(t), dir, flags...)
		p.AwaitTop(t, s.Addr, "lost", banned)
		p.AwaitTop(t, s.Addr, "saved", banned)
	})

	// The old release can start again, so neither the format nor the feature level was raised.
	t.Run("offline", func(t *testing.T) {
		program.Run(t, "admin", "period", "restore", file, "--board", "saved", "--data-dir", s.Dir)
		program.Run(t, "admin", "period", "abandon", "lost", end, "--yes", "--data-dir", s.Dir)
		s := game.ServeKillable(t, old, s.Dir, flags...)
		s.Admin(t, "user", "shadow", "eve")
		p.AwaitTop(t, s.Addr, "saved", banned)
		p.AwaitTop(t, s.Addr, "lost", "")
	})
}
