package friend

import "github.com/thronggrid/throng/grid/event"

var friendChanged = event.NewType("friend.changed", "user other state previous_state",
	"a relationship changed (one event per player); states are `friend`, `sent`, "+
		"`received`, `blocked` or `none`")

// stateWords holds the relationship state names used in events. Being blocked is reported as
// "none", because the blocked user sees no relationship.
var stateWords = [...]string{Friend: "friend", Sent: "sent", Received: "received",
	Blocked: "blocked", blockedByOther: "none", unrelated: "none"}

// addEvent adds a friend.changed event if the state that the user sees has changed.
func (s *side) addEvent(to *event.Batch, was State) {
	if is, was := stateWords[min(s.state, unrelated)], stateWords[min(was, unrelated)]; is != was {
		to.Add(friendChanged, event.ID(s.user), event.ID(s.other), event.Text(is),
			event.Text(was))
	}
}
