package nemesis

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"time"

	"github.com/thronggrid/throng/bench/process"
)

// forgottenTime is how far a disk goes back. It exceeds the shortest step that nodes notice.
const forgottenTime = 4 * time.Second

// oldDisk takes a snapshot of a running node's directory, and puts it back a little later. The node
// has then forgotten writes that it has acknowledged.
func oldDisk() faultKind {
	return faultKind{name: "on a restored disk", least: forgottenTime + time.Second,
		most: 2 * forgottenTime, alone: true, begin: goBack, end: start}
}

func goBack(ctx context.Context, w *world, n *process.Node) error {
	snapshot := filepath.Join(w.dir, "disk-snapshot")
	if err := n.Process().Pause(); err != nil {
		return err
	}
	err := os.CopyFS(snapshot, os.DirFS(n.Dir()))
	if err := errors.Join(err, n.Process().Continue()); err != nil {
		return fmt.Errorf("take a snapshot of the disk: %w", err)
	}
	process.Pause(ctx, forgottenTime)
	if err := wipe(ctx, w, n); err != nil {
		return err
	}
	return errors.Join(os.CopyFS(n.Dir(), os.DirFS(snapshot)), os.RemoveAll(snapshot))
}
