package follow

import (
	"fmt"
	"testing"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/pack"
	"github.com/thronggrid/throng/grid/presence"
)

// lenient applies events to one view as a client does, which accepts repeated entries.
type lenient struct {
	*world
	shown view
	count int
}

func (g *lenient) Send(_ []uint64, _ []byte, _ grid.Audience, _ grid.Kind, body []byte) {
	g.count++
	e, err := presence.DecodeChangedEvent(new(pack.NewCursor(body)))
	if err != nil {
		g.t.Fatal(err)
	}
	for _, m := range e.Left {
		delete(g.shown, m.Session)
	}
	for _, m := range append(e.Joined, e.Updated...) {
		g.shown[m.Session] = m.Status
	}
}

// The client has listed the status "a" itself. The tracker's first read may already have a later change.
func TestStoredFollowMissesNoChangeAsItBegins(t *testing.T) {
	user := userN(1)
	for name, c := range map[string]struct {
		then func(*world)
		want string
	}{
		"no change": {func(*world) {}, "0 map[1:a]"},
		"an update": {func(w *world) { w.set(user, 1, "b") }, "1 map[1:b]"},
		"a leave":   {func(w *world) { w.set(user, 1, "") }, "1 map[]"},
		"a lost update": {func(w *world) {
			w.set(user, 1, "b")
			w.pushes = nil
			w.run()
			w.Recheck(grid.EverySlot())
		}, "1 map[1:b]"},
		"a failed read": {func(w *world) {
			w.remote = true
			w.run()
			w.set(user, 1, "b")
			w.pushes = nil
			w.congested = true
			w.release(&w.replies)
		}, "1 map[1:b]"},
		"a late start": {func(w *world) { w.CatchUp(7, user) }, "1 map[1:a]"},
		"an ended follow": {func(w *world) {
			w.RemoveStored(7, user)
			w.set(user, 1, "b")
		}, "0 map[1:a]"},
	} {
		w := newWorld(t)
		g := &lenient{world: w, shown: view{1: "a"}}
		w.Tracker.gateway = g
		w.set(user, 1, "a")
		w.release(&w.pushes)
		w.AddStored(7, user)
		c.then(w)
		w.converge()
		if got := fmt.Sprint(g.count, " ", g.shown); got != c.want || len(w.joining) > 0 {
			t.Errorf("%s: events and statuses %s, want %s; %d joiners remain", name, got, c.want, len(w.joining))
		}
	}
}
