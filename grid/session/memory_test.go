package session

import (
	"runtime"
	"testing"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/gridtest"
)

// TestSessionsAreFewObjects checks that the garbage collector has little to mark and to free for each session.
func TestSessionsAreFewObjects(t *testing.T) {
	const slots, each = 40, 250 // a slot's share of a million players
	x, hall := newBench(), []byte(room("hall"))
	all := make([]*Sessions, slots)
	before := gridtest.Objects()
	for slot := range all {
		all[slot] = New()
		x.sessions = all[slot]
		for i := range each {
			x.open(i)
			x.track(i, grid.StatusKey(nil, person(i)))
			x.track(i, hall)
			if i%2 == 0 {
				x.do(KindResume, &ResumeRequest{User: person(i), Session: x.ids[i], Origin: gateway, Conn: uint64(i),
					Secret: secret(i), Next: secret(i + 1)})
			}
		}
	}
	objects := (gridtest.Objects() - before) / (slots * each)
	t.Logf("%.3f objects per session", objects)
	if objects > 0.1 || x.failed != nil || x.sessions.rows.Len() != each {
		t.Errorf("%.2f objects for each of %d sessions, %v", objects, x.sessions.rows.Len(), x.failed)
	}
	runtime.KeepAlive(all)

	user, side := person(7), []byte(room("side"))
	if n := testing.AllocsPerRun(1000, func() { // the result is rounded down
		e, _ := x.sessions.find(&user, x.ids[7])
		x.sessions.addStream(&x.turn, e, side, nil, false)
		e, _ = x.sessions.find(&user, x.ids[7])
		x.sessions.removeStream(&x.turn, e, side)
	}); n > 0 {
		t.Errorf("joining and leaving a stream allocate %v times", n)
	}
}
