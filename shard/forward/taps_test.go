package forward

import (
	"testing"
	"time"

	"github.com/thronggrid/throng/grid"
)

// laterClock is a world's clock, some time after its start.
type laterClock struct {
	*world
	elapsed time.Duration
}

func (c laterClock) Micros() int64 { return c.elapsed.Microseconds() }

// A moved player skips the numbers that it has seen for some seconds, which is enough for a node to restart.
func TestRestartedNodeDoesNotRepeatNumbers(t *testing.T) {
	w := newWorld(1)
	n := w.nodes[1]
	later := laterClock{w, time.Second}
	restarted := New(Options{Self: grid.OriginOf(1, 2), Peers: n, State: n, Clock: later, Cores: 1})
	seen := map[uint64]bool{}
	for _, f := range []*Forwarder{n.Forwarder, restarted} {
		for range 1000 {
			number := grid.Audience(f.taps.number(nil, nil)).Number()
			if seen[number] {
				t.Fatalf("number %#x is used twice", number)
			}
			seen[number] = true
		}
	}
}
