package postgres

import (
	"bytes"
	"context"
	"fmt"
	"os"
	"os/exec"
	"sync"

	"github.com/thronggrid/throng/bench/postgres"
)

// template returns a tar archive of a new server's files. Unpacking it takes a tenth of the CPU
// time of initdb.
var template = sync.OnceValues(func() ([]byte, error) {
	dir, err := os.MkdirTemp("", "throng-postgres-")
	if err != nil {
		return nil, err
	}
	server, err := postgres.Open(context.Background(), dir, "fsync=off")
	if err != nil {
		return nil, err // the error may name a log in dir
	}
	defer os.RemoveAll(dir)
	server.Stop()
	return exec.Command("tar", "-C", dir, "-cf", "-", "data").Output()
})

// openNew starts a new server in an empty directory.
func openNew(ctx context.Context, dir string) (*postgres.Server, error) {
	archive, err := template()
	if err != nil {
		return nil, err
	}
	unpack := exec.CommandContext(ctx, "tar", "-C", dir, "-xf", "-")
	unpack.Stdin = bytes.NewReader(archive)
	if out, err := unpack.CombinedOutput(); err != nil {
		return nil, fmt.Errorf("copy a new database server's files: %w: %s", err, out)
	}
	return postgres.Open(ctx, dir, "fsync=off")
}
