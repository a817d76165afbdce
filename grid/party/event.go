package party

import (
	"math"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/pack"
)

// The kinds of what sessions are pushed. Who comes and goes they hear from the stream, as on all
// others.
const (
	KindJoined  grid.Kind = 0x0DE1 // a Party, to a session that is in it now, or has come back
	KindUpdated grid.Kind = 0x0DE2 // an UpdatedEvent, to all members
	KindLed     grid.Kind = 0x0DE3 // a MemberEvent, to all members: who leads the party now
	KindAsked   grid.Kind = 0x0DE4 // a MemberEvent, to the leader: who asks to join
	KindEnded   grid.Kind = 0x0DE5 // an EndedEvent, to all members and who asks, or to one of them
)

// UpdatedEvent says that a party has other settings: [party, open, hidden, size, label].
type UpdatedEvent struct {
	Party grid.ID
	Settings
}

// DecodeUpdatedEvent reads an UpdatedEvent.
func DecodeUpdatedEvent(in *pack.Cursor) (e UpdatedEvent, err error) {
	more := in.Fields(1 + settingsFields)
	if e.Party, err = readID(in); err != nil {
		return e, err
	}
	if err = e.Settings.read(in); err != nil {
		return e, err
	}
	return e, in.End(more)
}

// MemberEvent is about a session that is in a party, or asks to be: [party, member].
type MemberEvent struct {
	Party  grid.ID
	Member Member
}

// DecodeMemberEvent reads a MemberEvent.
func DecodeMemberEvent(in *pack.Cursor) (e MemberEvent, err error) {
	more := in.Fields(2)
	if e.Party, err = readID(in); err != nil {
		return e, err
	}
	if e.Member, err = ReadMember(in); err != nil {
		return e, err
	}
	return e, in.End(more)
}

// Why says why a session is not in a party.
type Why uint8

// The reasons, in the numbers of KindEnded.
const (
	Ended    Why = 0 // the leader has ended the party
	Removed  Why = 1 // the leader has removed the session
	Declined Why = 2 // the leader does not let the session in that has asked
)

// EndedEvent says that a session is in a party no longer, or will not be: [party, why].
type EndedEvent struct {
	Party grid.ID
	Why   Why
}

// DecodeEndedEvent reads an EndedEvent.
func DecodeEndedEvent(in *pack.Cursor) (e EndedEvent, err error) {
	more := in.Fields(2)
	if e.Party, err = readID(in); err != nil {
		return e, err
	}
	e.Why = Why(min(in.Uint(), math.MaxUint8))
	return e, in.End(more)
}
