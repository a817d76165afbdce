package node

import (
	"errors"
	"fmt"
	"io/fs"
	"net"
	"os"
	"path/filepath"
	"strings"
	"syscall"
	"testing"

	"github.com/thronggrid/throng/bench/process/program"
	"github.com/thronggrid/throng/cmd/internal/node/offline"
	"github.com/thronggrid/throng/cmd/internal/secret"
)

// TestWhatCannotBeReadIsNotMissing checks that the node never treats an unreadable file, here a symlink loop, as
// missing and replaces it.
func TestWhatCannotBeReadIsNotMissing(t *testing.T) {
	dir := t.TempDir()
	names := []string{"server.key", "token.keys", "admin.token", "log.facts", "records", "today.throng", "node-1", "n1"}
	for _, name := range names {
		program.Must(t, os.Symlink(name, filepath.Join(dir, name)))
	}
	c := configIn(dir)
	n := &Node{config: c, log: quiet}
	for what, f := range map[string]func() error{
		"a start":            n.readSecrets,
		"the admin token":    n.readAdmin,
		"a first node":       func() error { _, err := n.firstKeys(); return err },
		"the cluster's keys": func() error { return writeSecret(filepath.Join(dir, "server.key"), "another") },
		"a backup of keys":   func() error { _, err := secret.ReadForBackup(dir); return err },
		"a backup at rest": func() error {
			_, err := offline.Backup(t.Context(), dir, offline.BackupOptions{Keys: true})
			return err
		},
	} {
		err := f()
		if !errors.Is(err, syscall.ELOOP) || strings.Contains(err.Error(), "is not") {
			t.Errorf("%s: %v", what, err)
		}
	}
	for _, name := range names {
		if to, err := os.Readlink(filepath.Join(dir, name)); err != nil || to != name {
			t.Errorf("%s was changed: %q, %v", name, to, err)
		}
	}
}

// TestPermissionAdvice checks that ownership advice is added to permission errors for files, but not for ports.
func TestPermissionAdvice(t *testing.T) {
	file := &fs.PathError{Op: "open", Path: "data/LOCK", Err: syscall.EACCES}
	if err := withAdvice(file); !errors.Is(err, syscall.EACCES) || !strings.Contains(err.Error(), "chown -R") {
		t.Errorf("a file: %v", err)
	}
	port := &net.OpError{Op: "listen", Net: "tcp", Err: os.NewSyscallError("bind", syscall.EACCES)}
	if err := withAdvice(port); err != error(port) {
		t.Errorf("a port: %v", err)
	}
}

// Advice to free disk space is added only to ENOSPC errors.
func TestAStartWithoutSpaceSaysWhatToDo(t *testing.T) {
	full := fmt.Errorf("write the manifest: %w", syscall.ENOSPC)
	if err := withAdvice(full); !errors.Is(err, syscall.ENOSPC) ||
		!strings.Contains(err.Error(), "free space on the disk") {
		t.Errorf("a full disk: %v", err)
	}
	other := errors.New("the disk is broken")
	if err := withAdvice(other); err != other {
		t.Errorf("another error: %v", err)
	}
}
