package store

import (
	"context"
	"io"
	"testing"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/thronggrid/throng/bench/process/program"
	"github.com/thronggrid/throng/durable/disk"
)

// shrinkingDisk reports the real disk's free space until it is told to report none.
type shrinkingDisk struct {
	vfs.FS
	full *bool
}

func (d shrinkingDisk) GetDiskUsage(dir string) (vfs.DiskUsage, error) {
	usage, err := d.FS.GetDiskUsage(dir)
	if *d.full {
		usage.AvailBytes = 0
	}
	return usage, err
}

func TestBackupThatRunsOutOfRoomIsRemovedAndKeepsTheLastOne(t *testing.T) {
	dir, full := t.TempDir(), false
	usage, err := vfs.Default.GetDiskUsage(dir)
	program.Must(t, err)
	room := disk.Room{Free: int64(usage.AvailBytes), Size: int64(usage.TotalBytes), Min: 1, Kept: 1}
	s := open(t, dir)
	s.LeaveRoom(room.ReserveFor(shrinkingDisk{vfs.Default, &full}, dir))
	data := []byte("state")
	program.Must(t, s.Save(t.Context(), nameAt(1, 1), writing(data), expecting(data)))
	err = s.Save(t.Context(), nameAt(2, 1), func(ctx context.Context, w io.Writer) error {
		_, _ = w.Write(data)
		_, _ = w.Write(nil) // returns when the first has been stored
		full = true
		return writing(data)(ctx, w)
	}, expecting(data))
	if !disk.IsFull(err) {
		t.Errorf("got %v", err)
	}
	wantFiles(t, s, nameAt(1, 1))
}
