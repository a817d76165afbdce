// Package datadir defines the file names in a node's data directory, and finds the process that has
// such a directory open. The secret files are defined in package secret.
package datadir

import (
	"errors"
	"fmt"
	"io/fs"
	"log/slog"
	"net"
	"os"
	"os/user"
	"path/filepath"
	"runtime"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/thronggrid/throng/durable/disk"
)

// The files and subdirectories of a data directory.
const (
	Lock        = "LOCK"          // locked by the running node
	Log         = "log"           // the log of all shards
	LogMarks    = "log.facts"     // records which log entries were acknowledged
	Records     = "records"       // the record tables
	RecordsMark = "records.facts" // records the last acknowledged transaction
	Snapshots   = "snapshots"     // the snapshots of all shards
	Segments    = "segments"      // the closed periods that the snapshots refer to
	Swap        = "swap"          // temporary copies of state that has left memory
	Backups     = "backups"       // the backup from before a migration, unless backup_url is set
	Events      = "events"        // events waiting for delivery

	AuditBacklog = "audit-backlog.json" // audit entries waiting to be replicated
)

// Running reports whether a node has dataDir open. It also returns " (process N)" for use in
// messages, or "" if the process id is unknown.
func Running(dataDir string) (process string, runs bool, err error) {
	number, runs, err := disk.LockHolder(filepath.Join(dataDir, Lock))
	if number > 0 {
		process = fmt.Sprintf(" (process %d)", number)
	}
	return process, runs, err
}

// PIDFile is the file in the data directory that holds the node's process id. A killed node leaves
// it behind, and the next start removes it.
const PIDFile = "throng.pid"

// RemoveStalePID removes a stale PID file, because the id may now belong to another process.
func RemoveStalePID(dataDir string) {
	if _, runs, err := Running(dataDir); err == nil && !runs {
		_ = os.Remove(filepath.Join(dataDir, PIDFile))
	}
}

// WritePID writes PIDFile and returns a function that removes it. A failure, such as a full disk,
// is only logged.
func WritePID(log *slog.Logger, dataDir string) (forget func()) {
	name := filepath.Join(dataDir, PIDFile)
	f, err := disk.Owned(vfs.Default, dataDir).Create(name, vfs.WriteCategoryUnspecified)
	if err == nil {
		_, err = fmt.Fprintln(f, os.Getpid())
		err = errors.Join(err, f.Close())
	}
	if err != nil {
		log.Warn("failed to write the PID file", "error", err)
		return func() {}
	}
	return func() { _ = os.Remove(name) }
}

// WithOwnerAdvice adds a remedy to a file permission error, and returns other errors unchanged.
func WithOwnerAdvice(err error) error {
	if !errors.Is(err, fs.ErrPermission) || errors.As(err, new(*net.OpError)) {
		return err
	}
	command := "chown -R"
	if runtime.GOOS == "windows" {
		command = "icacls DIR /grant USER:(OI)(CI)F /T"
	}
	return fmt.Errorf("%w; throng runs as %s: run it as the owner of the data, or make %[2]s the "+
		"owner (%s)", err, whoami(), command)
}

// whoami names the user who runs this process.
func whoami() string {
	if u, err := user.Current(); err == nil {
		return u.Username
	}
	return fmt.Sprintf("user %d", os.Getuid())
}
