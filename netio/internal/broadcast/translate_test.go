package broadcast

import (
	"strings"
	"sync"
	"sync/atomic"
	"testing"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/netio/wire"
)

// shout is a fake protocol that counts its translations.
type shout struct {
	times  *atomic.Int32
	binary bool
}

func (s shout) Binary() bool { return s.binary }

func (s shout) AppendPush(text []byte, f wire.Frame) []byte {
	s.times.Add(1)
	return append(append(text, f.Body...), '!')
}

// TestTranslateOnce: each broadcast is translated once per protocol, regardless of the number of loops.
func TestTranslateOnce(t *testing.T) {
	b := newBatch()
	one, other := shout{new(atomic.Int32), false}, shout{new(atomic.Int32), true}
	for range 2 {
		key := streamKey(1)
		s := b.newSegment(grid.SlotOf(key), string(key))
		b.add(s, nil, kindSaid, []byte("\x90a"))
		b.add(s, nil, kindSaid, []byte("\x90b"))
		var loops sync.WaitGroup
		for range 8 {
			loops.Go(func() {
				if got, _ := b.in(one, s); string(got) != "\x81\x03\x90a!\x81\x03\x90b!" {
					t.Errorf("got %q", got)
				}
			})
		}
		loops.Wait()
		if got, _ := b.in(other, s); string(got) != "\x82\x03\x90a!\x82\x03\x90b!" {
			t.Errorf("got %q in binary", got)
		}
		b.reset()
	}
	if n, m := one.times.Load(), other.times.Load(); n != 4 || m != 4 {
		t.Errorf("two frames in each of two broadcasts were translated %d and %d times", n, m)
	}
}

// TestTranslateChosen checks that a member on another protocol receives exactly the frames addressed to it, translated
// and in order.
func TestTranslateChosen(t *testing.T) {
	b, key := newBatch(), streamKey(1)
	s := b.newSegment(grid.SlotOf(key), string(key))
	b.add(s, nil, kindSaid, []byte("a"))
	b.add(s, grid.AllBut(nil, 1), kindSaid, []byte("b"))
	b.add(s, grid.Only(nil, 1, 2), kindSaid, []byte("c"))
	b.add(s, grid.Only(nil, 3), kindSaid, []byte("d"))
	b.add(s, nil, kindSaid, []byte("e"))
	frames, ends := b.in(shout{new(atomic.Int32), false}, s)
	for session, want := range map[grid.SessionID]string{1: "a!c!e!", 2: "a!b!c!e!", 3: "a!b!d!e!", 4: "a!b!e!"} {
		n, got, all := link{broadcast: b, segment: s}, "", 0
		for more := true; more; {
			var part []byte
			var count int
			part, count, more = n.take(frames, ends, &grid.Listener{Session: session})
			got, all = got+strings.ReplaceAll(string(part), "\x81\x02", ""), all+count
		}
		if got != want || all != len(want)/2 {
			t.Errorf("session %d gets %q in %d frames, want %q", session, got, all, want)
		}
	}
}
