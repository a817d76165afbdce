package cluster_test

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/thronggrid/throng/bench/process"
	"github.com/thronggrid/throng/bench/process/program"
	"github.com/thronggrid/throng/cmd/internal/secret"
)

// TestAStartSaysWhatItWaitsFor restarts a node that cannot rejoin its cluster. Both throng health and throng admin
// status must report the cause and a remedy.
func TestAStartSaysWhatItWaitsFor(t *testing.T) {
	t.Parallel()
	places := []process.Place{program.FreePlace(t), program.FreePlace(t)}
	first, dir := t.TempDir(), t.TempDir()
	found := []string{"--peer-addr", places[0].Peer, "--bootstrap"}
	args := []string{"--http-addr", places[1].HTTP, "--peer-addr", places[1].Peer,
		"--cluster-secret-file", filepath.Join(first, secret.Cluster.Base)}
	t.Run("only one has a certificate", func(t *testing.T) {
		program.Serve(t, first, found...)
		t.Run("it joins", func(t *testing.T) {
			program.Serve(t, dir, append([]string{"--join", places[0].Peer}, args...)...)
		})
		waits(t, places[1].HTTP, dir, append(program.PeerCertificate(t), args...),
			"node 1 ("+places[0].Peer+") is unreachable: ", "peer_tls_ca_file")
	})
	t.Run("the majority is gone", func(t *testing.T) {
		waits(t, places[1].HTTP, dir, args, "majority of its nodes",
			"node 1 ("+places[0].Peer+") is unreachable: nothing is listening at the address",
			"if a majority is permanently lost, see 'throng admin recover'")
	})
}

// waits starts a node that cannot become ready, and waits until that node reports the reason.
func waits(t *testing.T, http, dir string, args []string, want ...string) {
	t.Helper()
	cmd := exec.Command("throng", program.ServeArgs(dir, args...)...)
	cmd.Stderr = os.Stderr
	wait, err := program.StartChild(cmd)
	if err != nil {
		t.Fatal(err)
	}
	defer func() {
		cmd.Process.Kill()
		wait()
	}()
	for _, ask := range []string{"health --ready", "admin status --admin-token-file " +
		filepath.Join(dir, secret.Admin.Base)} {
		program.Await(t, ask+" reports the reason", func() error {
			said, err := exec.Command("throng", append(strings.Fields(ask), "--http-addr", http)...).CombinedOutput()
			if err == nil {
				return fmt.Errorf("it succeeds:\n%s", said)
			}
			for _, text := range want {
				if !strings.Contains(string(said), text) {
					return fmt.Errorf("it does not say %q, %w:\n%s", text, err, said)
				}
			}
			return nil
		})
	}
}
