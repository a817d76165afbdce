package migrate

import (
	"context"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/thronggrid/throng/durable/disk"
	"github.com/thronggrid/throng/grid"
)

func (n *twoShards) checkRoom(_ context.Context, needed map[int]int64) error {
	if n.free == nil {
		return nil
	}
	target := 1 - n.Table().Shard(grid.SlotOf(board))
	return disk.Room{Free: n.free(n.sentBytes()), Min: 1, Kept: 1}.Check(needed[target])
}

func (n *twoShards) sentBytes() int {
	n.mu.Lock()
	defer n.mu.Unlock()
	return n.sent
}

func TestMoveWaitsForRoom(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		n := newTwoShards(t, 100e6)
		var free atomic.Int64
		free.Store(2 * boardBytes)
		n.free = func(int) int64 { return free.Load() }
		m := n.start(n.execute)
		time.Sleep(time.Second)
		if all := m.Failing(); len(all) != 1 || !all[0].NoRoom() || n.sentBytes() > 0 {
			t.Errorf("sent %d bytes, and reports %+v", n.sentBytes(), all)
		}
		free.Store(6 * boardBytes)
		time.Sleep(time.Minute)
		if len(n.Table().Migrations()) > 0 {
			t.Errorf("with room: %+v", m.Failing())
		}
	})
}

// The data takes far more space than estimated, so that every attempt that begins runs out of it.
func TestMoveThatRunsOutOfRoomIsDiscardedAndStopsTrying(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		n := newTwoShards(t, 100e6)
		target := n.machines[1-n.Table().Shard(grid.SlotOf(board))]
		n.free = func(sent int) int64 {
			free := 12*boardBytes - 20*(int64(sent)-target.DiscardedBytes())
			if free < 0 {
				t.Errorf("the disk is full after %d bytes", sent)
			}
			return free
		}
		m := n.start(n.execute)
		time.Sleep(5 * time.Minute)
		sent := n.sentBytes()
		time.Sleep(5 * time.Minute)
		if sent == 0 || n.sentBytes() != sent {
			t.Errorf("sent %d bytes, and later %d", sent, n.sentBytes())
		}
		if all := m.Failing(); len(all) != 1 || !all[0].NoRoom() || len(target.Moving()) > 0 {
			t.Errorf("reports %+v, and the target has %+v", all, target.Moving())
		}
	})
}
