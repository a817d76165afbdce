//go:build !race

package sim

import (
	"fmt"
	"sync/atomic"
	"testing"
	"time"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/slot"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/leaderboard"
	"github.com/thronggrid/throng/grid/pack"
)

// TestCrowdOfClients overflows a slot's table of request ids: more than slot.RowsMax clients each add a point to one
// board. The leader then crashes, and the first and last clients retry. Each point must count once, and the slot must
// free the request ids once it is idle.
func TestCrowdOfClients(t *testing.T) {
	parallel(t)
	if testing.Short() {
		t.Skip("applies a quarter of a million commands on three nodes")
	}
	inBubble(t, func(t *testing.T, seed uint64) {
		w := newWorld(t, seed, size{3, 1})
		go w.net.run()
		for _, n := range w.nodes {
			n.start()
		}
		w.runCrowd()
		w.close()
		if err := w.failed(); err != nil {
			t.Error(err)
		}
	})
}

// crowdBatch is how many clients of TestCrowdOfClients write at once.
const crowdBatch = 8192

func (w *world) runCrowd() {
	const all = slot.RowsMax + 2*crowdBatch
	c := w.newClient(1, newNumbers(1))
	c.patient = true
	_, fate := c.write(leaderboard.KindCreate, &leaderboard.CreateRequest{Board: "crowd", Operator: leaderboard.Incr})
	w.failIf(fate != done, "the board could not be created")
	w.await(settleWithin, w.unsettled)
	for from := 0; from < all; from += crowdBatch {
		w.failIf(c.addPoints(from, fault.OK) != crowdBatch, "clients after the first %d are rejected", from)
	}
	old := w.leader(w.chance())
	_, life := old.running()
	old.crash(life)
	old.start()
	w.await(settleWithin, w.unsettled)

	answered, aborted := c.addPoints(all-crowdBatch, fault.OK), c.addPoints(0, fault.Aborted)
	reply, _ := c.read(grid.Leader, leaderboard.KindPage, &leaderboard.PageRequest{Board: "crowd", Rank: 1, Limit: 1})
	page, err := leaderboard.DecodePageReply(new(pack.NewCursor(reply)))
	w.failIf(err != nil || len(page.Records) != 1, "read the board: %+v, %v", page, err)
	for _, r := range page.Records {
		w.failIf(r.Score != all, "%d writes were applied twice", r.Score-all)
	}
	w.failIf(answered != crowdBatch || aborted != crowdBatch, "%d retries answered and %d aborted", answered, aborted)
	if w.failed() != nil {
		return
	}
	w.agrees()
	time.Sleep(slot.RowLife*time.Microsecond + time.Minute)
	w.await(settleWithin, w.heldRequestIDs)
	w.agrees()
}

// addPoints has crowdBatch clients add one point each, through one node. Client numbers start at from, and a repeated
// call reuses the same request ids. It returns how many replies have the given code.
func (c *client) addPoints(from int, code fault.Code) int64 {
	s, _, body := c.prepare(leaderboard.KindSubmit,
		&leaderboard.SubmitRequest{Board: "crowd", Owner: ownerID(1), Score: 1})
	at, _ := c.w.nodes[from/crowdBatch%len(c.w.nodes)].running()
	if at == nil {
		return 0
	}
	var replies, matching atomic.Int64
	shards := at.Router.Open(func(o *grid.Outcomes) {
		defer o.Release()
		for _, a := range answersOf(o) {
			if a.err == nil && a.status == byte(code) {
				matching.Add(1)
			}
			replies.Add(1)
		}
	})
	for i := from; i < from+crowdBatch; i++ {
		id := grid.RequestID{Client: grid.ID{0xcc, byte(i), byte(i >> 8), byte(i >> 16)}, Seq: 1, Low: 1}
		if shards.Write(s, leaderboard.KindSubmit, id, body, grid.Ref{Kind: leaderboard.KindSubmit, Slot: s}) != nil {
			replies.Add(1)
		}
	}
	shards.Flush()
	for until := time.Now().Add(giveUp); replies.Load() < crowdBatch && time.Now().Before(until); {
		time.Sleep(10 * time.Millisecond)
	}
	return matching.Load()
}

// heldRequestIDs describes a node that still stores request ids, or returns "" if there is none.
func (w *world) heldRequestIDs() string {
	for _, n := range w.nodes {
		at, _ := n.running()
		if at == nil {
			return n.addr + " is down"
		}
		for _, z := range at.Shards.Sizes() {
			if z.Requests.Count > 0 {
				return fmt.Sprintf("%s keeps the request ids of %d departed clients", n.addr, z.Requests.Count)
			}
		}
	}
	return ""
}
