package sim

import (
	"testing"
	"time"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/leaderboard"
)

// TestALostHandOver drops the message that transfers leadership. The leader has already given up its lease, so a new
// term must start for reads to work again.
func TestALostHandOver(t *testing.T) {
	parallel(t)
	inBubble(t, func(t *testing.T, seed uint64) {
		w := newWorld(t, seed, size{3, 1})
		go w.net.run()
		for _, n := range w.nodes {
			n.start()
		}
		c := w.newClient(1, newNumbers(1))
		if !c.create() {
			t.Error("the boards could not be created")
		}
		time.Sleep(time.Second) // let the followers catch up
		at, _ := w.leader(w.chance()).running()
		r := at.Shards.Group(0).Raft()
		term := r.CurrentTerm()
		w.net.setWeather(1, time.Millisecond)
		over := r.LeadershipTransfer()
		time.Sleep(100 * time.Millisecond)
		w.net.heal()
		if over.Error() == nil && r.CurrentTerm() == term {
			t.Error("leadership was handed over")
		}
		page := leaderboard.PageRequest{Board: boards[0].Board, Rank: 1, Limit: 1}
		began := time.Now()
		for {
			_, ok := c.read(grid.Leader, leaderboard.KindPage, &page)
			if ok {
				break
			}
			if time.Since(began) > healWithin {
				t.Errorf("no read was answered within %v", healWithin)
				break
			}
		}
		w.close()
		if err := w.failed(); err != nil {
			t.Error(err)
		}
	})
}
