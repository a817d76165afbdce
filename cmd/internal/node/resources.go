package node

import (
	"errors"
	"fmt"

	"github.com/thronggrid/throng/cmd/internal/datadir"
	"github.com/thronggrid/throng/durable/disk"
	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/netio/admin"
	"github.com/thronggrid/throng/shard/host"
	"github.com/thronggrid/throng/shard/memory"
)

// watchSpace starts the monitors that make the node reject new data when disk or memory is low.
func (n *Node) watchSpace() (err error) {
	// The files of an earlier process may be what fills the disk.
	if err := host.RemoveTemporary(n.files, n.config.Node.DataDir); err != nil {
		return err
	}
	n.space, err = disk.OpenSpace(disk.SpaceOptions{
		FS: n.files, Dir: n.config.Node.DataDir, Clock: n.clock, Gate: &n.gate, Logger: n.log,
		FreeMin: n.config.Resources.DiskFreeMin, BallastBytes: n.config.Resources.BallastBytes,
	})
	if err != nil {
		return err
	}
	n.memory, err = memory.Watch(memory.Options{
		Clock: n.clock, Gate: &n.gate, Logger: n.log, LimitBytes: n.config.Resources.MemoryLimit,
	})
	return err
}

// fatal handles an unrecoverable storage error. If the error only means that shutdown gave up
// waiting for disk space, fatal logs it and lets the shutdown finish.
func (n *Node) fatal(err error) {
	if !errors.Is(err, disk.ErrGivenUp) {
		n.onFatal(err)
		return
	}
	n.log.Warn("shutdown abandoned an unacknowledged write that was waiting for disk space",
		"error", err)
}

// ignoreAbandoned ignores disk.ErrGivenUp, because abandoning a write on a full disk is not a
// shutdown failure.
func ignoreAbandoned(err error) error {
	if errors.Is(err, disk.ErrGivenUp) {
		return nil
	}
	return err
}

// withAdvice adds a remedy to a startup error caused by a full disk or file permissions.
func withAdvice(err error) error {
	if disk.IsFull(err) {
		return fmt.Errorf(
			"%w; starting needs a few MiB: free space on the disk of the data directory", err)
	}
	return datadir.WithOwnerAdvice(err)
}

// fullBuffersFrom is the lowest memory_limit at which the log and the record tables get buffers of
// their default sizes, about 120 MiB in total.
const fullBuffersFrom = 512 << 20

// bufferBytes scales a storage buffer's default size down to a small memory_limit. Otherwise the
// buffers alone could reach the limit, and the node would reject writes until it is restarted.
func (n *Node) bufferBytes(full int64) int64 {
	return full * min(n.memory.Stats().LimitBytes, fullBuffersFrom) / fullBuffersFrom
}

// cacheSizes holds the limits of a cluster node's caches, in bytes.
type cacheSizes struct{ statuses, accounts int64 }

// cacheSizesFor derives the sizes of the caches from memory_limit.
func cacheSizesFor(limit int64) cacheSizes {
	const sizedUpTo = 32 << 30 // one query must be able to load a slot's statuses
	perSlot := min(limit, sizedUpTo) / grid.Slots
	return cacheSizes{statuses: perSlot / 16 * grid.Slots, accounts: perSlot / 32 * grid.Slots}
}

func (n *Node) cacheSizes() cacheSizes { return cacheSizesFor(n.memory.Stats().LimitBytes) }

// diskRoom implements admin.Node.DiskRoom.
func (n *Node) diskRoom() admin.DiskRoom {
	if !n.ready.Load() {
		return admin.DiskRoom{}
	}
	return admin.DiskRoom(n.space.Reserve().Room())
}
