package slot

import (
	"testing"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/presence"
)

func TestEveryTimerCanBeRewound(t *testing.T) {
	for _, i := range timed {
		if _, is := New().at(i).(grid.RewoundState); !is {
			t.Errorf("%T has timers, but no Rewind method", New().at(i))
		}
	}
}

func TestARewindIsAnnounced(t *testing.T) {
	s := New()
	s.stamp = 2 * rewindMin
	turn := &grid.Turn{FeatureLevel: rewindLevel, Effects: new(grid.Effects)}
	for range 2 { // the second command changes nothing
		s.Apply(turn, 1, &Command{Slot: 10, Kind: kindRewind}, nil)
	}
	e := turn.Effects
	if len(e.Pushes) != 1 || e.Pushes[0].Kind != presence.KindStatusesLost || e.Of(e.Pushes[0].Body)[1] != 1<<2 {
		t.Errorf("the pushes are %+v", e.Pushes)
	}
}
