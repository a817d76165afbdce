package game

import (
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/thronggrid/throng/bench/process"
	"github.com/thronggrid/throng/bench/process/program"
	"github.com/thronggrid/throng/cmd/internal/datadir"
	"github.com/thronggrid/throng/cmd/internal/secret"
)

// Server is a node that keeps its keys in its data directory.
type Server struct {
	Node
	Dir     string
	HTTP    string
	Process *os.Process
}

// Serve runs a throng program on a data directory until the test ends.
func Serve(t testing.TB, throng, dir string, flags ...string) Server {
	t.Helper()
	return serve(t, program.StartCommand, throng, dir, flags)
}

// ServeKillable is like Serve, but the server may crash or be killed.
func ServeKillable(t testing.TB, throng, dir string, flags ...string) Server {
	t.Helper()
	return serve(t, startKillable, throng, dir, flags)
}

func startKillable(t testing.TB, cmd *exec.Cmd) (string, *os.Process) {
	t.Helper()
	child, ready, err := process.AwaitServer(t.Context(), func(line func(string)) (*process.Process, error) {
		return process.Launch(cmd, nil, line)
	})
	program.Must(t, err)
	t.Cleanup(child.Kill)
	return strings.TrimPrefix(ready, "ready client="), cmd.Process
}

func serve(
	t testing.TB, start func(testing.TB, *exec.Cmd) (string, *os.Process), throng, dir string, flags []string,
) Server {
	t.Helper()
	args := program.ServeArgs(dir, "--http-addr", "127.0.0.1:0", "--chat-tail-bytes", "4KiB",
		"--ballast-bytes", "1MiB", "--log-level", "warn")
	cmd := exec.Command(throng, append(args, flags...)...)
	cmd.Stderr = t.Output()
	ready, child := start(t, cmd)
	key, err := secret.Server.Read(filepath.Join(dir, secret.Server.Base))
	program.Must(t, err)
	addrs := strings.Fields(ready)
	return Server{Node{addrs[0], key}, dir, strings.TrimPrefix(addrs[1], "http="), child}
}

// Admin runs a subcommand of throng admin, which must succeed.
func (s Server) Admin(t testing.TB, args ...string) string {
	t.Helper()
	return s.run(t, append([]string{"admin"}, args...)...)
}

// AdminFlags returns the flags that direct a command to the server's admin port.
func (s Server) AdminFlags() []string {
	return []string{"--http-addr", s.HTTP, "--admin-token-file", filepath.Join(s.Dir, secret.Admin.Base)}
}

func (s Server) run(t testing.TB, args ...string) string {
	t.Helper()
	return string(program.Run(t, slices.Concat(args, s.AdminFlags())...))
}

// AwaitArchive waits until all chat messages are in the record tables.
func (s Server) AwaitArchive(t testing.TB) {
	t.Helper()
	program.Eventually(t, "all messages are archived", func() bool {
		return program.Scrape(t, s.HTTP).Values["throng_unarchived_messages"] == 0
	})
}

// Restore restores a backup file and returns the new data directory.
func Restore(t testing.TB, file string) string {
	t.Helper()
	dir := filepath.Join(t.TempDir(), "data")
	program.Run(t, "restore", "--data-dir", dir, file)
	return dir
}

// Kill ends the server with SIGKILL, and waits until its data directory is free.
func (s Server) Kill(t testing.TB) {
	t.Helper()
	_ = s.Process.Kill() // it may have exited
	s.AwaitExit(t)
}

// AwaitExit waits until the server has released its data directory.
func (s Server) AwaitExit(t testing.TB) {
	t.Helper()
	program.Eventually(t, "the server has exited", func() bool {
		_, runs, err := datadir.Running(s.Dir)
		return err == nil && !runs
	})
}
