package slot

import (
	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/pack"
	"github.com/thronggrid/throng/grid/presence"
	"github.com/thronggrid/throng/grid/session"
)

// errStatusMoving makes the router retry a read.
var errStatusMoving = &fault.Error{Code: fault.Unavailable, Retry: retryFull,
	Message: "the player's status is being moved after an upgrade; retry"}

// NeedsUpgrade reports whether the slot needs a KindDue command at grid.StatusLevel.
func (s *Slot) NeedsUpgrade() bool {
	return s.at(sessionsAt).(*session.Sessions).MustMoveStatuses()
}

// awaitsStatus reports whether a query would miss a status that is on its way to this slot.
func (s *Slot) awaitsStatus(kind grid.Kind, body []byte) bool {
	var user grid.ID
	switch kind {
	case presence.KindStatuses:
	case presence.KindList, presence.KindCount, presence.KindStampedList:
		in := pack.NewCursor(body)
		in.Array()
		key := in.Bytes()
		if len(key) != 1+len(user) || grid.StreamKind(key[0]) != grid.StreamStatus {
			return false
		}
		if user = grid.ID(key[1:]); user == (grid.ID{}) {
			return false
		}
	default:
		return false
	}
	return s.at(sessionsAt).(*session.Sessions).AwaitsStatus(s, user)
}

// stamped answers a query with the slot's logical time and the query's own reply.
func (s *Slot) stamped(kind grid.Kind, body, out []byte) ([]byte, error) {
	reply, err := s.feature(kind).Query(kind, body,
		pack.AppendInt(pack.AppendArray(out, 2), s.stamp))
	if err != nil {
		return out, err
	}
	return reply, nil
}

// Stranded lists the sessions on dead gateways; see session.Sessions.Stranded.
func (s *Slot) Stranded(fences grid.Fences, f func(user grid.ID, at grid.Address) bool) {
	s.at(sessionsAt).(*session.Sessions).Stranded(fences, f)
}
