package server_test

import (
	"bufio"
	"crypto/rand"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/thronggrid/throng/bench/process/program"
	"github.com/thronggrid/throng/cmd/internal/cli/exit"
	"github.com/thronggrid/throng/cmd/internal/secret"
	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/leaderboard"
	"github.com/thronggrid/throng/shard"
)

// operator runs commands against one node.
type operator struct {
	*testing.T
	addr, dir string
}

func (o operator) command(line string) *exec.Cmd {
	return exec.Command("throng", append(strings.Fields(line), "--http-addr", o.addr,
		"--admin-token-file", filepath.Join(o.dir, secret.Admin.Base))...)
}

func (o operator) wants(line string, code int, text string) {
	o.Helper()
	cmd := o.command(line)
	said, _ := cmd.CombinedOutput()
	if got := cmd.ProcessState.ExitCode(); got != code || !strings.Contains(string(said), text) {
		o.Errorf("%s: exit code %d, %s, want %d and %q", line, got, said, code, text)
	}
}

func TestWorkThatDoesNotFitIsRefused(t *testing.T) {
	t.Parallel()
	mount := mountSmall(t, "size=128m")
	data := filepath.Join(mount, "data")
	addr, http := program.ServeHTTP(t, data, "--shards", "2", "--disk-free-min", "20MiB", "--ballast-bytes", "1MiB")
	c := program.DialBackend(t, addr, data)
	_, err := c.CreateBoard(t.Context(), leaderboard.CreateRequest{Board: "b"})
	program.Must(t, err)
	submit := func(owner byte) {
		var noise strings.Builder // a backup cannot compress it
		for noise.Len() < 30_000 {
			noise.WriteString(rand.Text())
		}
		_, err := c.Submit(t.Context(),
			leaderboard.SubmitRequest{Board: "b", Owner: grid.ID{1, owner}, Score: 1, Metadata: noise.String()})
		program.Must(t, err)
	}
	for owner := range byte(100) {
		submit(owner)
	}
	usage, err := vfs.Default.GetDiskUsage(mount)
	program.Must(t, err, os.WriteFile(filepath.Join(mount, "filler"), make([]byte, usage.AvailBytes-25<<20), 0o600))

	o := operator{t, http, data}
	const figures = "24.0 MiB must stay free (disk_free_min is 20.0 MiB)"
	source := shard.NewTable(2).Shard(grid.SlotOf("b"))
	for _, flag := range []string{"--dry-run", "--yes"} {
		o.wants(fmt.Sprint("admin reshard --remove-shard ", source, " ", flag), exit.Failed, figures)
	}
	backups := filepath.Join(mount, "backups")
	program.Must(t, os.Mkdir(backups, 0o700))
	o.wants("backup "+filepath.Join(backups, "a.throng"), exit.Failed, figures)
	if left, _ := os.ReadDir(backups); len(left) > 0 {
		t.Errorf("the backup left %v", left)
	}
	o.wants("backup "+filepath.Join(t.TempDir(), "a.throng"), 0, "")
	submit(200)
}

func TestPausesAndCancellationsAreReported(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	_, addr := program.ServeHTTP(t, dir, "--shards", "2")
	o := operator{t, addr, dir}
	o.wants("admin pause", 0, "none is in progress")
	o.wants("admin status", 0, "the next reshard will wait")
	o.wants("admin reshard --slots 0-9 --to 1 --yes", 0, "but paused")
	o.wants("admin status", 0, "a reshard is paused")
	o.wants("admin status -o json", 0, `"reshard_paused"`)

	watch := o.command("admin watch")
	pipe, err := watch.StdoutPipe()
	watch.Stderr = watch.Stdout
	program.Must(t, err, watch.Start())
	out := bufio.NewReader(pipe)
	_, err = out.ReadString('\n')
	program.Must(t, err)
	o.wants("admin cancel", 0, "still paused")
	rest, _ := io.ReadAll(out)
	_ = watch.Wait()
	if code := watch.ProcessState.ExitCode(); code != exit.Failed || !strings.Contains(string(rest), "was cancelled") {
		t.Errorf("watch ended with %d and %q", code, rest)
	}
	o.wants("admin resume", 0, "none is in progress")
}
