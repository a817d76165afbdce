package authoritative

import (
	"slices"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/match"
	"github.com/thronggrid/throng/grid/share"
)

// Broadcast implements Dispatcher.
func (l *loop) Broadcast(e match.DataEvent, to []grid.SessionID) {
	if l.hub != nil && share.Reserved(e.OpCode) {
		l.misused = true
	} else {
		l.send(e, to)
	}
}

func (l *loop) push(e match.DataEvent, to []grid.SessionID) {
	var room [8]uint32 // for the usual few nodes; the slice grows if there are more
	nodes := l.host.Cluster.Gateways(l.slot, l.key, room[:0])
	if len(nodes) == 0 {
		return
	}
	e.Kind = grid.StreamMatch
	e.ID = l.ID
	if e.Sender == (grid.ID{}) { // the protocol has no session without a user
		e.Session = 0
		e.Username = ""
	}
	push := func() {
		l.effects.PushNodes(&grid.Turn{Slot: l.slot}, nodes, l.key, match.KindData,
			e.Append(l.effects.Begin()))
	}
	if to == nil {
		push()
	}
	for few := range slices.Chunk(to, grid.AudienceMax) {
		push()
		l.effects.Select(grid.Only(nil, few...))
	}
	l.host.Gateways.Forward(&l.effects)
	l.effects.Reset()
}

// SetLabel implements Dispatcher.
func (l *loop) SetLabel(label string) { l.Label = label }

// SetResult implements Dispatcher.
func (l *loop) SetResult(result string) { l.result = result }
