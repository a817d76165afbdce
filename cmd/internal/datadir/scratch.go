package datadir

import (
	"crypto/rand"
	"os"
	"path/filepath"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/thronggrid/throng/grid/core/clock"
	"github.com/thronggrid/throng/shard/host"
)

// Scratch returns a new place in the system's temporary directory, for a command that reads a
// backup and has no data directory.
func Scratch() host.Scratch {
	dir := filepath.Join(os.TempDir(), "throng-"+rand.Text())
	return host.Scratch{FS: vfs.Default, Dir: dir, Clock: clock.Real()}
}
