package upgrade_test

import (
	"testing"

	"github.com/thronggrid/throng/bench/process/program"
)

// build compiles throng from the source directory. The result is an ordinary binary, whereas the binary that other
// tests use (program.Path) simulates a future feature level.
func build(t *testing.T, source string) string {
	t.Helper()
	// Only this test uses the binary, so skip optimisation to compile faster.
	path, err := program.Build(source, program.Link, "-gcflags=github.com/thronggrid/throng/...=-dwarf=false -N -l")
	if err != nil {
		t.Fatal(err)
	}
	return path
}
