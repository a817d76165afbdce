package slot

import (
	"testing"

	"github.com/thronggrid/throng/grid"
)

func TestEveryTimerCanBeRewound(t *testing.T) {
	for _, i := range timed {
		if _, is := New().at(i).(grid.RewoundState); !is {
			t.Errorf("%T has timers, but no Rewind method", New().at(i))
		}
	}
}
