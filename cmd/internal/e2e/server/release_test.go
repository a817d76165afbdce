package server_test

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"syscall"
	"testing"

	"github.com/thronggrid/throng/bench/needs"
	"github.com/thronggrid/throng/bench/process/program"
)

// repo is the root of the repository.
const repo = "../../../.."

// nobody is the id of a Unix user that owns no files.
const nobody = 7400

// TestRelease checks that the release binary serves and passes its health check as a non-root user in an empty chroot,
// like the container image.
func TestRelease(t *testing.T) {
	if os.Getuid() != 0 {
		needs.Met(t, errors.New("chroot requires root"))
	}
	t.Parallel()
	jail, err := os.MkdirTemp("", "throng-release-") // other users cannot access t.TempDir
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { os.RemoveAll(jail) })
	if err := os.Link(program.Path(t), filepath.Join(jail, "throng")); err != nil {
		t.Fatal(err)
	}
	data := filepath.Join(jail, "data")
	if err := os.Mkdir(data, 0o700); err != nil {
		t.Fatal(err)
	}
	if err := os.Chown(data, nobody, nobody); err != nil {
		t.Fatal(err)
	}
	if err := os.Chmod(jail, 0o555); err != nil {
		t.Fatal(err)
	}
	inside := func(args ...string) *exec.Cmd {
		cmd := exec.Command("/throng", args...)
		cmd.Dir, cmd.Env, cmd.Stderr = "/", []string{}, os.Stderr
		cmd.SysProcAttr = &syscall.SysProcAttr{
			Chroot: jail, Credential: &syscall.Credential{Uid: nobody, Gid: nobody},
		}
		return cmd
	}
	checkReleaseVersion(t, inside("version", "-o", "json"))
	if said, err := inside("--version").Output(); err != nil || string(said) != "throng "+program.Version+"\n" {
		t.Errorf("--version says %q, %v", said, err)
	}
	checkReleaseServes(t, inside)
}

func checkReleaseVersion(t *testing.T, cmd *exec.Cmd) {
	t.Helper()
	out, err := cmd.Output()
	var v struct{ Version string }
	if err != nil || json.Unmarshal(out, &v) != nil || v.Version != program.Version {
		t.Errorf("version: %s, %v", out, err)
	}
}

func checkReleaseServes(t *testing.T, inside func(...string) *exec.Cmd) {
	t.Helper()
	addr, _ := program.StartCommand(t, inside(program.ServeArgs("/data", "--http-addr", "127.0.0.1:0",
		"--memory-limit", "1GiB")...)) // without /proc, the memory size cannot be detected
	if _, http, found := strings.Cut(addr, " http="); !found {
		t.Errorf("it serves at %s", addr)
	} else if out, err := inside("health", "--ready", "--http-addr", http).Output(); err != nil {
		t.Errorf("health: %s, %v", out, err)
	}
}

// TestUnit checks that systemd accepts throng.service and its drop-in file for clusters. The test does not install the
// program.
func TestUnit(t *testing.T) {
	analyze, err := exec.LookPath("systemd-analyze")
	needs.Met(t, err)
	unit, err := os.ReadFile(filepath.Join(repo, "docs/deploy/systemd/throng.service"))
	if err != nil {
		t.Fatal(err)
	}
	want := fmt.Sprintf("RestartPreventExitStatus=%d %d\n", exitUsage, exitDisk)
	if !bytes.Contains(unit, []byte(want)) {
		t.Errorf("the unit does not say %q", want)
	}
	dir := t.TempDir()
	file := filepath.Join(dir, "throng.service")
	unit = bytes.ReplaceAll(unit, []byte("/usr/local/bin/throng"), []byte("/bin/sh"))
	if err := os.WriteFile(file, unit, 0o600); err != nil {
		t.Fatal(err)
	}
	more := "throng.service.d" // systemd's drop-in directory for the unit
	if err := os.CopyFS(filepath.Join(dir, more),
		os.DirFS(filepath.Join(repo, "docs/deploy/systemd", more))); err != nil {
		t.Fatal(err)
	}
	if out, err := exec.Command(analyze, "verify", file).CombinedOutput(); err != nil || len(out) > 0 {
		t.Errorf("%v\n%s", err, out)
	}
}
