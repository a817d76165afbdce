package sim

import (
	"testing"
	"time"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/leaderboard"
	"github.com/thronggrid/throng/grid/pack"
)

// TestAnswersThatComeLate delays responses to a leader and then partitions it. The late responses must not extend its
// lease past a new leader's first write.
func TestAnswersThatComeLate(t *testing.T) {
	parallel(t)
	withLeader(t, func(w *world, old *node) {
		w.failIf(w.readsOld(old), "a leader of old answers a read by a lease that is over")
	})
}

// TestALeaderThatSlept suspends a leader's machine until another node has accepted a write. The old leader must not
// serve reads afterwards, although its monotonic clock did not advance.
func TestALeaderThatSlept(t *testing.T) {
	parallel(t)
	withLeader(t, func(w *world, old *node) {
		const d = 8 * time.Second
		_, life := old.running()
		w.hang(old, life, 2*d)
		blockRaft(old)
		time.Sleep(10 * time.Millisecond)
		w.pause(old, d, true)
		w.isolate(old, bothWays, 2*d) // keep the old leader from learning of the new one
		c := w.newClient(3, newNumbers(3))
		w.failIf(!w.takesOver(c, old, d), "nobody took over")
		old.process().still.wait()
		w.failIf(w.showsNobody(c, old), "a leader that slept answers a read by a lease that is over")
	})
}

// blockRaft makes a leader wait for its hung disk, so that it cannot step down. A command would not do, because it is
// synced in the background.
func blockRaft(n *node) {
	at, _ := n.running()
	at.Shards.Group(0).Raft().Barrier(0)
}

// withLeader runs the callback on the leader of a new cluster with empty boards.
func withLeader(t *testing.T, try func(w *world, old *node)) {
	const usual = min(16, seedsDefault) // many seeds, because election timing is random
	inBubbles(t, usual, func(t *testing.T, seed uint64) {
		w := newWorld(t, seed, size{3, 1})
		go w.net.run()
		for _, n := range w.nodes {
			n.start()
		}
		if !w.newClient(1, newNumbers(1)).create() {
			t.Error("the boards could not be created")
		}
		w.await(settleWithin, w.unsettled)
		if old := w.leader(w.chance()); old == nil {
			t.Error("nobody leads")
		} else {
			try(w, old)
		}
		w.close()
		if err := w.failed(); err != nil {
			t.Error(err)
		}
	})
}

// readsOld delays the followers' replies to a leader, and then partitions that leader. It reports whether the old
// leader serves outdated data after a new leader has accepted a write.
func (w *world) readsOld(old *node) bool {
	const d = 8 * time.Second
	w.net.setLate("", old.addr, 2*time.Second)
	time.Sleep(300 * time.Millisecond) // let some delayed replies get in flight
	_, life := old.running()
	w.hang(old, life, d)
	blockRaft(old)
	time.Sleep(10 * time.Millisecond)
	w.isolate(old, fromIt, d)
	c, taken := w.newClient(3, newNumbers(3)), false
	for until := time.Now().Add(d); time.Now().Before(until); time.Sleep(20 * time.Millisecond) {
		taken = taken || w.takesOver(c, old, 0)
		if taken && w.showsNobody(c, old) {
			return true
		}
	}
	w.failIf(!taken, "nobody took over")
	return false
}

// takesOver reports whether any node except the old leader accepts a score within d.
func (w *world) takesOver(c *client, old *node, d time.Duration) bool {
	for until := time.Now().Add(d); ; time.Sleep(20 * time.Millisecond) {
		for _, n := range w.nodes {
			if n != old && c.submit(n) == done {
				return true
			}
		}
		if !time.Now().Before(until) {
			return false
		}
	}
}

// submit sends a score directly to one node's shards, without retrying.
func (c *client) submit(at *node) fate {
	r := leaderboard.SubmitRequest{Board: boards[0].Board, Owner: ownerID(1), Score: 1}
	c.direct, c.node = true, at.index
	slot, _, body := c.prepare(leaderboard.KindSubmit, &r)
	_, fate := c.attempt(leaderboard.KindSubmit, slot, grid.RequestID{}, body)
	return fate
}

// showsNobody reports whether a leader read on the given node returns an empty board.
func (w *world) showsNobody(c *client, at *node) bool { return w.shows(c, at) == 0 }

// shows reads a board's first record from a node, as a leader read. It returns the number of records found (0 or 1), or
// -1 if the read fails.
func (w *world) shows(c *client, at *node) int {
	r := leaderboard.PageRequest{Board: boards[0].Board, Rank: 1, Limit: 1}
	c.node = at.index
	reply, err := c.ask(grid.Leader, leaderboard.KindPage, &r)
	if err != nil {
		return -1
	}
	in := pack.NewCursor(reply)
	page, err := leaderboard.DecodePageReply(&in)
	w.failIf(err != nil, "decode a page: %v", err)
	return len(page.Records)
}
