package authoritative

import (
	"slices"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/fault"
)

// reservations holds the replies to Play until a checkpoint has their seats. A match that resumes
// after a crash would otherwise refuse those players, or give their seats away. The match keeps
// running meanwhile, and its next update stores the seats of all waiting replies.
type reservations []answer

// holdReply reports whether it has taken over the reply to a request that has given out seats.
func (o *offer) holdReply(users []grid.ID, done answer) bool {
	l := o.l
	endsWithItsNode := l.keeper.interval == 0
	if endsWithItsNode || !slices.ContainsFunc(users, l.roster.IsAwaited) {
		return false
	}
	if len(o.unsaved) >= RequestsMax {
		done(nil, errBusy)
		return true
	}
	o.unsaved = append(o.unsaved, done)
	l.keeper.hurry()
	return true
}

// take removes and returns all replies.
func (r *reservations) take() reservations {
	all := *r
	*r = nil
	return all
}

// answer sends the replies, given the outcome of their update. Any goroutine may call it.
func (r reservations) answer(stored error) {
	var err error
	// A match whose checkpoints do not fit goes on without them, and so must admit players.
	if stored != nil && fault.CodeOf(stored) != fault.ResourceExhausted {
		err = errElsewhere // the gateway asks again
	}
	for _, done := range r {
		done(nil, err)
	}
}
