//go:build planted

package bench

import (
	"testing"

	"github.com/thronggrid/throng/bench/faults/nemesis"
	"github.com/thronggrid/throng/bench/runner"
)

// The nemesis detects each bug that can be deliberately compiled into the server. Building these servers is slow, so
// only the suite mutants-nemesis runs this test.
func TestPlantedBugIsFound(t *testing.T) {
	for _, name := range nemesis.Bugs() {
		t.Run(name, func(t *testing.T) { findPlanted(t, name) })
	}
}

func findPlanted(t *testing.T, name string) {
	o := nemesis.Defaults()
	// A run ends when it finds the bug, usually within a few faults.
	o.Nodes, o.Minutes, o.Clients, o.Seed = 3, 20, 3, 1
	o.Break, o.ReadCheckpoint = name, readCheckpoint
	c := runner.Config{Progress: t.Output()}
	c.Dir = t.TempDir()
	r, err := runner.Do(t.Context(), "nemesis", c, o.Run)
	if err != nil {
		t.Fatal(err)
	}
	found := false
	for _, c := range r.Checks {
		found = found || c.Name == "the planted bug was found" && c.OK
	}
	if !found || r.OK {
		t.Errorf("%+v", r.Checks)
	}
}
