package sim

import (
	"context"
	"fmt"
	"testing"
	"time"

	"github.com/thronggrid/throng/grid/account"
	"github.com/thronggrid/throng/shard/meta"
)

// A query for all slots must reach each one exactly once, also while the nodes disagree about the slot table.
func TestSurveyDuringAReshard(t *testing.T) {
	parallel(t)
	withCluster(t, size{3, 3}, func(w *world) {
		const players = 100
		e := w.startEdge(w.nodes[0], nil)
		defer e.stop()
		for n := range players {
			e.logIn(fmt.Sprint("player-", n))
		}
		w.net.setLate("", w.nodes[0].addr, 20*time.Millisecond)
		defer w.net.heal()
		at, _ := w.nodes[0].running()
		w.reshard(at, at.Topology.Topology(), meta.ReshardRequest{Remove: []int{1}})
		surveys := 0
		for ; at.Shards.Table().Uses(1) && surveys < 1000; surveys++ {
			began := time.Now()
			count, err := (&account.Client{Calls: e.calls}).Count(context.Background())
			w.failIf(err != nil || count != players, "counted %d accounts: %v", count, err)
			w.failIf(time.Since(began) > 2*time.Second, "a survey took %v", time.Since(began))
			time.Sleep(50 * time.Millisecond)
		}
		w.failIf(surveys == 0 || at.Shards.Table().Uses(1), "the reshard did not end during the surveys")
	})
}
