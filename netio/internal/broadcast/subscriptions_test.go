package broadcast

import (
	"fmt"
	"runtime"
	"slices"
	"strings"
	"testing"

	"pgregory.net/rapid"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/netio/internal/conns"
)

// aLoop returns a Loop with n connections.
func aLoop(t testing.TB, n int) (*Loop, []*Member) {
	a := newAudience(t, 1)
	t.Cleanup(a.close)
	members := make([]*Member, n)
	for i := range members {
		members[i] = a.connect(a.loops[0]).k
	}
	return &a.loops[0].Loop, members
}

// The streams' member lists and the connections' subscriptions stay consistent under random joins and leaves. The loop
// asks for the pushes of exactly the slots in which it has subscribers.
func TestRooms(t *testing.T) {
	outer := t
	keys := rapid.Custom(func(t *rapid.T) string { // on both sides of the longest shortKey
		size := rapid.SampledFrom([]int{1, 2, len(shortKey{}) - 1, len(shortKey{}), 60}).Draw(t, "size")
		return strings.Repeat(rapid.SampledFrom([]string{"\x00", "a", "b"}).Draw(t, "byte"), size)
	})
	rapid.Check(t, func(t *rapid.T) {
		l, conns := aLoop(outer, 5)
		model := make([]map[string]bool, len(conns))
		for i := range conns {
			model[i] = map[string]bool{}
		}
		t.Repeat(map[string]func(*rapid.T){
			"enter": func(t *rapid.T) {
				i, key := rapid.IntRange(0, 4).Draw(t, "who"), keys.Draw(t, "key")
				l.Enter(conns[i], []byte(key))
				model[i][key] = true
			},
			"leave": func(t *rapid.T) {
				i, key := rapid.IntRange(0, 4).Draw(t, "who"), keys.Draw(t, "key")
				l.Leave(conns[i], []byte(key))
				delete(model[i], key)
			},
			"follow": func(t *rapid.T) {
				i, want := rapid.IntRange(0, 4).Draw(t, "who"), rapid.SliceOfN(keys, 0, 4).Draw(t, "keys")
				for _, key := range l.Follow(conns[i], want) {
					if !model[i][key] || slices.Contains(want, key) {
						t.Fatalf("left %q", key)
					}
					delete(model[i], key)
				}
				for _, key := range want {
					model[i][key] = true
				}
			},
			"leave all": func(t *rapid.T) {
				i := rapid.IntRange(0, 4).Draw(t, "who")
				l.leaveAll(conns[i])
				clear(model[i])
			},
			"": func(t *rapid.T) { checkRooms(t, l, conns, model) },
		})
	})
}

func checkRooms(t *rapid.T, l *Loop, conns []*Member, model []map[string]bool) {
	count := map[string]int{}
	slots := map[grid.Slot]bool{}
	for i, k := range conns {
		n := 0
		for at := k.first; at != 0; n++ {
			s := l.rooms.subscriptions.At(at)
			if at = s.next; l.rooms.members(s.room)[s.at] != k.Row() {
				t.Fatal("the subscription is another's")
			}
		}
		if n != len(model[i]) {
			t.Fatalf("%d subscriptions, want %d", n, len(model[i]))
		}
		for key := range model[i] {
			if count[key]++; !l.IsIn(k, []byte(key)) {
				t.Fatalf("not in %q", key)
			}
			slots[grid.SlotOf(key)] = true
		}
	}
	if n := len(l.rooms.byShortKey) + len(l.rooms.byLongKey); n != len(count) {
		t.Fatalf("%d rooms, want %d", n, len(count))
	}
	for key, n := range count {
		if r := l.rooms.find([]byte(key)); len(l.rooms.members(r)) != n || string(l.rooms.key(r)) != key {
			t.Fatalf("%q: not %d members", key, n)
		}
	}
	for s := range grid.Slot(grid.Slots) {
		if got := l.fan.interest.in(s) != 0; got != slots[s] {
			t.Fatalf("slot %d: interest is %v", s, got)
		}
	}
}

// A player's own status stream and a shared room take little memory, and no heap object per player.
func TestMemoryOfSubscriptions(t *testing.T) {
	const many = 20_000
	l, members := aLoop(t, many)
	heap := func() (m runtime.MemStats) {
		runtime.GC()
		runtime.ReadMemStats(&m)
		return m
	}
	before := heap()
	for i, k := range members {
		l.Enter(k, grid.StatusKey(nil, grid.UserID("custom", fmt.Sprint(i))))
		l.Enter(k, streamKey(i/100))
	}
	after := heap()
	size, objects := int64(after.HeapAlloc-before.HeapAlloc)/many, int64(after.HeapObjects-before.HeapObjects)
	if size > 120 || objects > many/20 {
		t.Errorf("%d bytes each and %d objects in all: want at most 120 and %d", size, objects, many/20)
	}
	runtime.KeepAlive(l)
}

// A closed connection joins no room, because the next connection in its row would get the room's messages.
func TestClosedConnectionEntersNoRoom(t *testing.T) {
	l, members := aLoop(t, 1)
	members[0].Closed()
	if l.Enter(members[0], streamKey(1)); l.rooms.find(streamKey(1)) != 0 {
		t.Error("the room exists")
	}
}

// When a loop's queue has overflowed, it notifies the recipients of the lost pushes, over several turns.
func TestLossIsReportedInSteps(t *testing.T) {
	const many = 3 * pushesTurn
	l, members := aLoop(t, many)
	l.Enter(members[0], streamKey(1))
	tooLarge := make([]byte, PendingBytesMax+1)
	for _, k := range members[1:] {
		l.enqueuePush(&grid.Push{To: grid.Address{Conn: k.Number()}}, tooLarge, nil)
	}
	turns := 0
	for more := true; more; more = l.HasMore() {
		l.HandleQueue()
		turns++
	}
	for i, k := range members {
		if k.Is(conns.Missed) != (i > 0) {
			t.Fatalf("connection %d is notified: %v", i, k.Is(conns.Missed))
		}
	}
	if turns < 2 {
		t.Errorf("it took %d turns", turns)
	}
}
