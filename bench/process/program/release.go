package program

import (
	"fmt"
	"os/exec"
	"path/filepath"
	"testing"

	"github.com/thronggrid/throng/bench/needs"
	"github.com/thronggrid/throng/grid"
)

// LastRelease is the feature level of the last release.
const LastRelease = len(grid.FeatureLevels) - 1

// Released copies a folder, or "" for everything, from the release with the given feature level.
// It returns the copy's path. It needs the Git history, which a shallow clone does not have.
func Released(t testing.TB, level int, folder string) string {
	t.Helper()
	commit, dir := grid.FeatureLevels[level-1].Released, t.TempDir()
	file := filepath.Join(t.TempDir(), "release.tar")
	archive := exec.Command("git", "-C", Root(t), "archive", "-o", file, commit+":"+folder)
	if out, err := archive.CombinedOutput(); err != nil {
		needs.Met(t, fmt.Errorf("read commit %s (try 'git fetch --unshallow'): %w: %s", commit, err, out))
	}
	Must(t, exec.Command("tar", "-xf", file, "-C", dir).Run())
	return dir
}
