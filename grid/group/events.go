package group

import "github.com/thronggrid/throng/grid/event"

// The event types that this package adds to the event stream.
var (
	groupCreated = event.NewType("group.created", "group name creator open", "a group was created")
	groupUpdated = event.NewType("group.updated", "group name open", "a group was edited")
	groupDeleted = event.NewType("group.deleted", "group name",
		"a group was deleted, or its last member left")
	groupMember = event.NewType("group.member_changed", "group user state previous_state",
		"a user's state in a group changed: `superadmin`, `admin`, `member`, `request`, "+
			"`banned` or `none`")

	events = []*event.Type{groupCreated, groupUpdated, groupDeleted, groupMember}
)

// stateWords holds the membership state names used in events, indexed by State.
var stateWords = None.Words()

// addEvent adds a group.member_changed event if the user's state has changed.
func (s *membership) addEvent(to *event.Batch, was State) {
	if s.State != was {
		previous := event.Text(stateWords[min(was, Banned)])
		to.Add(groupMember, event.ID(s.group), event.ID(s.User),
			event.Text(stateWords[min(s.State, Banned)]), previous)
	}
}
