package migrate

import (
	"errors"
	"time"

	"github.com/thronggrid/throng/durable/disk"
)

const (
	// logBuffersBytes is about the most that the log stores a second time, in Pebble's own log.
	logBuffersBytes = 16 << 20
	// roomCheckBytes is how much a batch sends between two checks of the target's disks, unless it
	// hurries. Each check costs a call to the target's nodes, but a disk may fill up between two.
	roomCheckBytes = 512 << 10
	// roomPause is the delay before retrying a batch that did not fit. Disk space rarely comes back
	// as quickly as a leader does.
	roomPause = 5 * time.Second
	// doublingsMax keeps a doubled estimate from overflowing.
	doublingsMax = 16
)

// DiskBytes estimates the most disk space that slots of the given sizes take on a node while they
// arrive through the log. The sizes exclude closed periods that move as files. It counts no space
// that their old replicas free, since that happens later.
func DiskBytes(sizes ...int64) int64 {
	var all, largest int64
	for _, size := range sizes {
		all += size
		largest = max(largest, size)
	}
	inLog := all + min(all, logBuffersBytes)
	stored := all // in snapshots and segments
	// The parts of an unfinished slot are kept in the swap files, and in any snapshot of that time.
	unfinished := 2 * largest
	return inLog + stored + unfinished
}

// NoRoom reports whether the last attempt failed for lack of disk space.
func (f Failure) NoRoom() bool { return isNoRoom(f.Err) }

func isNoRoom(err error) bool {
	_, is := errors.AsType[*disk.NoRoomError](err)
	return is
}

// checkRoomFirst fails unless the whole batch fits. If it has repeatedly run out of space after
// this check, the estimate is too low. It then doubles each time, so that the batch does not fill
// and free the disk forever.
func (b *batch) checkRoomFirst() error {
	doublings := min(max(0, b.overflows-1), doublingsMax)
	return b.checkRoom(0, doublings)
}

// checkRoomAgain counts bytes that are about to be sent, and checks from time to time that the rest
// still fits. A replica cannot refuse its log, so the sender must stop in time.
func (b *batch) checkRoomAgain(bytes int) error {
	b.unchecked += bytes
	every := max(roomCheckBytes, b.window())
	if b.unchecked < every || b.urgent {
		return nil
	}
	b.unchecked = 0
	err := b.checkRoom(int64(every), 0)
	b.overflowed = err != nil
	return err
}

// checkRoom fails unless each target has room for the slots that are still to be copied. The first
// slot counts with at least the given size, because sizes are estimates and changes follow.
func (b *batch) checkRoom(least int64, doublings int) error {
	table := b.Host.Table()
	byTarget := map[int][]int64{}
	for i := range b.slots {
		x := &b.slots[i]
		if at, is := table.Migration(x.Slot); is {
			byTarget[at.To] = append(byTarget[at.To], max(least, b.uncopied(x)))
			least = 0
		}
	}
	needed := map[int]int64{}
	for to, sizes := range byTarget {
		if bytes := DiskBytes(sizes...); bytes > 0 {
			needed[to] = bytes << doublings
		}
	}
	if len(needed) == 0 {
		return nil
	}
	return b.CheckRoom(b.ctx, needed)
}

func (m *Mover) uncopied(x *leaving) int64 {
	m.mu.Lock()
	defer m.mu.Unlock()
	return x.size - m.copied[x.Slot]
}
