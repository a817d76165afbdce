package requests

import (
	"testing"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/slot"
)

func TestRefusableOperations(t *testing.T) {
	want := map[string]bool{
		"storage.write": true, "chat.send": true, "function.call": true, "match.list": true, "matchmaker.add": true,
		"match.send": false, "turn.play": false, "presence.untrack": false, "party.leave": false,
		"matchmaker.remove": false, "presence.list": false, "storage.delete": true,
	}
	for _, op := range slot.Ops(new(grid.Services)) {
		if refused, listed := want[op.Name]; listed && refusable(&op) != refused {
			t.Errorf("%s: refusable is %v", op.Name, !refused)
		}
		delete(want, op.Name)
	}
	if len(want) > 0 {
		t.Errorf("unknown operations: %v", want)
	}
}
