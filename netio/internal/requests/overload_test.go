package requests

import (
	"slices"
	"testing"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/slot"
)

// A hook must not change a message's priority.
func TestPriorities(t *testing.T) {
	ops := slot.Ops(new(grid.Services))
	for _, c := range []struct {
		op, message string
		want        priority
	}{
		{"storage.write", "", ordinary},
		{"storage.delete", "", ordinary},
		{"chat.send", "channel_message_send", ordinary},
		{"function.call", "rpc", ordinary},
		{"presence.track", "match_join", ordinary},
		{"match.list", "", newMatch},
		{"matchmaker.add", "matchmaker_add", newMatch},
		{"matchmaker.add_party", "party_matchmaker_add", newMatch},
		{"match.send", "match_data_send", essential},
		{"turn.play", "", essential},
		{"presence.untrack", "match_leave", essential},
		{"party.leave", "party_leave", essential},
		{"matchmaker.remove", "matchmaker_remove", essential},
		{"presence.list", "", essential},
	} {
		i := slices.IndexFunc(ops, func(op grid.Op) bool { return op.Name == c.op })
		if i < 0 {
			t.Fatalf("unknown operation %s", c.op)
		}
		if got := priorityOf(&ops[i]); got != c.want {
			t.Errorf("%s has priority %d, want %d", c.op, got, c.want)
		}
		if got := priorityOfHooked(c.message); c.message != "" && got != c.want {
			t.Errorf("%s has priority %d, want %d", c.message, got, c.want)
		}
	}
}
