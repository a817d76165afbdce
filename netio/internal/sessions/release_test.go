package sessions

import (
	"testing"

	"github.com/thronggrid/throng/grid"
)

// After a gateway has exited, the recent players of all slots are released, without a call to Recheck.
func TestExitReleasesEverySlot(t *testing.T) {
	const players = releaseRows + 10
	l, _ := farLoop(t)
	shards := new(silentShards)
	l.Shards = shards
	for n := range players {
		k := connect(l, userN(n), new(int))
		k.Mark(bound, true)
		k.opening = new(opening)
	}
	l.server.options.Exited = func() grid.Fences { return make(grid.Fences, 1) }
	for turn := 1; l.MaintainSessions(false); turn++ {
		if len(shards.sent) > turn*releaseTurn {
			t.Fatalf("%d commands in %d turns", len(shards.sent), turn)
		}
	}
	if len(shards.sent) != players {
		t.Errorf("%d of %d players are released", len(shards.sent), players)
	}
}
