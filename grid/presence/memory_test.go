package presence

import (
	"runtime"
	"testing"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/gridtest"
)

// TestPresencesAreFewObjects checks that the garbage collector has little to mark and to free for each presence, on
// streams of any size.
func TestPresencesAreFewObjects(t *testing.T) {
	const slots, each = 40, 500
	for _, members := range []int{1, 2, 50, each} {
		x, all := newBench(), make([]*Streams, slots)
		before := gridtest.Objects()
		for slot := range all {
			all[slot] = New()
			x.streams = all[slot]
			for i := range each {
				x.on(grid.StreamRoom, i/members)
				x.come(i)
			}
		}
		objects := (gridtest.Objects() - before) / (slots * each)
		t.Logf("streams of %d: %.3f objects per presence", members, objects)
		if _, n := x.streams.Len(); objects > 0.06 || n != each {
			t.Errorf("streams of %d: %.2f objects for each of %d presences", members, objects, n)
		}
		runtime.KeepAlive(all)
		if members == 1 {
			x.on(grid.StreamStatus, each)
		}
		if n := testing.AllocsPerRun(1000, func() { // the result is rounded down
			x.come(each)
			x.part(each)
		}); n > 0 {
			t.Errorf("streams of %d: joining and leaving allocate %v times", members, n)
		}
	}
}
