package broadcast

import (
	"fmt"
	"testing"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/netio/internal/conns/connstest"
)

// discarding is a fake socket that only counts its writes.
type discarding struct {
	connstest.Socket
	writes *int
}

func (d *discarding) Write(b []byte) (int, error) {
	*d.writes++
	return len(b), nil
}

// BenchmarkFanOut measures an event loop's own cost of sending one message to a room, without system calls.
func BenchmarkFanOut(b *testing.B) {
	for _, members := range []int{10, 1000, 20_000} {
		b.Run(fmt.Sprint(members), func(b *testing.B) {
			a, key, writes := newAudience(b, 1), streamKey(1), 0
			defer a.close()
			l := a.loops[0]
			for range members {
				k := new(Member)
				l.Open(&discarding{writes: &writes}, &k.Conn, k)
				k.Greet(false)
				k.Welcome()
				l.Enter(k, key)
			}
			for b.Loop() {
				a.lane.mu.Lock()
				a.lane.push(grid.SlotOf(key), key, nil, kindSaid, key)
				batch := a.lane.take(a.lane.mu.last.ended)
				a.lane.mu.Unlock()
				a.lane.launch(batch)
				for l.Turn(false) {
				}
			}
			if writes != b.N*members {
				b.Fatalf("%d writes, want %d", writes, b.N*members)
			}
			b.ReportMetric(float64(b.Elapsed().Nanoseconds())/float64(writes), "ns/delivery")
		})
	}
}
