package client

import (
	"bytes"
	"fmt"
	"runtime/debug"
	"testing"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/gridtest"
	"github.com/thronggrid/throng/grid/leaderboard"
)

// TestSwappedBoardsAreReadOffTheLoop checks that a leaderboard swapped out to disk is read by worker goroutines, never
// by an event loop. It covers striped boards and shadow-banned players.
func TestSwappedBoardsAreReadOffTheLoop(t *testing.T) {
	for _, stripes := range []int{1, 4} {
		n, ctx := startNode(t, "127.0.0.1:0"), within(t)
		studio, name := connect(t, n.addr, ServerKey(testKey)), fmt.Sprint("board-", stripes)
		if err := studio.Shadow(ctx, connect(t, n.addr, Custom("player-ann")).User(), true); err != nil {
			t.Fatal(err)
		}
		ann := connect(t, n.addr, Custom("player-ann"))
		must[leaderboard.CreateReply](t)(
			studio.CreateBoard(ctx, leaderboard.CreateRequest{Board: name, Stripes: stripes}))
		for _, c := range []*Client{ann, connect(t, n.addr, Custom("player-bob"))} {
			must[leaderboard.SubmitReply](t)(c.Submit(ctx, leaderboard.SubmitRequest{Board: name, Score: 1}))
		}
		disk := new(gridtest.Disk)
		for _, level := range []grid.Level{grid.Leader, grid.Linearizable, grid.Stale} {
			n.shards.mu.Lock()
			disk.OnRead = nil
			for _, s := range n.shards.slots {
				s.Swap(disk)
			}
			disk.Reads.Store(0)
			disk.OnRead = func() {
				if stack := debug.Stack(); !bytes.Contains(stack, []byte("conns.(*runner).work(")) {
					t.Errorf("the disk is read outside a worker:\n%s", stack)
				}
			}
			n.shards.mu.Unlock()
			page, err := ann.Around(ctx, leaderboard.AroundRequest{Board: name, Limit: 5}, Level(level))
			if err != nil || len(page.Records) != 2 || disk.Reads.Load() == 0 {
				t.Errorf("%s at level %v: %+v after %d disk reads, %v", name, level, page, disk.Reads.Load(), err)
			}
		}
	}
}
