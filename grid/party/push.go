package party

import (
	"slices"

	"github.com/thronggrid/throng/grid"
)

// Membership pushes go to each member individually. A broadcast on the stream would also reach
// sessions that have just left the party, because they stay on the stream briefly.

// public returns the party as clients receive it. It includes the join requests if asked is set.
// The lists use the empty buffer room if they fit.
func (p *party) public(key []byte, asked bool, room []Member) Party {
	room = slices.Grow(room, len(p.members)+len(p.requests))
	for i := range p.members {
		room = append(room, p.members[i].public())
	}
	for i := 0; asked && i < len(p.requests); i++ {
		room = append(room, p.requests[i].public())
	}
	n := len(p.members)
	var away, leftOut []grid.SessionID
	for _, a := range p.away {
		if away = append(away, a.session); a.passed {
			leftOut = append(leftOut, a.session)
		}
	}
	return Party{grid.ID(key[1:]), p.Settings, p.leader, room[:n], room[n:], away, leftOut}
}

// pushJoined pushes the party's settings and member list to the member at the given index.
func (p *party) pushJoined(t *grid.Turn, key []byte, to int) {
	if t.Effects != nil {
		at := p.members[to].at
		var room [16]Member // a typical party needs no allocation
		r := p.public(key, at.Session == p.leader, room[:0])
		t.Effects.Push(at, KindJoined, appendParty(t.Effects.Begin(), r))
	}
}

// pushLeader announces the leader to all members.
func (p *party) pushLeader(t *grid.Turn, key []byte) {
	leader := &p.members[find(p.members, p.leader)]
	for i := range p.members {
		pushMember(t, key, &p.members[i], KindLed, leader)
	}
}

// pushMember notifies one session of a new leader or a join request, depending on kind.
func pushMember(t *grid.Turn, key []byte, to *member, kind grid.Kind, about *member) {
	if t.Effects != nil {
		e := MemberEvent{grid.ID(key[1:]), about.public()}
		t.Effects.Push(to.at, kind, appendMemberEvent(t.Effects.Begin(), e))
	}
}

// pushEnded notifies one session that its membership or join request has ended.
func pushEnded(t *grid.Turn, key []byte, to *member, why Why) {
	if t.Effects != nil {
		e := EndedEvent{grid.ID(key[1:]), why}
		t.Effects.Push(to.at, KindEnded, appendEndedEvent(t.Effects.Begin(), e))
	}
}

// pushOver notifies all sessions with a join request that the party has ended. They would otherwise
// never get an answer.
func (p *party) pushOver(t *grid.Turn, key []byte) {
	for i := range p.requests {
		pushEnded(t, key, &p.requests[i], Ended)
	}
}

// pushUpdated broadcasts the settings on the party's stream.
func (p *party) pushUpdated(t *grid.Turn, key []byte) {
	if t.Effects != nil {
		e := UpdatedEvent{grid.ID(key[1:]), p.Settings}
		t.Effects.Broadcast(t, key, KindUpdated, appendUpdatedEvent(t.Effects.Begin(), e))
	}
}

// The kinds of pushes. Joins and leaves arrive as ordinary presence events on the party's stream.
const (
	KindJoined  grid.Kind = 0x0DE1 // sends the Party to a session that has joined or reconnected
	KindUpdated grid.Kind = 0x0DE2 // sends new settings to all members (UpdatedEvent)
	KindLed     grid.Kind = 0x0DE3 // announces a new leader to all members (MemberEvent)
	KindAsked   grid.Kind = 0x0DE4 // sends a join request to the leader (MemberEvent)
	KindEnded   grid.Kind = 0x0DE5 // a membership or join request has ended (EndedEvent)
)

// UpdatedEvent announces a party's new settings.
//
//codec:generate append=appendUpdatedEvent decode=DecodeUpdatedEvent
type UpdatedEvent struct {
	Party    grid.ID `codec:"id"`
	Settings `codec:"inline"`
}

// MemberEvent announces a new leader or a join request.
//
//codec:generate append=appendMemberEvent decode=DecodeMemberEvent
type MemberEvent struct {
	Party  grid.ID `codec:"id"`
	Member Member
}

// Why is the reason that a party membership or join request ended.
type Why uint8

// The reasons for an EndedEvent. Their values are sent on the wire.
const (
	Ended    Why = 0 // the leader has ended the party
	Removed  Why = 1 // the leader has removed the session
	Declined Why = 2 // the leader has declined the join request
)

// Words returns the names of the reasons, indexed by value.
func (Why) Words() []string { return []string{"ended", "removed", "declined"} }

// EndedEvent notifies a session that its membership or join request has ended.
//
//codec:generate append=appendEndedEvent decode=DecodeEndedEvent
type EndedEvent struct {
	Party grid.ID `codec:"id"`
	Why   Why
}
