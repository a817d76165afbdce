package presences

import (
	"slices"
	"sync"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/pack"
	"github.com/thronggrid/throng/grid/presence"
	"github.com/thronggrid/throng/netio/wire"
)

// marker is a status that an extra session sets once all members have reconnected, to mark the end
// of that step.
const marker = "the storm is over"

type observer struct {
	mu sync.Mutex
	totals
}

type totals struct {
	pushes  int64 // presence events received
	moves   int64 // joins and leaves
	updates int64 // status updates
	here    int   // room size in the latest event, or 0
	wrong   int   // inconsistent or dropped events
	marked  bool  // the status update that follows all reconnects has arrived
}

func (a *observer) take(f wire.Frame) error {
	switch f.Kind {
	case presence.KindChanged:
		in := pack.NewCursor(f.Body)
		e, err := presence.DecodeChangedEvent(&in)
		if err != nil {
			return err
		}
		a.add(&e)
	case wire.KindMissed:
		a.missed()
	}
	return nil
}

func (a *observer) add(e *presence.ChangedEvent) {
	a.mu.Lock()
	defer a.mu.Unlock()
	a.pushes++
	a.moves += int64(e.Joins + e.Leaves)
	a.updates += int64(e.Updates)
	if a.here != 0 && a.here+e.Joins-e.Leaves != e.Count {
		a.wrong++
	}
	a.here = e.Count
	a.marked = a.marked || slices.ContainsFunc(e.Updated, func(m presence.Member) bool {
		return m.Status == marker
	})
}

// missed records that the server dropped presence events, which must not happen to a member that
// keeps reading.
func (a *observer) missed() {
	a.mu.Lock()
	defer a.mu.Unlock()
	a.wrong++
}

func (a *observer) sum() totals {
	a.mu.Lock()
	defer a.mu.Unlock()
	return a.totals
}

// compare counts missing and unexpected sessions. Both lists must be sorted.
func compare(want, got []grid.SessionID) (missing, ghosts int) {
	for len(want) > 0 || len(got) > 0 {
		switch {
		case len(got) == 0 || len(want) > 0 && want[0] < got[0]:
			missing++
			want = want[1:]
		case len(want) == 0 || got[0] < want[0]:
			ghosts++
			got = got[1:]
		default:
			want, got = want[1:], got[1:]
		}
	}
	return missing, ghosts
}
