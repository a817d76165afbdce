package turn

import (
	"bytes"
	"math"
	"strings"
	"testing"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/gridtest"
)

func userOf(i int) grid.ID { return grid.ID{1, byte(i), byte(i >> 8)} }

// finished returns a slot with ended matches of two players each. Match i expires at time i+1.
func finished(matches int) *Matches {
	s := New()
	for i := range matches {
		m := &Match{ID: userOf(i), Game: "g", State: make([]byte, 400), Deadline: int64(i + 1)}
		for _, user := range []grid.ID{userOf(2 * i), userOf(2*i + 1)} {
			m.Players = append(m.Players, Player{User: user, view: strings.Repeat("v", 400)})
			s.setSeat(string(seatKey(user, m)), true)
		}
		s.put(m)
	}
	return s
}

func TestIdleMatchesLeaveMemory(t *testing.T) {
	const matches = 10_000
	empty := gridtest.Heap()
	s := finished(matches)
	inUse := (gridtest.Heap() - empty) / matches
	disk := new(gridtest.Disk)
	s.Swap(disk)
	disk.Erase()
	idle := (gridtest.Heap() - empty) / matches
	t.Logf("a match with 1,200 bytes of state and views takes %.0f bytes, and %.0f when idle", inUse, idle)
	if x, y := s.Sizes(); idle > 64 || x.Count != matches || x.Bytes+y.Bytes > 64*matches {
		t.Errorf("sizes %v and %v", x, y)
	}
}

// sameSlot is an outbox that applies messages at once.
type sameSlot struct{ *Matches }

func (s sameSlot) Send(_ grid.Slot, kind grid.Kind, body []byte) {
	_, _ = s.Apply(&grid.Turn{Outbox: s}, kind, body, nil)
}

func TestSwappedMatchesExpireAndForgetDeletedPlayers(t *testing.T) {
	s, want, disk := finished(200), finished(200), new(gridtest.Disk)
	s.Swap(disk)
	if disk.Reads.Store(0); s.HasUser(userOf(999)) || disk.Reads.Load() > 0 {
		t.Error("looking for a stranger reads the disk")
	}
	for _, now := range []int64{100, 200} {
		for _, x := range []*Matches{s, want} {
			turn := &grid.Turn{Stamp: now, Outbox: sameSlot{x}}
			x.DeleteUser(turn, userOf(333))
			x.Tick(turn)
		}
		if s.Swap(disk); s.Due() != want.Due() || !bytes.Equal(gridtest.Encode(s), gridtest.Encode(want)) {
			t.Fatalf("swapping has changed the state at time %d", now)
		}
	}
	if x, y := s.Sizes(); x.Plus(y) != (grid.Size{}) || s.Due() != math.MaxInt64 {
		t.Errorf("%v and %v are left", x, y)
	}
}

func TestLoadedMatchNeedsNoDisk(t *testing.T) {
	s, disk, query := finished(10), new(gridtest.Disk), playerBody(userOf(1), userOf(2))
	s.Swap(disk)
	miss := s.Missing(KindGet, query)
	if miss == nil || disk.Reads.Load() != 0 {
		t.Fatalf("the miss is %v, after %d reads", miss, disk.Reads.Load())
	}
	miss.Load()
	disk.Erase()
	if _, err := s.Query(KindGet, query, nil); err != nil || s.Missing(KindGet, query) != nil {
		t.Errorf("the match was not loaded: %v", err)
	}
}
