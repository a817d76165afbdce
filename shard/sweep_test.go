package shard

import (
	"math"
	"slices"
	"testing"

	"pgregory.net/rapid"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/slot"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/pack"
	"github.com/thronggrid/throng/grid/session"
)

// detachedAt reports which of a user's sessions are detached.
func detachedAt(t *rapid.T, m *Machine, user grid.ID) (all []bool) {
	r := session.ListRequest{User: user}
	reply, err := m.Query(grid.SlotOf(user[:]), session.KindList, body(r.Fields(), r.Append), nil)
	if err != nil {
		t.Fatalf("list sessions: %v", err)
	}
	in := pack.NewCursor(reply)
	list, err := session.DecodeListReply(&in)
	if err != nil {
		t.Fatalf("list sessions: %v", err)
	}
	for _, s := range list.Sessions {
		all = append(all, !s.Attached)
	}
	return all
}

// TestSweep checks that the cleanup after a dead gateway reaches every slot in use, and that the gateway is still
// rejected after a snapshot. It also checks the machine's cached timers.
func TestSweep(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		m, at := NewMachine(), int64(1)
		do := func(s grid.Slot, kind grid.Kind, b []byte) fault.Code {
			at++
			out := apply(t, m, entryOf(at, []slot.Command{{Slot: s, Kind: kind, Body: b}}))
			if rapid.IntRange(0, 3).Draw(t, "restore") == 0 {
				m = restored(t, m)
			}
			checkDue(t, m)
			return fault.Code(out[0][0])
		}
		open := func(user byte, origin grid.Origin) fault.Code {
			r := session.OpenRequest{User: grid.ID{user}, Origin: origin, Conn: uint64(at)}
			return do(grid.SlotOf(r.User[:]), session.KindOpen, body(r.Fields(), r.Append))
		}
		node := func() uint32 { return uint32(rapid.IntRange(1, 2).Draw(t, "node")) }
		live := map[uint32]uint64{1: 1, 2: 1} // current incarnation of each node
		want := map[byte][]uint32{}           // per user, each session's node, or 0 if detached
		for range rapid.IntRange(1, 40).Draw(t, "steps") {
			n := node()
			if rapid.IntRange(0, 4).Draw(t, "sweep") > 0 {
				user := byte(rapid.IntRange(1, 10).Draw(t, "user"))
				if got := open(user, grid.OriginOf(n, live[n])); got != fault.OK {
					t.Fatalf("open: %v", got)
				}
				// Opening a session ends the user's sessions on dead gateways, because this test's sessions cannot be
				// resumed.
				want[user] = slices.DeleteFunc(want[user], func(n uint32) bool { return n == 0 })
				want[user] = append(want[user], n)
				continue
			}
			live[n]++
			w := slot.Sweep{Origin: grid.OriginOf(n, live[n]), Grace: 1 << 30}
			to := grid.SlotOf((&grid.ID{byte(rapid.IntRange(1, 10).Draw(t, "to"))})[:])
			if got := do(to, slot.KindSweep, w.Append(nil)); got != fault.OK {
				t.Fatalf("sweep: %v", got)
			}
			for _, nodes := range want {
				for i := range nodes {
					if nodes[i] == n {
						nodes[i] = 0
					}
				}
			}
			if got := open(1, grid.OriginOf(n, live[n]-1)); got != fault.Aborted {
				t.Fatalf("a dead gateway opened a session: %v", got)
			}
		}
		for user, nodes := range want {
			got := detachedAt(t, m, grid.ID{user})
			if len(got) != len(nodes) {
				t.Fatalf("user %d has %d sessions, want %d", user, len(got), len(nodes))
			}
			for i, detached := range got {
				if detached != (nodes[i] == 0) {
					t.Fatalf("session %d of user %d: detached is %v", i, user, detached)
				}
			}
		}
	})
}

// checkDue compares the machine's cached timers with its slots.
func checkDue(t *rapid.T, m *Machine) {
	for i := range grid.Slot(grid.Slots) {
		due, noted := int64(math.MaxInt64), int64(math.MaxInt64)
		if s := m.slots.get(i); s != nil {
			due = s.Due()
		}
		if p := m.slots.pages[i/slotsPerPage]; p != nil {
			noted = p[i%slotsPerPage].due
		}
		if noted != due {
			t.Fatalf("slot %d is due at %d, noted is %d", i, due, noted)
		}
	}
}
