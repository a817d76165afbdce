package accountcache

import (
	"encoding/binary"
	"math"
	"slices"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/clock"
	"github.com/thronggrid/throng/shard"
	"github.com/thronggrid/throng/shard/peer"
)

// pair connects one Cache to the Invalidator of the only shard's leader.
type pair struct {
	peer.NoPeers
	*Cache
	leader  *Invalidator
	table   *shard.Table
	origin  atomic.Uint64
	cut     atomic.Bool
	leaving atomic.Pointer[grid.SlotSet]
	serve   atomic.Pointer[peer.Handler]
}

func (p *pair) Origin() grid.Origin                  { return grid.Origin(p.origin.Load()) }
func (p *pair) Table() *shard.Table                  { return p.table }
func (p *pair) MayGrant(int) bool                    { return true }
func (p *pair) Leaving() grid.SlotSet                { return *p.leaving.Load() }
func (p *pair) Serve(_ peer.Channel, h peer.Handler) { p.serve.Store(&h) }

func (p *pair) Call(_ uint32, _ peer.Channel, body []byte, done peer.Done) {
	go (*p.serve.Load())(1, body, func(reply []byte) {
		if p.cut.Load() {
			done(nil, peer.ErrLost)
		} else {
			done(reply, nil)
		}
	})
}

func withPair(t *testing.T, f func(*pair)) {
	synctest.Test(t, func(*testing.T) {
		p := &pair{table: shard.NewTable(1)}
		p.origin.Store(2)
		p.leaving.Store(grid.SlotSetOf())
		o := Options{Host: p, Peers: p, Clock: clock.Real()}
		p.Cache, p.leader = NewCache(o), NewInvalidator(o)
		p.leader.Leads(0, 1, true)
		p.nodeChanged(peer.Event{State: peer.Up})
		time.Sleep(3 * time.Second)
		f(p)
		p.Close()
		p.leader.Close()
	})
}

func (p *pair) fill(user grid.ID) { p.Put(p.Version(grid.SlotOf(user[:])), user, make([]byte, 100)) }

// change returns how long it takes to acknowledge a change.
func (p *pair) change(users ...grid.ID) time.Duration {
	began, done := time.Now(), make(chan bool, 1)
	p.leader.Invalidate(0, 1, users, func(ok bool) { done <- ok })
	<-done
	return time.Since(began)
}

// move lets a slot leave for a while, and then cancels that.
func (p *pair) move(at grid.Slot) {
	p.leaving.Store(grid.SlotSetOf(at))
	p.change(grid.ID{0xff})
	p.leaving.Store(grid.SlotSetOf())
}

// The leases that a gateway took while a slot was leaving never cover the slot, even if it hears nothing more.
func TestLeavingSlotIsNotCached(t *testing.T) {
	withPair(t, func(p *pair) {
		ann, bob := grid.ID{1}, grid.ID{2}
		p.leaving.Store(grid.SlotSetOf(grid.SlotOf(ann[:])))
		p.change(grid.ID{0xff})
		for step := range 100 {
			p.cut.Store(step >= 50)
			p.fill(ann)
			p.fill(bob)
			if p.Get(ann) != nil {
				t.Fatalf("step %d: an account of the leaving slot is cached", step)
			}
			if !p.cut.Load() && p.Get(bob) == nil {
				t.Fatalf("step %d: an account of another slot is not cached", step)
			}
			time.Sleep(tick / 7)
		}
	})
}

func TestWhatDropsAnAccount(t *testing.T) {
	ann, bob := grid.ID{1}, grid.ID{2}
	for name, c := range map[string]struct {
		event func(*pair)
		kept  bool
	}{
		"an hour":             {func(*pair) { time.Sleep(time.Hour) }, true},
		"another's change":    {func(p *pair) { p.change(bob) }, true},
		"a lapsed lease":      {func(p *pair) { p.cut.Store(true); time.Sleep(time.Minute) }, true},
		"its change":          {func(p *pair) { p.change(ann) }, false},
		"a lost change":       {func(p *pair) { p.cut.Store(true); p.change(ann) }, false},
		"another slot's move": {func(p *pair) { p.move(grid.SlotOf(bob[:])) }, true},
		"its slot's move":     {func(p *pair) { p.move(grid.SlotOf(ann[:])) }, false},
		"all accounts":        {func(p *pair) { p.change(grid.AllAccounts) }, false},
		"a new term":          {func(p *pair) { p.leader.Leads(0, 2, true) }, false},
		"another leader":      {func(p *pair) { p.origin.Store(3) }, false},
		"too many changes":    {func(p *pair) { p.change(slices.Repeat([]grid.ID{bob}, 3*changesKept)...) }, false},
	} {
		withPair(t, func(p *pair) {
			p.fill(ann)
			inFlight := p.Version(grid.SlotOf(ann[:]))
			c.event(p)
			p.cut.Store(false)
			time.Sleep(time.Minute + tick/2) // until late polls are forgotten, and between two ticks
			if kept := p.Get(ann) != nil; kept != c.kept {
				t.Errorf("after %s, the account is cached: %v", name, kept)
			}
			if p.Put(inFlight, ann, []byte("old")); !c.kept && p.Get(ann) != nil {
				t.Errorf("a reply from before %s is cached", name)
			}
			if p.fill(ann); p.Get(ann) == nil {
				t.Errorf("after %s, nothing is cached", name)
			}
		})
	}
}

func TestAGatewayThatHasGoneDelaysChangesOnlyAtFirst(t *testing.T) {
	withPair(t, func(p *pair) {
		p.Close()
		first := p.change(grid.ID{1})
		if later := p.change(grid.ID{1}); first < leaseWait-tick || first > leaseWait || later != 0 {
			t.Errorf("the changes took %v and %v", first, later)
		}
	})
}

func TestNoLeaseWithAnOutdatedTable(t *testing.T) {
	withPair(t, func(p *pair) {
		p.Close()
		time.Sleep(time.Minute)
		for _, version := range []uint64{2, 1} {
			p.renew(&renewal{table: version, grants: []grant{{0, 1}}}, math.MaxInt64)
			if leased := p.Version(0) != 0; leased != (version == p.table.Version) {
				t.Errorf("a grant for table %d gives a lease: %v", version, leased)
			}
		}
	})
}

func TestASlotKeepsToItsShare(t *testing.T) {
	withPair(t, func(p *pair) {
		var user grid.ID
		for n := range uint64(500 * grid.Slots) {
			if binary.LittleEndian.PutUint64(user[:], n); grid.SlotOf(user[:]) != 7 {
				continue
			}
			if p.fill(user); p.Get(user) == nil || p.bytes.Load() > defaultBytes/grid.Slots {
				t.Errorf("the cache has %d bytes, and the newest account is %q", p.bytes.Load(), p.Get(user))
			}
		}
		if n := p.Turnover(); n < defaultBytes*9/10 {
			t.Errorf("the turnover is %d bytes while new accounts displace each other", n)
		}
		time.Sleep(2 * turnoverPeriod)
		if n := p.Turnover(); n != 0 || p.bytes.Load() == 0 {
			t.Errorf("the turnover is %d bytes long after the last new account", n)
		}
	})
}

func FuzzMessages(f *testing.F) {
	f.Add(appendPosition(nil, position{2, 9}))
	f.Add(appendRenewal(nil, renewal{position{2, 1}, make([]byte, 32), 1, []grant{{0, 1}, {65535, 1}}, nil}))
	f.Fuzz(func(t *testing.T, b []byte) {
		withPair(t, func(p *pair) {
			answered := make(chan struct{})
			p.leader.polled(5, b, func([]byte) { close(answered) })
			<-answered
			p.Serve(0, func(_ grid.Origin, _ []byte, answer func([]byte)) {
				time.AfterFunc(tick, func() { answer(b) })
			})
			time.Sleep(2 * time.Second)
		})
	})
}
