package server_test

import (
	"bufio"
	"bytes"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/thronggrid/throng/bench/process/program"
	"github.com/thronggrid/throng/cmd/internal/secret"
	"github.com/thronggrid/throng/durable/disk"
)

// TestServeAlone checks that a second process on the same data directory or port fails without disturbing the first.
func TestServeAlone(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	addr := program.Serve(t, dir)
	if said := program.Refused(t, "--data-dir", dir); !strings.Contains(said, "if another throng is running") {
		t.Errorf("the second process said: %s", said)
	}
	said := program.Refused(t, "--data-dir", t.TempDir(), "--client-addr", addr)
	if !strings.Contains(said, "address already in use") {
		t.Errorf("the second process said: %s", said)
	}
}

// TestServeKeepsShards checks that a restart cannot change the number of shards or replicas.
func TestServeKeepsShards(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	t.Run("make", func(t *testing.T) { program.Serve(t, dir, "--shards", "3") })
	t.Run("keep", func(t *testing.T) { program.Serve(t, dir) })
	for _, flag := range []string{"--shards", "--replicas"} {
		if said := program.Refused(t, "--data-dir", dir, flag, "1"); !strings.Contains(said, "leave "+flag) {
			t.Errorf("with another number it said: %s", said)
		}
	}
}

// limited runs throng serve with the given open file limit until it is ready or exits, and returns its stderr.
func limited(t *testing.T, files int, dir string) string {
	t.Helper()
	var stderr bytes.Buffer
	cmd := exec.Command("sh", "-c", fmt.Sprintf("ulimit -n %d && exec throng serve "+
		"--client-addr 127.0.0.1:0 --http-addr '' --log-format text --data-dir \"$0\"", files), dir)
	cmd.Stderr = &stderr
	stdout, err := cmd.StdoutPipe()
	if err != nil {
		t.Fatal(err)
	}
	if err := cmd.Start(); err != nil {
		t.Fatal(err)
	}
	ready, _ := bufio.NewReader(stdout).ReadString('\n')
	if ready != "" {
		_ = cmd.Process.Signal(os.Interrupt)
	}
	if err := cmd.Wait(); (err == nil) != (ready != "") {
		t.Errorf("with %d files: %q and %v", files, ready, err)
	}
	return stderr.String()
}

// TestServeFiles checks that a low open file limit causes a warning, and a very low one an error.
func TestServeFiles(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	warning := "'ulimit -n 20000'"
	if said := limited(t, 1500, dir); !strings.Contains(said, warning) ||
		!strings.Contains(said, "generated the server key") ||
		!strings.Contains(said, filepath.Join(dir, "server.key")) {
		t.Errorf("output with a low file limit: %s", said)
	}
	said := limited(t, 3000, dir)
	if strings.Contains(said, warning) || strings.Contains(said, "server key") {
		t.Errorf("output with a high file limit and an existing key: %s", said)
	}
	said = limited(t, 900, dir)
	if !strings.Contains(said, "at most 900 open files are allowed") ||
		!strings.Contains(said, warning) {
		t.Errorf("output with too low a file limit: %s", said)
	}
}

// TestAnUnfinishedSecret checks that the next start removes a partly written secret file, and does not mistake it for
// another program's file.
func TestAnUnfinishedSecret(t *testing.T) {
	dir := t.TempDir()
	file := filepath.Join(dir, secret.TempPrefix+"1")
	if err := os.WriteFile(file, []byte(secret.Generate()), 0o600); err != nil {
		t.Fatal(err)
	}
	if disk.Foreign(filepath.Base(file)) {
		t.Error("it counts as a file of somebody else")
	}
	program.Serve(t, dir)
	if _, err := os.Stat(file); !errors.Is(err, fs.ErrNotExist) {
		t.Errorf("it is left after a start: %v", err)
	}
}
