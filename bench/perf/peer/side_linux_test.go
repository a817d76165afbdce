package peer

import (
	"context"
	"fmt"
	"os"
	"os/exec"
	"strings"
	"testing"

	"github.com/thronggrid/throng/bench/needs"
	"github.com/thronggrid/throng/bench/runner"
)

// TestIOThreadsRunOnlyInTheirTurn checks that Valkey's idle I/O threads take no core from the server being measured.
func TestIOThreadsRunOnlyInTheirTurn(t *testing.T) {
	_, err := exec.LookPath("valkey-server")
	needs.Met(t, err)
	o := Defaults()
	o.Beside = "valkey-server"
	var got []string
	_, err = runner.Do(t.Context(), "", runner.Config{}, func(ctx context.Context, r *runner.Runner) error {
		b := &bench{Runner: r, options: &o}
		err := b.startPeers(ctx)
		for i := 0; i < len(b.peers) && err == nil; i++ {
			err = b.alone(b.peers[i], func() error {
				stat, err := os.ReadFile(fmt.Sprintf("/proc/%d/stat", b.peers[2].child.PID()))
				got = append(got, fmt.Sprint(strings.Contains(string(stat), ") T ")))
				return err
			})
		}
		return err
	})
	if stopped := strings.Join(got, " "); stopped != "true true false" || err != nil {
		t.Errorf("suspended during each server's turn: %s; %v", stopped, err)
	}
}
