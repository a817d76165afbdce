package sessions

import (
	"log/slog"
	"testing"
	"time"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/call"
	"github.com/thronggrid/throng/grid/pack"
	"github.com/thronggrid/throng/grid/session"
	"github.com/thronggrid/throng/netio/internal/broadcast"
	"github.com/thronggrid/throng/netio/internal/conns"
	"github.com/thronggrid/throng/netio/internal/conns/connstest"
	"github.com/thronggrid/throng/netio/wire"
)

// farShards is a fake in which every slot is remote. It counts queries but never answers them.
type farShards struct {
	grid.Shards
	grid.ShardClient
	asked int
}

func (s *farShards) Open(grid.Deliver) grid.ShardClient { return s }

func (*farShards) Read(_ grid.Slot, _ grid.Level, _ grid.Kind, _, out []byte) ([]byte, error) {
	return out, grid.ErrRemote
}

func (s *farShards) Ask(grid.Slot, grid.Level, grid.Kind, []byte, grid.Ref) error {
	s.asked++
	return nil
}

// farLoop returns a loop whose users' slots are all remote.
func farLoop(t testing.TB) (*Loop, *farShards) {
	log, shards := slog.New(slog.DiscardHandler), new(farShards)
	calls := call.New(call.Options{Now: func() int64 { return 1 }, Logger: log})
	c := conns.New(t.Context(), conns.Options{Loops: 1, ConnectionsMax: 1 << 20,
		UnauthenticatedMax: 1 << 20, HelloTimeout: time.Hour, Logger: log})
	l := new(Loop)
	fan := broadcast.NewFanOut(c, 1, 1, nil, log)
	l.Init(New(c, Options{Calls: calls}), fan, shards, connstest.Events{}, closer{l: l})
	return l, shards
}

// A rename that arrives while the session is opening makes the loop refetch the name.
func TestRenamedWhileOpening(t *testing.T) {
	l, shards := farLoop(t)
	for asked, early := range []bool{false, true} {
		k := new(Client)
		l.Open(new(connstest.Socket), &k.Conn, k)
		k.Greet(false)
		k.opening = new(opening)
		if early {
			l.Pushed(&k.Conn, grid.Address{}, session.KindNamed, []byte{wire.EmptyArray})
		}
		l.opened(k, session.KindOpen, grid.AppendSession(pack.AppendArray(nil, 1), 7), nil)
		if k.State != conns.Open || shards.asked != asked {
			t.Errorf("pushed early: %v, and %d are asked in state %v", early, shards.asked, k.State)
		}
	}
}

// The number of Recheck queries in flight is limited, and every session is checked once after the last call to Recheck.
func TestRecheckIsPaced(t *testing.T) {
	l, shards := farLoop(t)
	for range 2*rechecksMax + 10 {
		connect(l, grid.ID{}, new(int))
	}
	want := func() {
		l.Recheck(grid.SlotsWhere(func(s grid.Slot) bool { return s == grid.SlotOf((&grid.ID{})[:]) }))
		l.takeRechecks()
	}
	want()
	for turn := 1; l.recheck.busy(); turn++ {
		want()
		if l.recheckSome(recheckTurn); shards.asked > turn*recheckTurn {
			t.Fatalf("%d are asked in turn %d", shards.asked, turn)
		}
	}
	if shards.asked != rechecksMax {
		t.Errorf("%d are asked at a time", shards.asked)
	}
	for l.recheck.inFlight > 0 { // simulate replies to all queries
		l.recheck.inFlight = 0
		for l.recheck.busy() {
			l.recheckSome(recheckTurn)
		}
	}
	if want := 2 * l.Len(); shards.asked != want {
		t.Errorf("%d were checked in two walks, want %d", shards.asked, want)
	}
}
