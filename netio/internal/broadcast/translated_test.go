package broadcast

import (
	"testing"
	"testing/synctest"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/presence"
)

// TestAllAreNamed checks that presence events list every join and leave if a member uses another protocol.
func TestAllAreNamed(t *testing.T) {
	const many = 5*presence.EventNamesMax + 3
	for _, followed := range []bool{false, true} {
		synctest.Test(t, func(t *testing.T) {
			a := newAudience(t, 1)
			defer a.close()
			a.connect(a.loops[0], 1)
			key, state := streamKey(1), presence.New()
			if followed {
				a.lane.mu.translated[string(key)] = &translated{members: 1}
			}
			for i := range grid.SessionID(many) {
				a.changePresence(t, state, key, presence.KindEnter,
					&presence.EnterRequest{Key: key, Session: i + 1, User: grid.ID{1}, HasStatus: true})
			}
			a.lane.mu.changes.timer.Stop()
			a.lane.pushChanges()
			_, named, _ := a.presenceEvents(key)
			if (named == many) != followed {
				t.Errorf("%d of %d are named, followed: %v", named, many, followed)
			}
		})
	}
}
