package roster

import (
	"cmp"
	"maps"
	"math"
	"slices"
	"time"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/session"
)

const (
	// ArrivalMax is how long a reserved seat or an accepted session waits for its player.
	ArrivalMax = 15 * time.Second
	// ReturnWait is how long a player whose session has ended may take to return with a new one. A
	// longer wait would help slow logins, but keep the seat from other players.
	ReturnWait = 10 * time.Second
	// rememberedMax limits each list of those who are no longer in the match.
	rememberedMax = 1000
)

// Role is what a session does in a match.
type Role uint8

// The roles.
const (
	Player Role = iota
	Spectator
)

// State is how far a session has come.
type State uint8

// The states.
const (
	Outside  State = iota // it is on the stream, but not in the match
	Expected              // it has asked to join, and the handler decides when it arrives
	Accepted              // it joins when it arrives
	Present
)

// Attempt is what a session has sent with its latest request to join.
type Attempt struct {
	Peer     grid.Peer
	Metadata map[string]string
	Party    grid.ID // zero without one
	Paced    bool    // it reads shared state in the binary format
	Movable  bool    // it may be moved to another match while it waits alone
}

// Member is a session that the match knows. It is immutable.
type Member struct {
	Session grid.SessionID
	User    grid.ID
	Name    string
	Role    Role
	Attempt

	State State
	// Early means that it was accepted before its own request to join.
	Early bool
	// Away means that the handler knows it to be disconnected, from AwaySince on.
	Away      bool
	AwaySince int64
	// Kicked means that it must leave the stream. A zero Reason stands for "match.kicked".
	Kicked bool
	Reason session.Ending
	// Replaced means that its user is joining with a newer session.
	Replaced bool

	until    int64 // when its request to join lapses, or 0
	isListed bool  // it was on the stream when that was last read
}

// IsArriving reports whether the session has asked to join, and has not done so yet.
func (m *Member) IsArriving() bool { return m.State == Expected || m.State == Accepted }

// IsSeated reports whether the session is a player that the handler has seen join and not leave.
func (m *Member) IsSeated() bool { return m.State == Present && m.Role == Player }

// Roster has the sessions and seats of one match. Create it with New.
type Roster struct {
	members map[grid.SessionID]*Member
	seats   map[grid.ID]seat
	counts  counts

	locked   bool
	unwanted map[grid.ID]bool
	visitors []grid.ID // the first two users who have joined
	expired  []Member  // players whose sessions have ended while they were away

	due     int64 // no deadline is earlier
	version uint64
}

// counts is derived from the members, because each tick asks.
type counts struct {
	players    int // present sessions
	away       int // of those
	playing    int // of those, without the kicked ones
	arriving   int // players
	kicked     int
	spectators int // present or arriving
}

func (c *counts) add(m *Member, n int) {
	addIf := func(count *int, is bool) {
		if is {
			*count += n
		}
	}
	addIf(&c.players, m.IsSeated())
	addIf(&c.away, m.IsSeated() && m.Away)
	addIf(&c.playing, m.IsSeated() && !m.Kicked)
	addIf(&c.arriving, m.Role == Player && m.IsArriving())
	addIf(&c.kicked, m.Kicked)
	addIf(&c.spectators, m.Role == Spectator && m.State != Outside)
}

// New returns an empty roster.
func New() *Roster {
	return &Roster{members: map[grid.SessionID]*Member{}, seats: map[grid.ID]seat{},
		due: math.MaxInt64}
}

// Clone returns an independent copy. The members and all slices are never changed in place.
func (r *Roster) Clone() *Roster {
	c := *r
	c.members = maps.Clone(r.members)
	c.seats = maps.Clone(r.seats)
	c.unwanted = maps.Clone(r.unwanted)
	return &c
}

// GoBackTo undoes all changes since a Clone. The version still grows, so that it never repeats.
func (r *Roster) GoBackTo(clone *Roster) {
	version := r.version
	*r = *clone.Clone()
	if version != clone.version {
		r.version = version + 1
	}
}

// Version changes whenever the players, the seats or the lock do.
func (r *Roster) Version() uint64 { return r.version }

// Member returns a session's member, or nil.
func (r *Roster) Member(s grid.SessionID) *Member { return r.members[s] }

// Members returns the members that a function selects, ordered by session.
func (r *Roster) Members(selected func(*Member) bool) (all []*Member) {
	for _, m := range r.members {
		if selected(m) {
			all = append(all, m)
		}
	}
	slices.SortFunc(all, func(a, b *Member) int { return cmp.Compare(a.Session, b.Session) })
	return all
}

// Players returns the number of present players' sessions, including away and kicked ones.
func (r *Roster) Players() int { return r.counts.players }

// Away returns how many of the Players are away.
func (r *Roster) Away() int { return r.counts.away }

// Playing returns how many of the Players have not been kicked.
func (r *Roster) Playing() int { return r.counts.playing }

// Arriving returns how many sessions are about to join as players.
func (r *Roster) Arriving() int { return r.counts.arriving }

// Kicked returns how many kicked sessions are still on the stream.
func (r *Roster) Kicked() int { return r.counts.kicked }

// Spectators returns how many sessions watch, or are about to.
func (r *Roster) Spectators() int { return r.counts.spectators }

// IsPlaying reports whether a session is a present player that has not been kicked.
func (r *Roster) IsPlaying(s grid.SessionID) bool {
	m := r.members[s]
	return m != nil && m.IsSeated() && !m.Kicked
}

// put replaces a member. One that is Outside and off the stream is forgotten.
func (r *Roster) put(m Member) {
	old := r.members[m.Session]
	if old != nil {
		r.counts.add(old, -1)
	}
	wasSeated := old != nil && old.IsSeated()
	if m.IsSeated() || wasSeated {
		r.version++
	}
	if m.State == Outside && !m.isListed {
		delete(r.members, m.Session)
		return
	}
	r.members[m.Session] = &m
	r.counts.add(&m, 1)
	r.noteDeadline(m.until)
}

// change replaces a session's member with a changed copy, if it has one.
func (r *Roster) change(s grid.SessionID, change func(*Member)) {
	if old := r.members[s]; old != nil {
		m := *old
		change(&m)
		r.put(m)
	}
}

func (r *Roster) noteDeadline(at int64) {
	if at != 0 {
		r.due = min(r.due, at)
	}
}

// Due returns a time before which Expire does nothing.
func (r *Roster) Due() int64 { return r.due }

// Expire gives up on the sessions and users who have not come in time. It reports whether a player
// has lost a held seat.
func (r *Roster) Expire(now int64) (hasLostSeat bool) {
	if now < r.due {
		return false
	}
	r.due = math.MaxInt64
	for _, m := range r.members {
		if m.until != 0 && m.until <= now {
			r.Withdraw(m.Session)
		} else {
			r.noteDeadline(m.until)
		}
	}
	for user, s := range r.seats {
		if s.until != 0 && s.until <= now {
			hasLostSeat = hasLostSeat || s.isHeld
			r.release(user)
		} else {
			r.noteDeadline(s.until)
		}
	}
	return hasLostSeat
}
