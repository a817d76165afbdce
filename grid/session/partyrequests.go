package session

import (
	"slices"

	"github.com/thronggrid/throng/grid"
)

// A session that asks to join a closed party is not on the party's stream yet, so the party would
// not notice if the session ended. The party therefore registers the pending request with the
// user's slot (KindSeek). That slot then notifies the party if the session ends or the user is
// renamed.

// KindRequesterRenamed tells a party's slot the new username and display name of a user who is
// waiting to join. Its body is a RequesterRenamed.
const KindRequesterRenamed grid.Kind = 0x0D83

// RequesterRenamed is the body of KindRequesterRenamed. Decoded values alias the body.
//
//codec:generate command
type RequesterRenamed struct {
	Key     []byte `codec:"view"` // the party's stream key
	Session grid.SessionID
	Names   grid.Names `codec:"view"`
}

func (s *Sessions) seek(t *grid.Turn, r leaveBody) error {
	l := link{user: r.user, session: r.session, key: string(r.key)}
	if _, found := s.find(&r.user, r.session); !found {
		s.leave(t, entry{id: r.session}, r.key)
	} else if t.FeatureLevel >= 3 && !slices.Contains(s.requests, l) {
		s.requests = s.requests.with(l)
		sendRequesterNames(t, l) // the user may have been renamed since asking to join
	}
	return nil
}

func sendRequesterNames(t *grid.Turn, l link) {
	if t.Users == nil || t.Users.Names(l.user) == (grid.Names{}) {
		return
	}
	r := RequesterRenamed{[]byte(l.key), l.session, t.Users.Names(l.user)}
	t.Outbox.Send(grid.SlotOf(l.key), KindRequesterRenamed, appendRequesterRenamed(nil, r))
}

// withdrawRequests cancels a session's pending requests to join parties, and notifies those
// parties.
func (s *Sessions) withdrawRequests(t *grid.Turn, e entry) {
	for _, l := range s.requests {
		if l.session == e.id && e.streams.find([]byte(l.key)) < 0 {
			s.leave(t, e, []byte(l.key))
		}
	}
	s.requests = s.requests.without(func(l link) bool { return l.session == e.id })
}
