package bench

import (
	"bytes"
	"os/exec"
	"testing"

	"github.com/thronggrid/throng/bench/process/program"
)

// TestConsole fails if a new list route gets no data or an invalid request from the benchmark.
func TestConsole(t *testing.T) {
	if testing.Short() {
		t.Skip("it needs PostgreSQL")
	}
	out, err := exec.CommandContext(t.Context(), program.Path(t),
		"bench", "console", "--accounts", "1000", "--seconds", "0.2").CombinedOutput()
	if err != nil || !bytes.Contains(out, []byte("player.search, later pages")) {
		t.Errorf("%v: %s", err, out)
	}
}
