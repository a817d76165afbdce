package leaderboard

import "github.com/thronggrid/throng/grid"

// Records store their owner's username and display name, so that reads need no account lookup. A
// player's write normally includes these names, but a backend may omit them. A write that would
// leave a record without names is redirected to the owner's slot. That slot adds the names and
// redirects the write back to the board.
//
// Only writes that the gateway has flagged (sender.nameless) are redirected. Older log entries do
// not have the flag, so they replay with their original result.

// mayBeAccount reports whether an owner id can belong to an account: either Throng derived it, or
// it is a random (version 4) UUID, as the ids of imported accounts are.
func mayBeAccount(id *grid.ID) bool { return id.IsDerived() || id[6]>>4 == 4 && id[8]>>6 == 2 }

// needsNames reports whether a write must first get the owner's username, display name and
// shadow-ban flag from the owner's slot.
func (s *location) needsNames(t *grid.Turn, owner *grid.ID, by *sender) bool {
	switch {
	case !by.nameless || by.asked || t.FeatureLevel < 2:
		return false
	case !s.found:
		// A backend does not know whether the owner is shadow-banned. When it creates a record, the
		// account must therefore be looked up even if the write includes a username.
		return by.Username == "" || by.server
	case by.Username != "":
		return false
	case t.FeatureLevel >= 3 && !owner.IsDerived():
		return false // the owner is probably a group, so do not repeat the lookup for every write
	}
	return s.detail().Username == ""
}

// forNames reports whether the write was redirected to this slot only to look up the owner's
// username and display name.
func (s *sender) forNames(t *grid.Turn, board string) bool {
	return s.asked && grid.SlotOf(board) != t.Slot
}

// learn copies the username, display name and shadow-ban flag from the owner's account, which must
// be in this slot.
func (s *sender) learn(t *grid.Turn, owner grid.ID) {
	if s.asked = true; t.Users != nil {
		s.Names, s.shadowed = t.Users.Names(owner), t.Users.Shadowed(owner)
	}
}
