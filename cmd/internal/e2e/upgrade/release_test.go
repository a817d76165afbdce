package upgrade_test

import (
	"testing"

	"github.com/thronggrid/throng/bench/process/program"
)

// lastRelease builds the last release's throng. With the usual flags, it shares every unchanged package with this
// version's build.
func lastRelease(t *testing.T) string {
	t.Helper()
	path, err := program.Build(program.Released(t, program.LastRelease, ""), program.Link)
	program.Must(t, err)
	return path
}

// unoptimisedRelease is a build flag that compiles a release faster.
const unoptimisedRelease = "-gcflags=github.com/thronggrid/throng/...=-dwarf=false -N -l"

// olderRelease builds the release of a feature level. It shares few packages with another build, so it is compiled
// without optimisation, which is faster.
func olderRelease(t *testing.T, level int) string {
	t.Helper()
	path, err := program.Build(program.Released(t, level, ""), program.Link, unoptimisedRelease)
	program.Must(t, err)
	return path
}
