package hosted

import (
	"math"
	"slices"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/match"
)

// settings are what a match's creator chooses. Its host can change some of them; see update.go.
type settings struct {
	code     string
	label    string
	limit    int   `codec:"size"`
	wait     int64 // for an absent host, in µs
	public   bool
	handover bool
	isClosed bool `codec:"omitempty"` // to new players
	// isShadowed is set instead of public for a shadow-banned host, who must not learn of the ban.
	isShadowed bool `codec:"omitempty"`
	// awaitsGuest is cleared once the host has had a guest; see first_guest.go.
	awaitsGuest bool `codec:"omitempty"`
}

func (s *settings) setPublic(public, isShadowed bool) {
	s.public = public && !isShadowed
	s.isShadowed = public && isShadowed
}

// seemsPublic reports whether the match is public as far as its members know.
func (s *settings) seemsPublic() bool { return s.public || s.isShadowed }

// record is the state of one match.
//
//codec:generate append=.append decode=.decode
type record struct {
	id       grid.ID
	settings settings
	host     grid.SessionID `codec:"nil"` // 0 while no guest is present to take over
	term     uint64
	seats    []seat // oldest first
	snapshot []byte // never modified, so copies of the record share it
	// revision rises with each change of the settings. It starts at 1, or at 0 below updateLevel.
	revision uint64 `codec:"omitempty"`
	// keptSeats is how many seats are still taken from before the limit was lowered. It is 0 once
	// they fit the limit.
	keptSeats int `codec:"size,omitempty"`
}

// seat is a session's place in a match.
type seat struct {
	session grid.SessionID
	user    grid.ID
	origin  grid.Origin // the session's gateway
	state   seatState
	until   int64 // the logical time at which the reservation or the wait for this session ends
	// isApproved is set for the creator, and for players that a host has let into its game. Anybody
	// with the code can take a seat, but must not get the role and the snapshot in that way.
	isApproved bool
}

// seatState values are stored.
type seatState uint8

const (
	reserved seatState = iota // not on the stream yet
	present
	away
	removed // by the host, and about to leave the stream
	held    // for a host whose session has ended before the first guest came
)

func (m *record) key() []byte { return match.Key(m.id) }

func (m *record) clone() *record {
	c := *m
	c.seats = slices.Clone(m.seats)
	return &c
}

// seatOf returns a session's seat, or nil.
func (m *record) seatOf(session grid.SessionID) *seat {
	return m.firstSeat(func(s seat) bool { return s.session == session })
}

func (m *record) firstSeat(selected func(seat) bool) *seat {
	i := slices.IndexFunc(m.seats, selected)
	if i < 0 {
		return nil
	}
	return &m.seats[i]
}

func (m *record) countSeats(selected func(seat) bool) (n int) {
	for _, s := range m.seats {
		if selected(s) {
			n++
		}
	}
	return n
}

func (s seat) isPresent() bool  { return s.state == present }
func (s seat) isOnStream() bool { return s.state != reserved && s.state != held }
func (s seat) isAbsent() bool   { return s.state == away || s.state == held }

// expires reports whether the seat is dropped when its time is up.
func (s seat) expires() bool { return !s.isOnStream() }

func (m *record) isAnyonePresent() bool { return m.firstSeat(seat.isPresent) != nil }

// isHeir reports whether a seat may get the host's role, now or when its session is present.
func (m *record) isHeir(s seat) bool {
	return m.settings.handover && s.isApproved && s.state != removed && s.session != m.host
}

func (m *record) hasHeir() bool { return m.firstSeat(m.isHeir) != nil }

// presentHeir returns the present heir who has been seated longest, or nil.
func (m *record) presentHeir() *seat {
	return m.firstSeat(func(s seat) bool { return s.isPresent() && m.isHeir(s) })
}

// due returns the logical time at which the match changes by itself, or math.MaxInt64.
func (m *record) due() int64 {
	wouldEnd := m.isAnyonePresent() && !m.hasHeir()
	waitMatters := wouldEnd || m.presentHeir() != nil
	at := int64(math.MaxInt64)
	for _, s := range m.seats {
		isAwaitedHost := s.session == m.host && s.state == away && waitMatters
		if s.expires() || isAwaitedHost {
			at = min(at, s.until)
		}
	}
	return at
}

// capacity returns how many sessions may be on the stream. A lowered limit does not count against
// the players who had a seat, even if they return with a new session.
func (m *record) capacity() int { return max(m.settings.limit, m.keptSeats) }

// trimKeptSeats lowers the capacity towards the limit as players leave.
func (m *record) trimKeptSeats() {
	m.keptSeats = min(m.keptSeats, len(m.seats))
	if m.keptSeats <= m.settings.limit {
		m.keptSeats = 0
	}
}

// listing caps the players, because a seat that replaces an absent one can exceed the capacity.
func (m *record) listing() Listing {
	return Listing{ID: m.id, Code: m.settings.code, Label: m.settings.label,
		Players: min(len(m.seats), m.capacity()), Limit: m.settings.limit,
		Closed: m.settings.isClosed}
}

// isListed reports whether the match belongs in the directory. It must have a player to meet.
func (m *record) isListed() bool {
	return m.settings.public && m.isAnyonePresent() && m.awaitedHost() == nil
}

func (m *record) hostState() Host {
	h := Host{Key: string(m.key()), Session: m.host, Term: m.term}
	if m.revision > 0 { // or else the message must equal an older replica's
		h.Revision = m.revision
		h.Open = !m.settings.isClosed
		h.Public = m.settings.seemsPublic()
		h.Label = m.settings.label
		h.Limit = m.settings.limit
	}
	return h
}
