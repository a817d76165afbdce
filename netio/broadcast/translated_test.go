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

// TestAllAreNamed who come and go, however many at once, if a stream has members that cannot ask.
func TestAllAreNamed(t *testing.T) {
	const many = 5*presence.EventNamesMax + 3
	for _, followed := range []bool{false, true} {
		synctest.Test(t, func(t *testing.T) {
			a := newAudience(t, 1)
			defer a.close()
			a.connect(a.loops[0], 1)
			key, state := streamKey(1), presence.New()
			if followed {
				a.fan.mu.translated[string(key)] = &translated{members: 1}
			}
			a.fan.mu.Lock()
			for i := range many {
				var e grid.Effects
				turn := &grid.Turn{Slot: grid.SlotOf(key), Stamp: 1, Effects: &e, FeatureLevel: 2}
				r := presence.EnterRequest{Key: key, Session: grid.SessionID(i + 1), User: grid.ID{1}, HasStatus: true}
				body := r.Append(pack.AppendArray(nil, r.Fields()))
				if _, err := state.Apply(turn, presence.KindEnter, body, nil); err != nil {
					t.Fatal(err)
				}
				for j := range e.Pushes {
					if p := &e.Pushes[j]; p.Kind == presence.KindChange {
						a.fan.change(p.Slot, key, e.Of(p.Body))
					}
				}
			}
			a.fan.mu.Unlock()
			a.fan.mu.changes.timer.Stop()
			a.fan.pushChanges()
			named := 0
			a.fan.mu.Lock()
			for _, b := range append(a.fan.mu.active, a.fan.mu.next, a.fan.mu.held) {
				if s := b.find(key); s != nil {
					for rest := s.frames; len(rest) > 0; {
						f, size, _ := wire.Next(rest, math.MaxInt32)
						in := pack.NewCursor(f.Body)
						e, _ := presence.DecodeChangedEvent(&in)
						named += len(e.Joined)
						rest = rest[size:]
					}
				}
			}
			a.fan.mu.Unlock()
			if (named == many) != followed {
				t.Errorf("%d of %d are named, followed: %v", named, many, followed)
			}
		})
	}
}
