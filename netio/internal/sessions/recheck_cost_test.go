package sessions

import (
	"encoding/binary"
	"testing"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/pack"
	"github.com/thronggrid/throng/grid/session"
	"github.com/thronggrid/throng/netio/internal/conns/connstest"
)

// countedSocket counts the lookups of its Client, with which every visit to a session begins.
type countedSocket struct {
	connstest.Socket
	visits *int
}

func (s *countedSocket) Context() any {
	*s.visits++
	return s.Socket.Context()
}

func userN(n int) (user grid.ID) {
	binary.BigEndian.PutUint64(user[:], uint64(n))
	return user
}

// connect opens a connection and its session. The visits to that session are added to a counter.
func connect(l *Loop, user grid.ID, visits *int) *Client {
	k := new(Client)
	l.Open(&countedSocket{visits: visits}, &k.Conn, k)
	k.Greet(false)
	k.User = user
	k.opening = new(opening)
	l.opened(k, session.KindOpen, grid.AppendSession(pack.AppendArray(nil, 1), 7), nil)
	l.EndEvent()
	l.Flush()
	return k
}

func TestRecheckVisitsOnlyItsSlots(t *testing.T) {
	l, shards := farLoop(t)
	moved := grid.SlotsWhere(func(s grid.Slot) bool { return s%64 == 0 })
	var inMoved, visitsToMoved, visitsToOthers int
	for n := range 5000 {
		user := userN(n)
		if !moved.Has(grid.SlotOf(user[:])) {
			connect(l, user, &visitsToOthers)
			continue
		}
		k := connect(l, user, &visitsToMoved)
		if n%3 == 0 {
			k.Closed() // the next connection, of any slot, reuses its row
		} else {
			inMoved++
		}
	}
	visitsToMoved, visitsToOthers = 0, 0

	l.Recheck(moved)
	for l.MaintainSessions(false) {
	}
	if visitsToOthers > 0 {
		t.Errorf("%d visits to the sessions of other slots", visitsToOthers)
	}
	if inMoved == 0 || visitsToMoved != inMoved || shards.asked != inMoved {
		t.Errorf("%d visits and %d queries for %d sessions", visitsToMoved, shards.asked, inMoved)
	}
}

// BenchmarkReconnect replaces one of a loop's 100,000 sessions, without the network and the shards.
func BenchmarkReconnect(b *testing.B) {
	l, _ := farLoop(b)
	clients := make([]*Client, 100_000)
	visits := new(int)
	for n := range clients {
		clients[n] = connect(l, userN(n), visits)
	}
	b.ReportAllocs()
	for n := len(clients); b.Loop(); n++ {
		at := n * 7919 % len(clients)
		clients[at].Closed()
		clients[at] = connect(l, userN(n), visits)
	}
}
