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

func TestPriorities(t *testing.T) {
	ops := slot.Ops(new(grid.Services))
	for want, names := range map[grid.Priority][]string{
		grid.Essential: {"match.send", "turn.play", "session.end", "presence.untrack", "party.leave", "party.close",
			"matchmaker.remove", "presence.list"},
		grid.Ordinary: {"storage.write", "storage.delete", "chat.send", "function.call", "presence.track"},
		grid.NewMatch: {"match.list", "matchmaker.add", "matchmaker.add_party"},
	} {
		for _, name := range names {
			i := slices.IndexFunc(ops, func(op grid.Op) bool { return op.Name == name })
			if i < 0 {
				t.Fatalf("unknown operation %s", name)
			}
			if got := ops[i].EffectivePriority(); got != want {
				t.Errorf("%s has priority %d, want %d", name, got, want)
			}
		}
	}
}

// A loop that running matches have filled refuses a ticket before its hook runs, and still lets the player chat.
func TestFullLoopRefusesHookedTickets(t *testing.T) {
	for priority, refusals := range map[grid.Priority]uint64{grid.NewMatch: 1, grid.Ordinary: 0} {
		l, k, _ := connect(t)
		for range 8 {
			l.NoteMatchData(1e9, time.Second)
			l.TickDue(time.Now())
			l.Run(t.Context())
		}
		body := pack.AppendString(pack.AppendArray(nil, 4), "message")
		body = pack.AppendNil(pack.AppendBytes(body, []byte("{}")))
		body = pack.AppendUint(body, uint64(priority))
		f := wire.Frame{Kind: conns.KindHook, ID: 1, Body: body}
		l.callNamed(k, l.NewRequest(&k.Client, &f), f)
		if n := l.Counts.Overloaded.Load(); n != refusals || (k.Jobs == 0) != (refusals == 1) {
			t.Errorf("priority %d: %d refusals and %d running hooks", priority, n, k.Jobs)
		}
	}
}
