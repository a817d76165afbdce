package broadcast

import (
	"fmt"
	"testing"
	"testing/synctest"
	"time"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/netio/wire"
)

// The cost of a small broadcast does not depend on how many streams are waiting behind another broadcast.
func TestBroadcastBesideManyStreams(t *testing.T) {
	const many = 10_000
	synctest.Test(t, func(t *testing.T) {
		a := newAudience(t, 1)
		defer a.close()
		f := a.lane
		a.fan.interest.joining.Store(1)
		push := func(stream int) {
			key := streamKey(stream)
			f.push(grid.SlotOf(key), key, nil, kindSaid, []byte("something"))
		}
		f.mu.Lock()
		for range 2 {
			for i := range many {
				push(i)
			}
			if len(f.mu.active) == 0 {
				f.take(time.Now())
			}
		}
		f.mu.Unlock()
		allocs := testing.AllocsPerRun(100, func() {
			f.mu.Lock()
			push(many)
			r := f.take(time.Now())
			f.mu.Unlock()
			if len(r.segments) != 1 || f.finish(r) != nil {
				t.Error("the small broadcast has something else")
			}
		})
		if allocs > 20 {
			t.Errorf("a broadcast of one stream allocates %v times beside %d streams", allocs, many)
		}
		large := f.mu.active[0]
		if r := f.finish(large); r == nil || len(r.segments) != many || len(f.mu.held.segments) != 0 {
			t.Error("what was held does not follow")
		}
		if n := cap(f.mu.held.segments); n > 2*segmentsKept {
			t.Errorf("places for %d streams are kept", n)
		}
	})
}

// Resetting a batch frees the memory used by a burst, whichever segment held it.
func TestBroadcastMemory(t *testing.T) {
	r := newBatch()
	for n := 20; n > 0; n-- {
		for i := range n {
			s := r.newSegment(0, string(streamKey(i)))
			if i == n-1 {
				r.add(s, nil, kindSaid, make([]byte, StreamBytesMax))
			}
		}
		r.reset()
		kept := 0
		for _, s := range r.segments[:cap(r.segments)] {
			kept += cap(s.frames)
		}
		if kept > bytesKept {
			t.Fatalf("%d bytes are kept", kept)
		}
	}
	for i := range 10 * segmentsKept {
		r.newSegment(0, string(streamKey(i)))
	}
	if r.reset(); cap(r.segments) > 2*segmentsKept {
		t.Errorf("places for %d streams are kept", cap(r.segments))
	}
}

// Once StreamsPendingMax streams have pending pushes, the server cannot record which stream a dropped push belonged to.
// The members of every stream must then get one loss notice (KindMissed).
func TestTooManyStreams(t *testing.T) {
	const held = 1000
	synctest.Test(t, func(t *testing.T) {
		a := newAudience(t, 2)
		defer a.close()
		first, second := a.connect(a.loops[0], 1), a.connect(a.loops[1], 2)
		outside := a.connect(a.loops[1])
		push := func(from, end int) {
			a.lane.mu.Lock()
			for i := from; i < end; i++ { // Push to a slot in which the second loop has no subscribers.
				key := grid.StatusKey(nil, grid.UserID("custom", fmt.Sprint(i)))
				a.lane.push(grid.SlotOf(streamKey(1)), key, nil, kindSaid, nil)
			}
			a.lane.mu.Unlock()
			a.lane.start()
		}
		push(0, held)
		push(0, StreamsPendingMax)
		if a.lossy() {
			t.Error("something was lost while there was room")
		}
		push(StreamsPendingMax, StreamsPendingMax+1)
		a.settle()
		if !first.streams[1].missed || !second.streams[2].missed || outside.streams[0].missed {
			t.Error("want KindMissed for all who are on streams, and for nobody else")
		}
		a.publish(1, 0)
		a.publish(2, 0)
		a.settle()
		if first.streams[1].missed || second.streams[2].missed {
			t.Error("KindMissed came twice")
		}
	})
}

func TestWholeFrames(t *testing.T) {
	one := wire.End(append(wire.Begin(nil, 1, 0, 0), make([]byte, 88)...), 0) // 100 bytes
	three := append(append(one[:100:100], one...), one...)
	for most, want := range map[int]int{1: 100, 100: 100, 199: 100, 200: 200, 299: 200, 300: 300, 999: 300} {
		if got, count := wholeFrames(three, most); got != want || count != want/100 {
			t.Errorf("of 300 bytes at most %d: %d in %d frames, want %d", most, got, count, want)
		}
	}
}

func TestLanesShareNoLock(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		a := newAudience(t, 2)
		defer a.close()
		other := 0
		for a.fan.laneOfKey(streamKey(other)) == a.lane {
			other++
		}
		c := a.connect(a.loops[0], other)
		a.lane.mu.Lock()
		c.say(other, 20, nil)
		a.turn(a.loops[0])
		a.turn(a.loops[0])
		a.lane.mu.Unlock()
		if c.k.Jobs != 0 {
			t.Error("the message was not acknowledged while another lane was locked")
		}
		a.settle()
	})
}
