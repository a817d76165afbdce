package broadcast

import (
	"math"
	"testing"
	"testing/synctest"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/pack"
	"github.com/thronggrid/throng/grid/presence"
	"github.com/thronggrid/throng/netio/wire"
)

// changePresence applies a command to a stream and hands its changes to the fan-out.
func (a *audience) changePresence(t *testing.T, s *presence.Streams, key []byte, kind grid.Kind, r grid.Request) {
	var e grid.Effects
	turn := &grid.Turn{Slot: grid.SlotOf(key), Stamp: 1, Effects: &e, FeatureLevel: 2}
	if _, err := s.Apply(turn, kind, r.Append(pack.AppendArray(nil, r.Fields())), nil); err != nil {
		t.Fatal(err)
	}
	a.lane.mu.Lock()
	defer a.lane.mu.Unlock()
	for i := range e.Pushes {
		if p := &e.Pushes[i]; p.Kind == presence.KindChange {
			a.lane.change(p.Slot, key, nil, e.Of(p.Body))
		}
	}
}

// presenceEvents counts a stream's pending presence events, and the joins and leaves that they list.
func (a *audience) presenceEvents(key []byte) (events, joined, left int) {
	a.lane.mu.Lock()
	defer a.lane.mu.Unlock()
	for _, b := range append(a.lane.mu.active, a.lane.mu.next, a.lane.mu.held) {
		if s := b.find(key); s != nil {
			for rest := s.frames; len(rest) > 0; events++ {
				f, size, _ := wire.Next(rest, math.MaxInt32)
				in := pack.NewCursor(f.Body)
				e, _ := presence.DecodeChangedEvent(&in)
				joined, left, rest = joined+len(e.Joined), left+len(e.Left), rest[size:]
			}
		}
	}
	return events, joined, left
}

// A small stream reports each join immediately. A larger stream batches its events, but still reports a join that is
// quickly followed by a leave.
func TestShortVisitsAreReported(t *testing.T) {
	for _, n := range []int{2, smallStreamMax + 5} {
		synctest.Test(t, func(t *testing.T) {
			a := newAudience(t, 1)
			defer a.close()
			a.connect(a.loops[0], 1)
			key, state := streamKey(1), presence.New()
			a.lane.mu.translated[string(key)] = &translated{members: 1}
			for i := range grid.SessionID(n) {
				a.changePresence(t, state, key, presence.KindEnter,
					&presence.EnterRequest{Key: key, Session: i + 1, User: grid.ID{1}, HasStatus: true})
			}
			if events, _, _ := a.presenceEvents(key); events != min(n, smallStreamMax) {
				t.Errorf("%d joins made %d events at once", n, events)
			}
			a.changePresence(t, state, key, presence.KindLeave,
				&presence.LeaveRequest{Key: key, Session: grid.SessionID(n)})
			a.lane.pushChanges()
			if _, joined, left := a.presenceEvents(key); joined != n || left != 1 {
				t.Errorf("%d joins and %d leaves, want %d and 1", joined, left, n)
			}
		})
	}
}

// Stats reports the size of a large room for as long as it has a member on another protocol.
func TestCrowdIsReported(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		a := newAudience(t, 1)
		defer a.close()
		a.connect(a.loops[0], 1)
		key, state := streamKey(1), presence.New()
		a.lane.mu.translated[string(key)] = &translated{members: 1}
		for i := range grid.SessionID(crowdMin + 5) {
			a.changePresence(t, state, key, presence.KindEnter,
				&presence.EnterRequest{Key: key, Session: i + 1, User: grid.ID{1}, HasStatus: true})
		}
		with := a.fan.Stats().Crowd
		if a.lane.uncountTranslated(key); with != crowdMin+5 || a.fan.Stats().Crowd != 0 {
			t.Errorf("the crowd is %d and then %d, want %d and 0", with, a.fan.Stats().Crowd, crowdMin+5)
		}
	})
}

// A huge room's events have a bounded size at any rate of joins, until the room has shrunk again.
func TestHugeRoomIsSummarised(t *testing.T) {
	const above, members = 50, 400
	for limit, want := range map[int]int{0: members, above: above + presence.EventNamesMax} {
		synctest.Test(t, func(t *testing.T) {
			a := newAudience(t, 1)
			defer a.close()
			a.connect(a.loops[0], 1)
			a.fan.SummariseAbove(limit)
			key, state := streamKey(1), presence.New()
			a.lane.mu.translated[string(key)] = &translated{members: 1}
			for i := range grid.SessionID(members) {
				if i == above {
					a.lane.pushChanges()
				}
				a.changePresence(t, state, key, presence.KindEnter,
					&presence.EnterRequest{Key: key, Session: i + 1, User: grid.ID{1}, HasStatus: true})
			}
			a.lane.pushChanges()
			for i := range grid.SessionID(members) {
				a.changePresence(t, state, key, presence.KindLeave, &presence.LeaveRequest{Key: key, Session: i + 1})
			}
			a.lane.pushChanges()
			if _, joined, left := a.presenceEvents(key); joined != want || left != want {
				t.Errorf("above %d: the events list %d joins and %d leaves, want %d", limit, joined, left, want)
			}
		})
	}
}
