package slot

import "github.com/thronggrid/throng/grid"

// Indexes in features.All of the features that implement the interfaces in grid.Turn.
var (
	membersAt, channelsAt = find[members](), find[grid.Channels]()
	usersAt, sessionsAt   = find[grid.Users](), find[grid.Sessions]()
	partiesAt             = find[grid.Parties]()
	hostedAt              = find[grid.HostedMatches]()
)

// members is implemented by the presence feature's state.
type members interface {
	grid.Members
	// Scan visits a page of streams in key order, starting after the given key ("" for the first
	// page). The callback receives each stream's key and the nodes that have members on it, and
	// must not retain them. Scan returns the last key and whether more streams may follow.
	Scan(after string, most int, each func(key string, nodes []uint32)) (last string, more bool)
}

// find returns the index in features.All of the feature whose state implements T. It panics if
// there is none.
func find[T any]() int { return placesOf[T]()[0] }

func (s states) members() members { return s.at(membersAt).(members) }

// Present implements grid.Members.
func (s states) Present(key []byte, session grid.SessionID) bool {
	return s.members().Present(key, session)
}

// Nodes implements grid.Members.
func (s states) Nodes(key []byte, out []uint32) []uint32 { return s.members().Nodes(key, out) }

// Last implements grid.Channels.
func (s states) Last(key []byte) (message, change uint64) {
	return s.at(channelsAt).(grid.Channels).Last(key)
}

// Came implements grid.Parties. If this slot has no party state, the call goes to the empty state
// that all slots share. That state contains no parties, so the call cannot modify it.
func (s states) Came(
	t *grid.Turn, key []byte, user grid.ID, at grid.Address, called grid.Names,
) error {
	return s.at(partiesAt).(grid.Parties).Came(t, key, user, at, called)
}

// Gone records that a session has left a party's stream or failed to join it, and reports whether
// this affects a party that still exists. It implements grid.Parties.
func (s states) Gone(t *grid.Turn, key []byte, session grid.SessionID) bool {
	return s.at(partiesAt).(grid.Parties).Gone(t, key, session)
}

// Seat implements grid.HostedMatches. Like Came, it cannot modify the shared empty state.
func (s states) Seat(t *grid.Turn, key []byte, user grid.ID, at grid.Address, isAway bool) bool {
	return s.at(hostedAt).(grid.HostedMatches).Seat(t, key, user, at, isAway)
}

// Unseat implements grid.HostedMatches.
func (s states) Unseat(t *grid.Turn, key []byte, session grid.SessionID) {
	s.at(hostedAt).(grid.HostedMatches).Unseat(t, key, session)
}

// Attached implements grid.Sessions.
func (s states) Attached(user grid.ID) bool {
	return s.at(sessionsAt).(grid.Sessions).Attached(user)
}

// EndAll implements grid.Sessions.
func (s states) EndAll(t *grid.Turn, user grid.ID, why grid.Ending) {
	s.at(sessionsAt).(grid.Sessions).EndAll(t, user, why)
}

// Renamed implements grid.Sessions.
func (s states) Renamed(t *grid.Turn, user grid.ID) {
	s.at(sessionsAt).(grid.Sessions).Renamed(t, user)
}

// Announce resends stream information that gateways may have missed. It handles one page of
// streams, starting after the given key ("" for the first page). The callback chooses which of a
// stream's nodes to notify, and must not retain its argument. Announce returns the last key and
// whether more streams may follow. Like Query, it is read-only.
func (s states) Announce(
	t *grid.Turn, after string, most int, recipients func(nodes []uint32) []uint32,
) (next string, more bool) {
	return s.members().Scan(after, most, func(key string, nodes []uint32) {
		to := recipients(nodes)
		if len(to) == 0 {
			return
		}
		for _, f := range s {
			if f, ok := f.(grid.AnnouncedState); ok {
				f.Announce(t, []byte(key), to)
			}
		}
	})
}
