package sim

import (
	"cmp"
	"slices"
	"testing"
	"time"

	"github.com/thronggrid/throng/shard/host"
	"github.com/thronggrid/throng/shard/meta"
)

// The first node restarts after it was replaced in the meta group. Without a snapshot or a leader that sends it
// entries, it has no topology, as on its very first start. It must register at once, and not by way of its check for
// removal, which comes after a second and asks only some nodes.
func TestFounderReturnsAfterItWasReplaced(t *testing.T) {
	parallel(t)
	withCluster(t, size{4, 1}, func(w *world) {
		founder := w.nodes[0]
		w.cutOff(founder)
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
		_, life := founder.running()
		founder.crash(life)
		w.heal()
		w.await(settleWithin, func() string {
			if founder.process() == nil {
				return "the founder has not started"
			}
			return ""
		})
		w.await(800*time.Millisecond, func() string {
			at, _ := cmp.Or(w.serving(host.MetaGroup), w.nodes[1]).running()
			if !at.Topology.Topology().Is(1, meta.Live) {
				return "the founder has not registered"
			}
			return ""
		})
		w.await(settleWithin, w.unsettled)
	})
}
