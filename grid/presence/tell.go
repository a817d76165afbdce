package presence

import (
	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/event"
)

// The types of events. A match is its stream, and has no state but the presences.
var (
	matchJoined = event.NewType("match.joined", "match user session",
		"a session has joined a match")
	matchLeft = event.NewType("match.left", "match user session", "it has left the match, or ended")

	eventTypes = []*event.Type{matchJoined, matchLeft}
)

// tell adds an event about a member, if the stream is that of a match.
func (m *member) tell(t *grid.Turn, key []byte, what *event.Type) {
	if to := t.Events(); to != nil && grid.StreamKind(key[0]) == grid.StreamMatch {
		var match grid.ID
		copy(match[:], key[1:])
		to.Add(what, event.ID(match), event.ID(m.user), m.session.InEvent())
	}
}
