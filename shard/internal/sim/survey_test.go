package sim

import (
	"slices"
	"testing"

	"github.com/thronggrid/throng/shard/cluster"
)

// TestQuickSurvey checks that a quick survey reports every node's replicas, but not their sizes.
func TestQuickSurvey(t *testing.T) {
	parallel(t)
	inBubble(t, 1, func(t *testing.T) {
		w := newWorld(t, 1, size{3, 3})
		go w.net.run()
		for _, n := range w.nodes {
			n.start()
		}
		w.failIf(!w.newClient(1, newNumbers(1)).create(), "the boards could not be created")
		w.await(settleWithin, w.unsettled)
		at, _ := w.nodes[0].running()
		full, fullErr := at.Cluster.Survey(t.Context(), false)
		quick, quickErr := at.Cluster.QuickSurvey(t.Context())
		w.close()
		if err := w.failed(); err != nil || fullErr != nil || quickErr != nil || len(quick.Nodes) != 3 {
			t.Fatal(err, fullErr, quickErr, quick)
		}
		sized := func(r cluster.Replica) bool { return r.Bytes > 0 }
		for number, got := range quick.Nodes {
			want := full.Nodes[number]
			if !got.Answered || len(got.Replicas) != len(want.Replicas) ||
				slices.ContainsFunc(got.Replicas, sized) || !slices.ContainsFunc(want.Replicas, sized) {
				t.Errorf("node %d: quick survey %+v, full survey %+v", number, got, want)
			}
		}
	})
}
