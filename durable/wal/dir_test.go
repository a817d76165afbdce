package wal

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/cockroachdb/pebble/v2/vfs"
)

// If the lock file cannot be opened, the error must not claim that another process holds the lock.
func TestALockThatCannotBeOpenedIsNobodys(t *testing.T) {
	dir := t.TempDir()
	must(t, os.Mkdir(filepath.Join(dir, lockName), 0o700))
	_, err := LockDir(vfs.Default, dir)
	if err == nil || strings.Contains(err.Error(), "another throng") {
		t.Errorf("a directory in its place: %v", err)
	}
	must(t, os.Remove(filepath.Join(dir, lockName)))
	lock, err := LockDir(vfs.Default, dir)
	must(t, err)
	_, err = LockDir(vfs.Default, dir)
	if err == nil || !strings.Contains(err.Error(), "another throng") {
		t.Errorf("a lock that is held: %v", err)
	}
	must(t, lock.Close())
}
