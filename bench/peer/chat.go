package peer

import (
	"context"
	"fmt"
	"time"

	"github.com/thronggrid/throng/bench/load"
)

// listeners is how many the room has that is signalled to.
const listeners = 1000

// rooms is how many small ones there are.
const rooms = load.Talkers / load.RoomTalkers

// chatting is the work of sending durable messages in small rooms.
func (b *bench) chatting(
	ctx context.Context, s *side, d time.Duration, seed uint64,
) (sample, error) {
	return s.measure(ctx, d, load.Plan{
		Conns: load.Talkers, Depth: load.TalkerWindow, Sliding: true, Seed: seed,
		Dialect: s.chat(b.rooms), Source: load.Talk,
	})
}

// signalling returns the work of showing messages, which are kept nowhere, to a
// large room. What counts are deliveries.
func signalling(conns, depth int) work {
	return func(ctx context.Context, s *side, d time.Duration, seed uint64) (sample, error) {
		room := load.Rooms(nil, "large", 1)[0]
		a, err := load.Listen(ctx, s.addr, listeners, func(i int) load.Listener {
			return s.listener(i, room)
		})
		if err != nil {
			return sample{}, fmt.Errorf("%s: %w", s.name, err)
		}
		defer a.Close()
		m, err := load.Deliver(ctx, a, load.Plan{
			Addrs: []string{s.addr}, Conns: conns, Depth: depth, Sliding: true, Seed: seed,
			Dialect: s.signals(room), Source: load.Talk,
		}, warmUp, d, s.child)
		if err != nil {
			return sample{}, fmt.Errorf("%s: %w", s.name, err)
		}
		return sampleOf(&m), nil
	}
}
