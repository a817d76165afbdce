package session

import (
	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/presence"
)

// rejoinsLevel is the feature level from which ResumeRequest.Rejoins applies.
const rejoinsLevel = 8

// isAwayFrom reports whether a stream's other members should see the session as away. A restarted
// game has a connection some time before it can play again.
func (e *entry) isAwayFrom(key []byte) bool {
	if e.ends != 0 {
		return hasSeats(key)
	}
	return e.rejoins && isAuthoritative(key)
}

func isAuthoritative(key []byte) bool {
	const sort = 1 // match.Authoritative, whose package imports this one
	return grid.MatchSort(key) == sort
}

// tellSeats sends a session's matches and parties its connection, or that it has none.
func (s *Sessions) tellSeats(t *grid.Turn, e entry) {
	for key := range e.streams.all {
		if hasSeats(key) && t.FeatureLevel >= grid.AwayLevel {
			s.enter(t, e, presence.EnterRequest{Key: key})
		}
	}
}

// wentAway tells those who could wait for a session that it has lost its connection.
func (s *Sessions) wentAway(t *grid.Turn, e entry) {
	if t.FeatureLevel < grid.AwayLevel || !e.resumable() {
		return
	}
	if s.tellSeats(t, e); t.Tickets != nil {
		e.conn = grid.NoConn
		t.Tickets.Resumed(t, e.user, e.address())
	}
}

// replaceAway removes a user's disconnected sessions from a match that another one joins.
func (s *Sessions) replaceAway(t *grid.Turn, by entry, key []byte) {
	if grid.StreamKind(key[0]) != grid.StreamMatch || t.FeatureLevel < grid.AwayLevel {
		return
	}
	for _, e := range s.ofUser(by.user) {
		if e.ends != 0 && by.ends == 0 && e.streams.find(key) >= 0 {
			s.takeOff(t, e, key, Ending{Cause: Superseded})
		}
	}
}
