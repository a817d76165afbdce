package netio

import (
	"context"
	"runtime"
	"testing"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/netio/wire"
)

// A worker completes a read that is only partly served from memory, at every consistency level.
func TestReadsCompleted(t *testing.T) {
	s := serve(t, nil)
	p := s.login()
	for _, level := range []grid.Level{grid.Leader, grid.Linearizable, grid.Stale} {
		if n, _ := p.aged(p.send(kindPart, wire.LevelFlags(level), get("x")), level); n != 7 {
			t.Errorf("level %d: %d", level, n)
		}
	}
	p.failure(p.send(kindPart, 0, get("planted error")), fault.Unavailable)
	q := s.login()
	q.send(kindPart, 0, get("planted panic"))
	q.goodbye(wire.InternalFail)
	if v := s.Stats(); v.Panics != 1 {
		t.Errorf("%+v", v)
	}
	p.works()
}

// A read that starts on the event loop and finishes on a worker still counts towards ReadsPerTurn.
func TestPartialReadsTakeTheirTurn(t *testing.T) {
	// The read budget per loop iteration covers one large read and the start of a second.
	s := serve(t, func(o *Options) { o.Loops, o.ReadsPerTurn = 1, 60 })
	p, q, blocker := s.login(), s.login(), s.login()
	blocked := blocker.send(kindBlock, 0, get("x"))
	<-s.shards.blocked
	var ids []uint32
	for range grid.RequestsMax {
		ids = append(ids, p.send(kindPart, 0, get("large")))
	}
	asked := q.send(kindGet, 0, get(partsRead))
	s.shards.unblock <- struct{}{}
	blocker.number(blocked)
	// Allow for three loop iterations of two reads each. If these reads did not count towards the budget, a single
	// iteration would serve 11.
	if n := q.number(asked); n > 6 {
		t.Errorf("%d large reads came before another's", n)
	}
	for range ids { // replies may arrive in any order
		if f := p.frame(); f.Flags != wire.Reply || len(f.Body) < 60_000 {
			t.Fatalf("answered with %+v", f)
		}
	}
}

// All worker results are handled, even if there are too many for one event loop iteration.
func TestManyResults(t *testing.T) {
	s := serve(t, func(o *Options) { o.Loops = 1 })
	p, blocker := s.login(), s.login()
	blocked := blocker.send(kindBlock, 0, get("x"))
	var ids []uint32
	<-s.shards.blocked
	for range grid.RequestsMax {
		ids = append(ids, p.send(kindPart, 0, get("x")))
	}
	s.shards.unblock <- struct{}{}
	blocker.number(blocked)
	s.until("all are asked", func() bool { return s.shards.received(kindPart) == grid.RequestsMax })
	for range ids {
		if f := p.frame(); f.Flags != wire.Reply {
			t.Fatalf("answered with %+v", f)
		}
	}
	p.works()
}

// A panic in a worker job closes the job's connection and does not block shutdown.
func TestShutdownAfterAFault(t *testing.T) {
	s := serve(t, nil)
	p := s.login()
	p.send(kindPart, 0, get("planted panic"))
	if f := p.frame(); f.Kind != wire.KindGoodbye {
		t.Fatalf("got %+v, want goodbye", f)
	}
	ctx, cancel := context.WithTimeout(context.Background(), patience/2)
	defer cancel()
	ended := make(chan error, 1)
	go func() { ended <- s.Shutdown(ctx) }()
	p.ended()
	if err := <-ended; err != nil {
		t.Error(err)
	}
}

// Slow reads are limited per connection, and are refused while the archive hangs.
func TestJobsMax(t *testing.T) {
	s := serve(t, func(o *Options) { o.Loops = 1 })
	p, q := s.login(), s.login()
	for range grid.RequestsMax {
		p.send(kindPart, 0, get("block"))
	}
	p.failure(p.send(kindPart, 0, get("x")), fault.ResourceExhausted)
	if n := s.shards.received(kindPart); n != grid.RequestsMax {
		t.Error("what was refused was read before")
	}
	running := min(grid.RequestsMax, max(8, 2*runtime.GOMAXPROCS(0)))
	for range running {
		<-s.shards.blocked
	}
	q.works()
	for range grid.RequestsMax - running {
		if f := p.frame(); f.Flags != wire.Reply|wire.Error {
			t.Fatalf("a queued read was answered with %+v", f)
		}
	}
	for range running {
		s.shards.unblock <- struct{}{}
		if f := p.frame(); f.Flags != wire.Reply {
			t.Fatalf("a running read was answered with %+v", f)
		}
	}
	q.reply(q.send(kindPart, 0, get("x")))
}
