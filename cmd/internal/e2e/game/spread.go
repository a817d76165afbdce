package game

import (
	"fmt"
	"testing"

	"github.com/thronggrid/throng/bench/process"
	"github.com/thronggrid/throng/bench/process/program"
)

// Spread restores a backup file for a cluster whose nodes share the loading. It returns the
// cluster, which the caller starts with StartTogether, and its first node's data directory.
func Spread(
	t testing.TB, file string, nodes int, flags ...string,
) (c *process.Cluster, first string) {
	t.Helper()
	places, err := process.Loopback(nodes)
	program.Must(t, err)
	dir := t.TempDir()
	c, err = process.NewCluster(t.Context(), process.ClusterOptions{Program: program.Path(t),
		Dir: dir, Places: places, Args: flags,
		Found: []string{"--restore-nodes", fmt.Sprint(nodes)}})
	program.Must(t, err)
	t.Cleanup(c.Kill)
	first = process.NodeDir(dir, 1)
	program.Run(t, "restore", "--data-dir", first, file)
	return c, first
}
