package server_test

import (
	"bufio"
	"io/fs"
	"maps"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"syscall"
	"testing"

	"github.com/thronggrid/throng/bench/process/program"
)

// TestRootWorksOnAServicesData runs commands such as backup and restore as root, with a restrictive umask, on another
// user's data directory. That user must still be able to start a node afterwards.
func TestRootWorksOnAServicesData(t *testing.T) {
	needsRoot(t)
	t.Parallel()
	dir := publicDir(t)
	data, restored := filepath.Join(dir, "data"), filepath.Join(dir, "restored")
	for _, d := range []string{data, restored} {
		// Mimic the root of a volume, which has a directory that only root can read.
		program.Must(t, os.Mkdir(d, 0o700), os.Chown(d, nobody, nobody),
			os.Mkdir(filepath.Join(d, "lost+found"), 0o700))
	}
	serveAsNobody(t, dir, data)
	was := contents(t, data)
	for _, line := range []string{
		"backup --with-keys --data-dir data today.throng",
		"restore --data-dir restored today.throng",
		"keys restored/keys",
		"dump data",
		"keys data",
	} {
		if is := contents(t, data); !maps.Equal(is, was) {
			t.Errorf("a read-only command changed the directory before throng %s:\n%v\nbefore:\n%v", line, is, was)
		}
		root := exec.Command("sh", "-c", "umask 077; exec ./throng "+line)
		root.Dir = dir
		if out, err := root.CombinedOutput(); err != nil {
			t.Fatalf("throng %s: %v\n%s", line, err, out)
		}
	}
	killedAsRoot(t, dir, data)
	for _, d := range []string{data, restored} {
		program.Must(t, filepath.WalkDir(d, func(path string, _ fs.DirEntry, err error) error {
			if err != nil || filepath.Base(path) == "lost+found" {
				return err
			}
			info, err := os.Lstat(path)
			if err == nil && info.Sys().(*syscall.Stat_t).Uid != nobody {
				t.Errorf("%s is not the service's", path)
			}
			return err
		}))
		serveAsNobody(t, dir, d)
	}
}

// killedAsRoot starts a node as root on a data directory that belongs to another user, and kills the node.
func killedAsRoot(t *testing.T, dir, data string) {
	t.Helper()
	serve := exec.Command("sh", "-c", "umask 077; exec ./throng serve --data-dir "+data+
		" --client-addr 127.0.0.1:0 --http-addr 127.0.0.1:0")
	serve.Dir = dir
	stdout, err := serve.StdoutPipe()
	program.Must(t, err, serve.Start())
	line, err := bufio.NewReader(stdout).ReadString('\n')
	program.Must(t, err, serve.Process.Kill())
	_ = serve.Wait()
	if !strings.HasPrefix(line, "ready ") {
		t.Errorf("as root it said %q", line)
	}
}

// publicDir returns a world-readable directory that contains the throng binary.
func publicDir(t *testing.T) string {
	t.Helper()
	dir, err := os.MkdirTemp("", "throng-owner-") // other users cannot access t.TempDir
	program.Must(t, err)
	t.Cleanup(func() { os.RemoveAll(dir) })
	from, err := exec.LookPath("throng")
	program.Must(t, err)
	// Copy in a separate process. If this process wrote the file, a concurrently forked child could inherit the open
	// descriptor, and the file could not be executed.
	if out, err := exec.Command("cp", from, filepath.Join(dir, "throng")).CombinedOutput(); err != nil {
		t.Fatalf("%v: %s", err, out)
	}
	program.Must(t, os.Chmod(dir, 0o755), os.Chmod(filepath.Join(dir, "throng"), 0o755))
	return dir
}

// serveAsNobody starts a node as another user, waits until it is ready, and stops it.
func serveAsNobody(t *testing.T, dir, data string) {
	t.Helper()
	t.Run("serves "+filepath.Base(data), func(t *testing.T) {
		serve := exec.Command(filepath.Join(dir, "throng"), program.ServeArgs(data, "--http-addr", "127.0.0.1:0")...)
		serve.Dir, serve.Stderr = dir, os.Stderr
		serve.SysProcAttr = &syscall.SysProcAttr{Credential: &syscall.Credential{Uid: nobody, Gid: nobody}}
		program.StartCommand(t, serve)
	})
}
