package upgrade_test

import (
	"errors"
	"fmt"
	"os/exec"
	"testing"

	"github.com/thronggrid/throng/bench/process/program"
)

// The commits of earlier releases. This version must read their data and run in one cluster with them.
// TestReleasedData covers the data formats of the releases in between too.
const (
	firstRelease = "f600ec8"  // feature level 1
	lastRelease  = "d3e51e44" // feature level 3
)

const root = "../../../.." // the repository root

// buildRelease builds a release from git history. It fails in a source archive or a shallow clone.
func buildRelease(t *testing.T, release string) (path string, err error) {
	t.Helper()
	if err := exec.Command("git", "-C", root, "cat-file", "-e", release+"^{commit}").Run(); err != nil {
		return "", errors.New("commit " + release + " is not in the history " +
			"here: get all of it with 'git fetch --unshallow', say")
	}
	dir := t.TempDir()
	unpack := exec.Command("sh", "-c", "git -C "+root+" archive "+release+" | tar -x -C "+dir)
	if out, err := unpack.CombinedOutput(); err != nil {
		return "", fmt.Errorf("unpack the release: %w: %s", err, out)
	}
	return build(t, dir), nil
}

// build compiles throng from the source directory. The result is an ordinary binary, whereas the binary that other
// tests use (program.Path) simulates a future feature level.
func build(t *testing.T, source string) string {
	t.Helper()
	// Only this test uses the binary, so skip optimisation to compile faster.
	path, err := program.Build(source, "-trimpath", program.Link,
		"-gcflags=github.com/thronggrid/throng/...=-dwarf=false -N -l")
	if err != nil {
		t.Fatal(err)
	}
	return path
}
