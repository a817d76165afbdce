package requests

import (
	"slices"
	"testing"
	"time"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/slot"
	"github.com/thronggrid/throng/grid/pack"
	"github.com/thronggrid/throng/netio/internal/conns"
	"github.com/thronggrid/throng/netio/wire"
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

// A loop that running matches have filled refuses a ticket before its hook runs, and still lets the player chat.
func TestFullLoopRefusesHookedTickets(t *testing.T) {
	for message, refusals := range map[string]uint64{"matchmaker_add": 1, "channel_message_send": 0} {
		l, k, _ := connect(t)
		for range 8 {
			l.NoteMatchData(1e9, time.Second)
			l.TickDue(time.Now())
			l.Run(t.Context())
		}
		body := pack.AppendString(pack.AppendArray(nil, 3), message)
		body = pack.AppendNil(pack.AppendBytes(body, []byte("{}")))
		f := wire.Frame{Kind: conns.KindHook, ID: 1, Body: body}
		l.callNamed(k, l.NewRequest(&k.Client, &f), f)
		if n := l.Counts.Overloaded.Load(); n != refusals || (k.Jobs == 0) != (refusals == 1) {
			t.Errorf("%s: %d refusals and %d running hooks", message, n, k.Jobs)
		}
	}
}
