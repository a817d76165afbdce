package broadcast

import (
	"runtime"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/session"
)

// While a connection joins a stream, its loop must always appear as a recipient: first in interest.joining, then in
// interest.slots.
func TestInterestIsNeverLost(t *testing.T) {
	const times = 20_000
	var i interest
	var looked, settled atomic.Int32
	go func() {
		for n := range int32(times) {
			for looked.Load() <= n {
				runtime.Gosched()
			}
			i.set(1, 0)
			i.joined(0)
			settled.Store(n + 1)
		}
	}()
	defer looked.Store(times)
	// Limit the test's duration. Without two free cores, the goroutines take turns and each round lasts a whole
	// scheduler time slice.
	end := time.Now().Add(2 * time.Second)
	for n := int32(0); n < times && time.Now().Before(end); n++ {
		i.joining.Or(bit(0))
		i.clear(1, 0)
		looked.Store(n + 1)
		for settled.Load() <= n {
			if i.in(1) == 0 {
				t.Fatalf("after %d times no loop has interest", n)
			}
		}
	}
}

// With more than 64 loops, loops share subscription bits. A loop must not clear a bit that another loop may need.
func TestSharedInterest(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		a := newAudience(t, 65)
		defer a.close()
		first, last := a.connect(a.loops[0], 1, 2), a.connect(a.loops[64], 1)
		a.publish(1, 0)
		a.settle()
		last.leave(1)
		a.publish(1, 0)
		a.settle()
		if first.streams[1].heard != 2 || last.streams[1].heard != 1 {
			t.Errorf("heard %+v and %+v", first.streams[1], last.streams[1])
		}
		i := &a.fan.interest
		i.joining.Or(bit(0))
		if i.joined(64); i.joining.Load() == 0 {
			t.Error("the outcomes of another loop are forgotten")
		}
	})
}

// A loop with unprocessed joins receives all pushes.
func TestJoining(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		a := newAudience(t, 2)
		defer a.close()
		joins := &grid.Outcomes{Refs: []grid.Ref{{Kind: session.KindTrack}}}
		a.loops[1].Deliver(joins)
		if got := a.fan.interest.in(7); got != bit(1) {
			t.Errorf("the loops %b get what is pushed", got)
		}
		a.settle()
		a.turn(a.loops[1])
		if got := a.fan.interest.in(7); got != 0 {
			t.Errorf("the loops %b still do", got)
		}
	})
}
