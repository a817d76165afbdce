package session

import (
	"testing"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/fault"
)

// A client gives up a move and reconnects. Its abandoned hello reaches the slot after that.
func TestALateMoveDoesNotTakeAResumedSession(t *testing.T) {
	w := newWorld()
	w.level = moveLevel
	id := w.open(t, OpenRequest{User: alice, Origin: gateway, Conn: 1, Secret: secret(0)})
	late := ResumeRequest{User: alice, Session: id, Origin: gateway2, Conn: 1, Secret: secret(0), Next: secret(0),
		Move: Fingerprint(grid.Address{Origin: gateway, Conn: 1}, nil)}
	want(t, "reconnect", w.resume(id, gateway, 2, 0, 1), fault.OK)

	_, err := w.do(KindResume, bodyOf(&late))
	want(t, "late move", err, fault.Aborted)
	want(t, "confirm", w.confirm(id, gateway, 2), fault.OK)
	want(t, "resume with the new token", w.resume(id, gateway, 3, 1, 2), fault.OK)
}
