package mesh

import (
	"testing"

	"go.uber.org/goleak"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/clock"
	"github.com/thronggrid/throng/shard/peer"
)

func TestMain(m *testing.M) { goleak.VerifyTestMain(m) }

// pair returns two connected nodes, numbered 1 and 2, and a collector of each one's connection events.
func pair(t testing.TB, change func(*Options)) (m [2]*Mesh, s [2]*seen) {
	for i := range m {
		o := options(uint32(i + 1))
		if change != nil {
			change(&o)
		}
		m[i] = open(t, o)
		s[i] = watch(m[i])
		for c := range peer.Channel(peer.ChannelsEnd) {
			m[i].Serve(c, echo)
		}
		m[i].Start()
	}
	join(m[:]...)
	s[0].want(t, 2, 1, peer.Up)
	s[1].want(t, 1, 1, peer.Up)
	return m, s
}

// TestCalls checks calls on every channel, in both directions and with various body sizes.
func TestCalls(t *testing.T) {
	// With the race detector on a busy CPU, copying the largest body can outlast peer.SilenceMax.
	m, _ := pair(t, func(o *Options) { o.Clock = stoppedClock{o.Clock} })
	for _, size := range []int{0, 1, copyMax, copyMax + 1, readBytes, 3 << 20, peer.BodyBytesMax - 5} {
		body := string(make([]byte, size))
		for c := range peer.Channel(peer.ChannelsEnd - 1) {
			for i := range m {
				if size > readBytes && c > peer.Snapshot {
					continue
				}
				if got := call(m[i], uint32(2-i), c+1, body); got != (outcome{"echo " + body, nil}) {
					t.Fatalf("channel %d, %d bytes: %d bytes, %v", c+1, size, len(got.answer), got.err)
				}
			}
		}
	}
}

// TestOrder checks that messages sent on one channel arrive in order.
func TestOrder(t *testing.T) {
	const messages = 20_000
	o := options(2)
	to := open(t, o)
	got, done := 0, make(chan struct{})
	to.Serve(peer.Pushes, func(from grid.Origin, body []byte, _ func([]byte)) {
		n := int(body[0]) | int(body[1])<<8
		if n != got%(1<<16) || from != grid.OriginOf(1, 1) {
			t.Errorf("message %d came as number %d, from %v", n, got, from)
		}
		if got++; got == messages {
			close(done)
		}
	})
	to.Start()
	from := open(t, options(1))
	s := watch(from)
	from.Start()
	join(from, to)
	s.want(t, 2, 1, peer.Up)
	for i := range messages {
		body := append([]byte{byte(i), byte(i >> 8)}, make([]byte, i%6000)...)
		for from.Tell(2, peer.Pushes, body) != nil { // retry while the send queue is full
		}
	}
	<-done
}

// stoppedClock always shows the same time, so no connection seems silent. Its timers still fire.
type stoppedClock struct{ clock.Clock }

func (stoppedClock) Micros() int64 { return 1e15 }
