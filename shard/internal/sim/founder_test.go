package sim

import (
	"slices"
	"testing"
	"time"

	"github.com/thronggrid/throng/shard/host"
)

// The first node restarts after it was replaced in the meta group. Without a snapshot or a leader that sends it
// entries, it has no topology, as on its very first start.
func TestFounderReturnsAfterItWasReplaced(t *testing.T) {
	parallel(t)
	withCluster(t, size{4, 1}, func(w *world) {
		founder := w.nodes[0]
		crashForGood(w, founder)
		w.await(settleWithin, func() string {
			leader := w.serving(host.MetaGroup)
			if leader == nil {
				return "the meta group has no leader"
			}
			at, _ := leader.running()
			s, _ := at.Shards.Status(host.MetaGroup)
			if slices.Contains(s.Voters, 1) || slices.Contains(s.Learners, 1) {
				return "the founder is still in the meta group"
			}
			return ""
		})
		time.Sleep(deadAfter) // Raft makes a last attempt to reach a removed server
		w.heal()
		w.await(settleWithin, w.unsettled)
	})
}
