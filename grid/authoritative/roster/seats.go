package roster

import (
	"bytes"
	"maps"
	"slices"

	"github.com/thronggrid/throng/grid"
)

// seat is a user's place in the match.
type seat struct {
	present []grid.SessionID // in the order in which they have joined
	last    grid.SessionID   // the latest of those, or the one that has left last
	until   int64            // when the seat is no longer reserved or held, or 0
	isHeld  bool             // its player has been in the match, and may return
	// isStranger means that Play has chosen this match for the user, and could choose another.
	isStranger bool
}

func (r *Roster) putSeat(user grid.ID, s seat) {
	r.version++
	if len(s.present) == 0 && s.until == 0 {
		delete(r.seats, user)
		return
	}
	r.seats[user] = s
	r.noteDeadline(s.until)
}

func (r *Roster) sit(user grid.ID, s grid.SessionID) {
	present := append(slices.Clip(r.seats[user].present), s)
	r.putSeat(user, seat{present: present, last: s})
	r.noteVisitor(user)
	delete(r.unwanted, user)
	isOwn := func(m Member) bool { return m.User == user }
	if slices.ContainsFunc(r.expired, isOwn) {
		r.expired = slices.DeleteFunc(slices.Clone(r.expired), isOwn)
	}
}

func (r *Roster) stand(user grid.ID, left grid.SessionID) {
	s := r.seats[user]
	s.present = slices.DeleteFunc(slices.Clone(s.present),
		func(other grid.SessionID) bool { return other == left })
	if n := len(s.present); n > 0 {
		s.last = s.present[n-1]
	}
	r.putSeat(user, s)
}

func (r *Roster) noteVisitor(user grid.ID) {
	if len(r.visitors) < 2 && !slices.Contains(r.visitors, user) {
		r.visitors = append(slices.Clip(r.visitors), user)
	}
}

// ForgetSecondVisitor removes a user whose join has failed, if Visitors has the user second.
func (r *Roster) ForgetSecondVisitor(user grid.ID) {
	if len(r.visitors) == 2 && r.visitors[1] == user {
		r.visitors = r.visitors[:1]
	}
}

// Visitors returns the first two users who have joined, even if they have left since.
func (r *Roster) Visitors() []grid.ID { return r.visitors }

// Reserve keeps a seat for a user who is about to join. It never shortens the wait for a held one.
func (r *Roster) Reserve(user grid.ID, now int64) {
	s := r.seats[user]
	s.until = max(s.until, now+ArrivalMax.Microseconds())
	r.putSeat(user, s)
}

// MarkStranger records that Play could send a user with a reserved seat to another match.
func (r *Roster) MarkStranger(user grid.ID) {
	if s := r.seats[user]; s.until != 0 {
		s.isStranger = true
		r.putSeat(user, s)
	}
}

// IsStranger reports whether MarkStranger was called for the user's reservation.
func (r *Roster) IsStranger(user grid.ID) bool { return r.seats[user].isStranger }

// Hold keeps the seat of a player who has lost a session, until the given time.
func (r *Roster) Hold(user grid.ID, lost grid.SessionID, until int64) {
	s := r.seats[user]
	if len(s.present) == 0 {
		s.last = lost
	}
	s.until = max(s.until, until)
	s.isHeld = true
	s.isStranger = false
	r.putSeat(user, s)
	r.noteVisitor(user)
}

// ShortenHolds lets no seat be held beyond the given time.
func (r *Roster) ShortenHolds(until int64) {
	for user, s := range r.seats {
		if s.isHeld && s.until > until {
			s.until = until
			r.putSeat(user, s)
		}
	}
}

// release ends the reservation or hold of a user's seat.
func (r *Roster) release(user grid.ID) {
	s := r.seats[user]
	r.putSeat(user, seat{present: s.present, last: s.last})
}

// TurnAway frees the reserved or held seat of a rejected or kicked user, and remembers the user.
func (r *Roster) TurnAway(user grid.ID) {
	r.release(user)
	if r.unwanted == nil || len(r.unwanted) >= rememberedMax {
		r.unwanted = map[grid.ID]bool{}
	}
	r.unwanted[user] = true
}

// IsUnwanted reports whether a user was turned away, and has not joined since.
func (r *Roster) IsUnwanted(user grid.ID) bool { return r.unwanted[user] }

// Unwanted returns all users for whom IsUnwanted is true, in order.
func (r *Roster) Unwanted() []grid.ID { return slices.SortedFunc(maps.Keys(r.unwanted), compare) }

// SetLocked sets whether the match admits only the users who have a seat already.
func (r *Roster) SetLocked(locked bool) {
	if locked != r.locked {
		r.locked = locked
		r.version++
	}
}

// IsLocked returns the value that SetLocked has set.
func (r *Roster) IsLocked() bool { return r.locked }

// HasSeat reports whether a user's seat is taken, held or reserved.
func (r *Roster) HasSeat(user grid.ID) bool {
	_, found := r.seats[user]
	return found
}

// Seats returns the number of users who have a seat.
func (r *Roster) Seats() int { return len(r.seats) }

// Seated returns the users who have a seat, in order.
func (r *Roster) Seated() []grid.ID { return slices.SortedFunc(maps.Keys(r.seats), compare) }

// IsAwaited reports whether a user's seat is reserved or held.
func (r *Roster) IsAwaited(user grid.ID) bool { return r.seats[user].until != 0 }

// IsHeld reports whether a user's seat waits for the player's return.
func (r *Roster) IsHeld(user grid.ID) bool { return r.seats[user].isHeld }

// HoldsSeats reports whether IsHeld is true for any user.
func (r *Roster) HoldsSeats() bool {
	for _, s := range r.seats {
		if s.isHeld {
			return true
		}
	}
	return false
}

// Plays reports whether IsPlaying is true for any session of a user.
func (r *Roster) Plays(user grid.ID) bool {
	return slices.ContainsFunc(r.seats[user].present, r.IsPlaying)
}

// KeepsSeat reports whether a user plays, or may return.
func (r *Roster) KeepsSeat(user grid.ID) bool { return r.IsHeld(user) || r.Plays(user) }

// Sessions returns a user's present sessions, in the order in which they have joined.
func (r *Roster) Sessions(user grid.ID) []grid.SessionID { return r.seats[user].present }

// SessionOf returns the latest session that has had a user's seat, or 0.
func (r *Roster) SessionOf(user grid.ID) grid.SessionID { return r.seats[user].last }

// HolderOf returns the user whose seat is held since a session has left.
func (r *Roster) HolderOf(lost grid.SessionID) (_ grid.ID, found bool) {
	for user, s := range r.seats {
		if s.isHeld && s.last == lost {
			return user, true
		}
	}
	return grid.ID{}, false
}

func compare(a, b grid.ID) int { return bytes.Compare(a[:], b[:]) }
