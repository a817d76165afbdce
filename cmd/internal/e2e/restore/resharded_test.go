package restore_test

import (
	"fmt"
	"path/filepath"
	"testing"

	"github.com/thronggrid/throng/bench/process/program"
	"github.com/thronggrid/throng/cmd/internal/e2e/game"
)

// The node has not restarted since the reshard, and its first shard is gone.
func TestBackupsOfAReshardedSingleNode(t *testing.T) {
	t.Parallel()
	const players = 20
	dir := t.TempDir()
	s := game.ServeKillable(t, program.Path(t), dir, "--shards", "2")
	for i := range players {
		program.Login(t, s.Addr, fmt.Sprint("player-", i))
	}
	for _, change := range [][]string{{"--add-shards", "1"}, {"--remove-shard", "0"}} {
		s.Admin(t, append([]string{"reshard", "--yes"}, change...)...)
		s.Admin(t, "watch")
	}
	program.Eventually(t, "the first shard is deleted", func() bool {
		return checkOutput(t, 0, "2 of 2", append([]string{"admin", "status"}, s.AdminFlags()...)...) == nil
	})
	online := filepath.Join(t.TempDir(), "online.throng")
	offline := filepath.Join(t.TempDir(), "offline.throng")
	s.Admin(t, "backup", online)
	s.Kill(t)
	program.Run(t, "backup", "--data-dir", dir, offline)

	for _, file := range []string{online, offline} {
		restored := game.Serve(t, program.Path(t), game.Restore(t, file))
		for i := range players {
			restored.Admin(t, "user", "show", fmt.Sprint("player-", i))
		}
	}
}
