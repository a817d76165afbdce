package process

import (
	"cmp"
	"fmt"
	"os"
	"path/filepath"
	"strconv"
	"strings"
)

// Scratch is a temporary directory, locked by the process that uses it. The lock ends with that
// process, so an unlocked directory is known to be abandoned.
type Scratch struct {
	Path string
	lock *os.File
}

// ScratchName is the name prefix of scratch directories.
const ScratchName = "throng-scratch-"

// NewScratch creates a temporary directory in parent, or in os.TempDir if parent is "". It first
// removes abandoned scratch directories there.
func NewScratch(parent string) (*Scratch, error) {
	parent = cmp.Or(parent, os.TempDir())
	removeStale(parent)
	path, err := os.MkdirTemp(parent, ScratchName)
	if err != nil {
		return nil, fmt.Errorf("create the benchmark's directory: %w; choose another with --dir",
			err)
	}
	// Other processes will not remove the directory before we lock it, because removeStale skips
	// empty directories. A locking error is harmless: if locks do not work here, removeStale
	// removes nothing.
	lock, _ := lockDir(path, true)
	return &Scratch{path, lock}, nil
}

// Dir creates a subdirectory.
func (s *Scratch) Dir(name string) (string, error) {
	path := filepath.Join(s.Path, name)
	if err := os.Mkdir(path, 0o700); err != nil {
		return "", fmt.Errorf("create the benchmark's directory: %w", err)
	}
	return path, nil
}

// Close removes the directory and its contents.
func (s *Scratch) Close() error {
	defer s.lock.Close()
	if err := os.RemoveAll(s.Path); err != nil {
		return fmt.Errorf("remove the benchmark's directory: %w", err)
	}
	return nil
}

// removeStale unmounts and removes abandoned scratch directories in parent, ignoring errors.
func removeStale(parent string) {
	all, _ := os.ReadDir(parent)
	for _, x := range all {
		if !strings.HasPrefix(x.Name(), ScratchName) {
			continue
		}
		path := filepath.Join(parent, x.Name())
		lock, err := lockDir(path, false)
		if err != nil {
			continue // the directory is in use, or belongs to another user
		}
		// Skip an empty directory, which its creator may be about to lock.
		if left, _ := os.ReadDir(path); len(left) > 0 {
			unmountBelow(path)
			os.RemoveAll(path)
		}
		lock.Close()
	}
}

// unmountBelow unmounts every mount below dir, even if it is in use.
func unmountBelow(dir string) {
	dir, err := filepath.Abs(dir)
	if err == nil {
		dir, err = filepath.EvalSymlinks(dir)
	}
	table, readErr := os.ReadFile("/proc/self/mounts")
	if err != nil || readErr != nil {
		return
	}
	for line := range strings.Lines(string(table)) {
		// The second field is the mount point, with spaces escaped as \040.
		_, rest, _ := strings.Cut(line, " ")
		at, _, _ := strings.Cut(rest, " ")
		if at, err = strconv.Unquote(`"` + at + `"`); err == nil && strings.HasPrefix(at, dir+"/") {
			_ = unmount(at) // best effort
		}
	}
}
