package party

import (
	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/pack"
)

// Membership pushes go to each member individually. A broadcast on the stream would also reach
// sessions that have just left the party, because they stay on the stream briefly.

// append encodes the party as clients receive it. It includes the join requests if asked is set.
func (p *party) append(b, key []byte, asked bool) []byte {
	b = p.Settings.append(grid.AppendStream(pack.AppendArray(b, 4+settingsFields), key))
	b = appendMembers(grid.AppendSession(b, p.leader), p.members)
	if !asked {
		return pack.AppendArray(b, 0)
	}
	return appendMembers(b, p.requests)
}

func appendMembers(b []byte, all []member) []byte {
	b = pack.AppendArray(b, len(all))
	for i := range all {
		b = AppendMember(b, all[i].public())
	}
	return b
}

// pushJoined pushes the party's settings and member list to the member at the given index.
func (p *party) pushJoined(t *grid.Turn, key []byte, to int) {
	if t.Effects != nil {
		at := p.members[to].at
		t.Effects.Push(at, KindJoined, p.append(t.Effects.Begin(), key, at.Session == p.leader))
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
		m := about.public()
		b := grid.AppendStream(pack.AppendArray(t.Effects.Begin(), 2), key)
		t.Effects.Push(to.at, kind, AppendMember(b, m))
	}
}

// pushEnded notifies one session that its membership or join request has ended.
func pushEnded(t *grid.Turn, key []byte, to *member, why Why) {
	if t.Effects != nil {
		b := grid.AppendStream(pack.AppendArray(t.Effects.Begin(), 2), key)
		t.Effects.Push(to.at, KindEnded, pack.AppendUint(b, uint64(why)))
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
		b := grid.AppendStream(pack.AppendArray(t.Effects.Begin(), 1+settingsFields), key)
		t.Effects.Broadcast(t, key, KindUpdated, p.Settings.append(b))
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

// UpdatedEvent announces a party's new settings. Encoding: [party, open, hidden, size, label].
//
//codec:generate decode=DecodeUpdatedEvent
type UpdatedEvent struct {
	Party    grid.ID `codec:"id"`
	Settings `codec:"inline"`
}

// MemberEvent announces a new leader or a join request. Encoding: [party, member].
//
//codec:generate decode=DecodeMemberEvent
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

// EndedEvent notifies a session that its membership or join request has ended. Encoding: [party,
// why].
//
//codec:generate decode=DecodeEndedEvent
type EndedEvent struct {
	Party grid.ID `codec:"id"`
	Why   Why
}
