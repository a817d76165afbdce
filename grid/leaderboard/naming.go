package leaderboard

import "github.com/thronggrid/throng/grid"

// A record says what its owner is called. Edges say that of players who submit, if they know it;
// the studio's server need not. A write that would leave a record without a name goes to the
// owner's slot first, and comes back with the names, so that no read has to ask for them.
//
// The edge says which writes may take that way: those that are in logs from before it was there
// must do again what they did.

// lacksName says whether a write leaves a record without a name, though its owner may have one.
func (s *spot) lacksName(t *grid.Turn, by *sender) bool {
	switch {
	case !by.nameless || by.asked || t.FeatureLevel < 2:
		return false
	case !s.found:
		// A server may know the name, but not whether others are to notice the record.
		return by.Username == "" || by.server
	case by.Username != "":
		return false
	}
	on := s.board
	if s.aside != nil {
		on = s.aside
	}
	d := on.now.set.Detail(s.place)
	return d == nil || d.Username == ""
}

// forNames says whether a write is at a slot only for the names of the owner.
func (s *sender) forNames(t *grid.Turn, board string) bool {
	return s.asked && grid.SlotOf(board) != t.Slot
}

// learn notes what a user of this slot is called, and whether others are to notice the user.
func (s *sender) learn(t *grid.Turn, owner grid.ID) {
	if s.asked = true; t.Users != nil {
		s.Names, s.shadowed = t.Users.Names(owner), t.Users.Shadowed(owner)
	}
}
