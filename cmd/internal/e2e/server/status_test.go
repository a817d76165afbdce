package server_test

import (
	"encoding/json"
	"errors"
	"fmt"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/thronggrid/throng/bench/process/program"
	"github.com/thronggrid/throng/cmd/internal/secret"
	"github.com/thronggrid/throng/grid"
)

// Admin commands treat a single node as a healthy cluster of one, and require its token.
func TestAdminOfSingleNode(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	_, http := program.ServeHTTP(t, dir)
	who := grid.UserID("custom", "player-Ann")
	for command, want := range map[string]string{
		"status": "is OK", "nodes": "live", "shards": "meta", "shards --digests": "digest",
		"level": "that is the newest", "finalise": "nothing to do", "status -o json": `"status":"ok"`,
		"locate slot 17":              "replicas  1",
		"locate board weekly":         fmt.Sprintf("%-10s%d\n", "slot", grid.SlotOf("weekly")),
		"locate room lobby -o json":   fmt.Sprintf(`"slot":%d,`, grid.SlotOf("\x02lobby")),
		"locate user " + who.String(): fmt.Sprintf("%-10s%d\n", "slot", grid.SlotOf(who[:])),
	} {
		args := append(strings.Fields("admin "+command), "--http-addr", http)
		out := string(program.Run(t, append(args, "--admin-token-file", filepath.Join(dir, secret.Admin.Base))...))
		if !strings.Contains(out, want) {
			t.Errorf("%s says:\n%s", command, out)
		}
		if strings.Contains(command, "json") && !json.Valid([]byte(out)) {
			t.Errorf("%s is not JSON: %s", command, out)
		}
	}
	args := strings.Fields("admin status --admin-token-file no --http-addr")
	out, err := exec.Command("throng", append(args, http)...).CombinedOutput()
	if err == nil || !strings.Contains(string(out), "set the file with --admin-token-file") {
		t.Errorf("without a token: %v, %s", err, out)
	}
}

// A node that rejects new data is degraded, and its status shows why.
func TestStatusOfAFullNode(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	_, http := program.ServeHTTP(t, dir, "--disk-free-min", "1000TiB")
	out, err := exec.Command("throng", "admin", "status", "--http-addr", http,
		"--admin-token-file", filepath.Join(dir, secret.Admin.Base)).CombinedOutput()
	var exit *exec.ExitError
	if !errors.As(err, &exit) || exit.ExitCode() != exitDegraded ||
		!strings.Contains(string(out), "its disk has too little space left") {
		t.Errorf("%v: %s", err, out)
	}
}

// A command that is sent to the client port by mistake must report that mistake, for both GET and POST.
func TestAdminAtTheClientPort(t *testing.T) {
	t.Parallel()
	client, _ := program.ServeHTTP(t, t.TempDir())
	for _, args := range [][]string{{"admin", "status"}, {"backup", filepath.Join(t.TempDir(), "b")}} {
		out, err := exec.Command("throng", append(args, "--http-addr", client)...).CombinedOutput()
		if err == nil || !strings.Contains(string(out), "looks like the node's client port") {
			t.Errorf("%s: %v, %s", args, err, out)
		}
	}
}
