package slot

import (
	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/call"
	"github.com/thronggrid/throng/grid/pack"
	"github.com/thronggrid/throng/grid/presence"
	"github.com/thronggrid/throng/grid/session"
)

// stampedList answers presence.KindStampedList with the slot's logical time and a list of
// presences.
func (s *Slot) stampedList(body, out []byte) ([]byte, error) {
	reply, err := s.Query(presence.KindList, body,
		pack.AppendInt(pack.AppendArray(out, 2), s.stamp))
	if err != nil {
		return out, err
	}
	return reply, nil
}

// statusPending answers presence.KindStatusPending: whether a change to a user's status may still
// be on its way to the status stream.
func (s *Slot) statusPending(q call.UserQuery) (call.BoolReply, error) {
	var key [1 + len(q.User)]byte
	_, pending := s.outbox.queues.Get(uint16(grid.SlotOf(grid.StatusKey(key[:0], q.User))))
	pending = pending || s.at(sessionsAt).(*session.Sessions).IsOpening(q.User)
	return call.BoolReply{Yes: pending}, nil
}

// Stranded lists the sessions on dead gateways; see session.Sessions.Stranded.
func (s *Slot) Stranded(fences grid.Fences, f func(user grid.ID, at grid.Address) bool) {
	s.at(sessionsAt).(*session.Sessions).Stranded(fences, f)
}
