package session

import (
	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/pack"
	"github.com/thronggrid/throng/grid/presence"
)

// At grid.StatusLevel, status streams move to their users' slots. Each slot moves the presences of
// its own sessions, since only its outbox orders the move after their earlier changes:
//
//	session's slot    MoveStatuses   sends all further changes to the new slot
//	  → former slot   KindCopy
//	  → session's     KindCopied     ignored if the session has left the stream
//	  → new slot      KindEnter      ignored if the session has set a status since
//
// The former slot keeps its presence until the session leaves. The user's slot refuses to list a
// status that is on its way (AwaitsStatus).

// MustMoveStatuses reports whether the slot has sessions and has not called MoveStatuses.
func (s *Sessions) MustMoveStatuses() bool { return s.movedAt == 0 && s.rows.Len() > 0 }

// MoveStatuses starts to use the new slots of status streams. Only the first call has an effect.
func (s *Sessions) MoveStatuses(t *grid.Turn) {
	if s.movedAt != 0 {
		return
	}
	s.movedAt = t.Stamp
	s.ascend(new(grid.ID), 0, func(e entry) bool {
		for key := range e.streams.all {
			if moves(key) {
				r := presence.EnterRequest{Key: key, Session: e.id, User: e.user}
				t.Scratch = r.Append(pack.AppendArray(t.Scratch[:0], r.Fields()))
				t.Outbox.Send(grid.SlotOf(key), presence.KindCopy, t.Scratch)
			}
		}
		return true
	})
}

// moves reports whether grid.StatusLevel changes a stream's slot.
func moves(key []byte) bool { return grid.SlotOfStream(key, true) != grid.SlotOf(key) }

// isOlder reports whether a session was opened before MoveStatuses.
func (s *Sessions) isOlder(e entry) bool { return s.movedAt == 0 || e.id.Opened() < s.movedAt }

func (s *Sessions) copied(t *grid.Turn, r presence.EnterRequest) error {
	if e, ok := s.find(&r.User, r.Session); ok && e.streams.find(r.Key) >= 0 {
		s.enter(t, e, r)
	}
	return nil
}

// AwaitsStatus reports whether a status of the user has yet to be copied to this slot. The zero id
// stands for all of the slot's users.
func (s *Sessions) AwaitsStatus(here grid.Members, user grid.ID) (awaits bool) {
	s.ascend(&user, 0, func(e entry) bool {
		if e.user != user && user != (grid.ID{}) {
			return false
		}
		if s.isOlder(e) {
			key := grid.StatusKey(nil, e.user)
			awaits = moves(key) && e.streams.find(key) >= 0 && !here.Present(key, e.id)
		}
		return !awaits
	})
	return awaits
}

// send sends t.Scratch to a stream's slot. A status in this slot changes within the command, unless
// the session's earlier changes to it may still be in the outbox.
func (s *Sessions) send(t *grid.Turn, e entry, key []byte, kind grid.Kind) {
	to := grid.SlotOfStream(key, s.movedAt != 0)
	if to == t.Slot && grid.StreamKind(key[0]) == grid.StreamStatus &&
		(!s.isOlder(e) || s.movedAt != 0 && moves(key)) {
		t.Local.Execute(t, kind, t.Scratch)
	} else {
		t.Outbox.Send(to, kind, t.Scratch)
	}
}

// leaveFormer deletes the presence that a status stream's former slot may have kept. That slot
// announces the leave only of a player whose own status has not reached the new one.
func (s *Sessions) leaveFormer(t *grid.Turn, e entry, key []byte) {
	if s.movedAt != 0 && s.isOlder(e) && moves(key) {
		r := presence.LeaveRequest{Key: key, Session: e.id,
			Silent: isFollowed(key, e.user) || t.Members.Present(key, e.id)}
		t.Scratch = r.Append(pack.AppendArray(t.Scratch[:0], r.Fields()))
		t.Outbox.Send(grid.SlotOf(key), presence.KindLeave, t.Scratch)
	}
}
