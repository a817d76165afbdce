package nemesis

import (
	"context"
	"os"
	"path/filepath"
	"testing"
	"time"

	"github.com/thronggrid/throng/bench/mutant"
)

func TestBugsExist(t *testing.T) {
	for _, b := range bugs() {
		if _, err := mutant.Overlay(t.TempDir(), b.name); err != nil {
			t.Error(err)
		}
	}
}

// Interrupting the compilation of a server with a planted bug leaves no files outside the build directory.
func TestBuildInterrupted(t *testing.T) {
	dir, temp := t.TempDir(), t.TempDir()
	t.Setenv("TMPDIR", temp)
	ctx, cancel := context.WithCancel(t.Context())
	ended := make(chan error, 1)
	go func() {
		_, err := build(ctx, dir, "ack-early", nil)
		ended <- err
	}()
	for len(ended) == 0 {
		if started, _ := filepath.Glob(filepath.Join(dir, "go-build*")); len(started) > 0 {
			break
		}
		time.Sleep(time.Millisecond)
	}
	cancel()
	if err := <-ended; err == nil || names(t, temp) > 0 {
		t.Errorf("%v; %d files are left", err, names(t, temp))
	}
}

func names(t *testing.T, dir string) int {
	t.Helper()
	all, err := os.ReadDir(dir)
	if err != nil {
		t.Fatal(err)
	}
	return len(all)
}
