package accountcache

import (
	"fmt"
	"math/rand/v2"
	"sync/atomic"
	"testing"
	"time"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/shard/peer"
)

// stalling is another gateway of a pair's leader. It receives replies only between its stalls, but its cache can be
// read at any time, which is the worst case for a revocation.
type stalling struct {
	pair
	from  grid.Origin
	stall atomic.Int64 // the length of each stall
	began time.Time
}

func (p *pair) addGateway(node uint32) *stalling {
	s := &stalling{from: grid.OriginOf(node, 1), began: time.Now()}
	s.leader = p.leader
	o := p.o
	o.Peers = s
	s.Cache = NewCache(o)
	s.nodeChanged(peer.Event{State: peer.Up})
	return s
}

func (s *stalling) Call(_ uint32, _ peer.Channel, body []byte, done peer.Done) {
	const runs = 80 * time.Millisecond
	go s.leader.polled(s.from, body, func(reply []byte) {
		stall := time.Duration(s.stall.Load())
		time.AfterFunc(stall-time.Since(s.began)%(stall+runs), func() { done(reply, nil) })
	})
}

func TestStallingGatewaysCostOneWait(t *testing.T) {
	for _, ms := range []time.Duration{300, 600, 1200, 3000, 10_000} {
		t.Run(fmt.Sprint(ms*time.Millisecond), func(t *testing.T) {
			withPair(t, func(p *pair) {
				ann := grid.ID{1}
				random := rand.New(rand.NewPCG(1, 1))
				gateways := []*stalling{p.addGateway(3), p.addGateway(4)}
				// run changes an account for five minutes, and returns the sum of the waits.
				run := func(stall time.Duration) (waited time.Duration) {
					for range 1500 {
						for _, s := range gateways {
							s.stall.Store(int64(stall))
							s.fill(ann)
						}
						time.Sleep(time.Duration(random.Int64N(int64(400 * time.Millisecond))))
						waited += p.change(ann)
						if gateways[0].Get(ann) != nil || gateways[1].Get(ann) != nil {
							t.Error("an account is cached after its change was acknowledged")
						}
					}
					return waited
				}
				run(0)
				for range 2 {
					if waited := run(ms * time.Millisecond); waited == 0 || waited > leaseWait+slowTotal {
						t.Errorf("the changes waited for %v in all", waited)
					}
					if p.Version(0) == 0 {
						t.Error("the prompt gateway has no lease")
					}
					if run(0) != 0 || gateways[0].Version(0) == 0 {
						t.Error("a gateway that has recovered delays changes, or has no lease")
					}
				}
				for _, s := range gateways {
					s.Close()
				}
			})
		})
	}
}

func TestEquallyLateGatewaysKeepTheirLeases(t *testing.T) {
	withPair(t, func(p *pair) {
		p.Close()
		for count := range uint32(2) {
			s := p.addGateway(3 + count)
			defer s.Close()
			s.stall.Store(int64(300 * time.Millisecond))
			time.Sleep(time.Minute)
			if leased := s.Version(0) != 0; leased != (count > 0) {
				t.Errorf("one of %d late gateways has a lease: %v", count+1, leased)
			}
		}
	})
}
