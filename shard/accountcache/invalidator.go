package accountcache

import (
	"slices"
	"sync"
	"time"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/clock"
	"github.com/thronggrid/throng/shard/peer"
)

const (
	// changesKept is how far a Cache may fall behind before it must drop everything.
	changesKept = 8192
	// leaseTicks is the number of ticks that take at least leaseWait, if the first is imminent.
	leaseTicks = int(leaseWait/tickMin) + 2
)

// Invalidator grants leases on the shards that this node leads, and reports changed accounts.
type Invalidator struct {
	o Options

	mu       sync.Mutex
	ticks    int
	timer    clock.Timer
	closed   bool
	latest   uint64    // number of the newest change
	changes  []grid.ID // the newest changes
	terms    map[int]term
	gateways map[grid.Origin]*gateway
	waits    []*wait
}

// term is this node's leadership of a shard.
type term struct {
	number uint64
	began  int // in ticks
}

// wait is a call of Invalidate that has not finished.
type wait struct {
	number uint64 // the change that all caches must confirm
	after  int    // the tick by which the leases of earlier leaders have ended
	timer  clock.Timer
	late   bool // leaseWait has passed
	done   func(ok bool)
}

// NewInvalidator returns an Invalidator, which serves the channel peer.Accounts.
func NewInvalidator(o Options) *Invalidator {
	v := &Invalidator{o: o, terms: map[int]term{}, gateways: map[grid.Origin]*gateway{}}
	o.Peers.Serve(peer.Accounts, v.polled)
	v.tick()
	return v
}

// Leads records that this node has started or stopped leading a shard.
func (v *Invalidator) Leads(shard int, number uint64, leads bool) {
	v.mu.Lock()
	defer v.finish(leads)
	delete(v.terms, shard)
	if leads {
		v.terms[shard] = term{number, v.ticks}
	}
}

// Invalidate reports the accounts that a log entry has changed, which may be none. It calls done
// once no cache can miss these or any earlier changes. The argument is false after Close.
func (v *Invalidator) Invalidate(shard int, term uint64, users []grid.ID, done func(ok bool)) {
	v.mu.Lock()
	defer v.finish(false)
	v.latest += uint64(len(users))
	v.changes = append(v.changes, users...)
	if len(v.changes) > 2*changesKept { // trim rarely, so that each change is copied only once
		v.changes = slices.Clone(v.changes[len(v.changes)-changesKept:])
	}
	w := &wait{number: v.latest, after: v.ticks + leaseTicks, done: done}
	if t := v.terms[shard]; t.number == term {
		w.after = t.began + leaseTicks
	}
	w.timer = v.o.Clock.AfterFunc(leaseWait, func() {
		v.mu.Lock()
		defer v.finish(false)
		w.late = true
	})
	v.waits = append(v.waits, w)
}

// Close ends all waits.
func (v *Invalidator) Close() {
	v.mu.Lock()
	defer v.finish(true)
	v.closed = true
	v.timer.Stop()
}

func (v *Invalidator) tick() {
	v.mu.Lock()
	defer v.finish(true)
	v.ticks++
	if !v.closed {
		past := time.Duration(v.o.Clock.Micros()) * time.Microsecond % tick
		v.timer = v.o.Clock.AfterFunc(max(tick-past, tickMin), v.tick)
	}
	for from, g := range v.gateways {
		if v.ticks >= g.polled+forgetTicks {
			delete(v.gateways, from)
		}
	}
}

// finish releases mu, ends the waits that are over, and answers the polls that have changes to
// receive. If renewAll is set, it answers the other polls too.
func (v *Invalidator) finish(renewAll bool) {
	var calls []func()
	for _, g := range v.gateways {
		now := position{v.o.Host.Origin(), v.latest}
		isDue := renewAll || g.seen != now
		if answer := g.answer; answer != nil && isDue {
			reply := v.renewal(g, now)
			calls = append(calls, func() { answer(reply) })
			g.answer = nil
			g.replied = v.o.Clock.Micros()
		}
	}
	confirmed := v.confirmed()
	v.waits = slices.DeleteFunc(v.waits, func(w *wait) bool {
		isConfirmed := w.number <= confirmed && w.after <= v.ticks
		ok := w.late || isConfirmed // invariant I4 in doc.go
		if ok || v.closed {
			w.timer.Stop()
			calls = append(calls, func() { w.done(ok) })
		}
		return ok || v.closed
	})
	v.mu.Unlock()
	for _, call := range calls {
		call()
	}
}

// renewal encodes the reply to a poll.
func (v *Invalidator) renewal(g *gateway, now position) []byte {
	r := renewal{at: now}
	changes := []grid.ID{grid.AllAccounts}
	missed := now.number - g.seen.number
	if g.seen.origin == now.origin && missed <= uint64(len(v.changes)) {
		changes = v.changes[len(v.changes)-int(missed):]
	}
	for _, user := range changes {
		r.changed = append(r.changed, user[:]...)
	}
	for shard, t := range v.terms {
		if !g.slow && v.o.Host.MayGrant(shard) {
			r.grants = append(r.grants, grant{uint16(shard), t.number})
		}
	}
	// Read the table last: a slot that is no longer listed has stayed, or has moved in that table.
	leaving := v.o.Host.Leaving()
	for at := range leaving.All() {
		r.leaving = append(r.leaving, uint16(at))
	}
	if t := v.o.Host.Table(); t != nil {
		r.table = t.Version
	}
	return appendRenewal(nil, r)
}
