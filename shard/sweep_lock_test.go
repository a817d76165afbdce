package shard

import (
	"runtime"
	"testing"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/slot"
	"github.com/thronggrid/throng/grid/session"
)

// withSessions returns a machine with n sessions, spread over ten gateways and the given number of slots.
func withSessions(t testing.TB, n, slots int) *Machine {
	m, commands := NewMachine(), make([]slot.Command, 0, 100)
	for i := range n {
		r := session.OpenRequest{User: grid.ID{1, byte(i), byte(i >> 8), byte(i >> 16)},
			Origin: grid.OriginOf(uint32(1+i/slots%10), 1), Conn: 1}
		c := slot.Command{Slot: grid.Slot(i % slots), Kind: session.KindOpen, Body: body(r.Fields(), r.Append)}
		if commands = append(commands, c); len(commands) == cap(commands) || i == n-1 {
			apply(t, m, entryOf(1, commands))
			commands = commands[:0]
		}
	}
	return m
}

func sweepFirstGateway(t testing.TB, m *Machine, at int64) {
	w := slot.Sweep{Origin: grid.OriginOf(1, 2)}
	apply(t, m, entryOf(at, []slot.Command{{Kind: slot.KindSweep, Body: w.Append(nil)}}))
}

// TestSweepAdmitsQueries checks that a query can take the shard's lock partway through the cleanup of a dead node's
// sessions.
func TestSweepAdmitsQueries(t *testing.T) {
	m, seen := withSessions(t, grid.Slots, grid.Slots), make(chan bool, 1)
	go func() {
		for halfway := false; !halfway && t.Context().Err() == nil; runtime.Gosched() {
			m.mu.RLock()
			halfway = m.slots.get(1).Stamp() > m.slots.get(grid.Slots-1).Stamp()
			m.mu.RUnlock()
		}
		seen <- true
	}()
	for at := int64(1); len(seen) == 0; at++ {
		if sweepFirstGateway(t, m, at*1000); at == 5000 {
			t.Fatal("no query ran during any sweep")
		}
	}
}

// BenchmarkSweep measures how long a shard takes to detach the sessions of a node that has died. The shard has
// 100,000 sessions, spread over ten nodes.
func BenchmarkSweep(b *testing.B) {
	for b.Loop() {
		b.StopTimer()
		m := withSessions(b, 100_000, grid.Slots/10)
		runtime.GC()
		b.StartTimer()
		sweepFirstGateway(b, m, 1e6)
	}
}
