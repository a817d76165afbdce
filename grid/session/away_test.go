package session

import (
	"testing"

	"github.com/thronggrid/throng/grid/pack"
)

// The flag must outlast a snapshot, and level 7 must ignore it as its release does.
func TestRejoinsNeedsItsLevel(t *testing.T) {
	for _, level := range []uint64{rejoinsLevel - 1, rejoinsLevel} {
		w := newWorld()
		w.level = level
		id := w.open(t, OpenRequest{User: alice, Origin: gateway, Conn: 1, Secret: secret(0), Only: OnlyParty})
		r := ResumeRequest{User: alice, Session: id, Origin: gateway, Conn: 2, Secret: secret(0), Next: secret(1),
			Rejoins: true}
		if _, err := w.do(KindResume, bodyOf(&r)); err != nil {
			t.Fatal(err)
		}
		e, _ := w.find(&alice, id)
		e, _, err := decodeEntry(new(pack.NewCursor(e.append(nil, false))))
		if err != nil || e.only != OnlyParty || e.rejoins != (level == rejoinsLevel) {
			t.Errorf("level %d: %+v, %v", level, e, err)
		}
	}
}
