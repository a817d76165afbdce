package party

import (
	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/pack"
)

// What concerns who is in a party goes to the members one by one: who has just left is on the
// stream for a moment yet.

// append appends the party as Decode reads it, with who asks to join if that is to be seen.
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
		m := all[i].seen()
		b = AppendMember(b, m)
	}
	return b
}

// pushJoined pushes the party to one of its members.
func (p *party) pushJoined(t *grid.Turn, key []byte, to int) {
	if t.Effects != nil {
		at := p.members[to].at
		t.Effects.Push(at, KindJoined, p.append(t.Effects.Begin(), key, at.Session == p.leader))
	}
}

// pushLeader pushes to all members who leads them.
func (p *party) pushLeader(t *grid.Turn, key []byte) {
	leader := &p.members[find(p.members, p.leader)]
	for i := range p.members {
		pushMember(t, key, &p.members[i], KindLed, leader)
	}
}

// pushMember pushes something about a session to another one, or to itself.
func pushMember(t *grid.Turn, key []byte, to *member, kind grid.Kind, about *member) {
	if t.Effects != nil {
		m := about.seen()
		b := grid.AppendStream(pack.AppendArray(t.Effects.Begin(), 2), key)
		t.Effects.Push(to.at, kind, AppendMember(b, m))
	}
}

// pushEnded pushes to a session that it is not in a party, or will not be.
func pushEnded(t *grid.Turn, key []byte, to *member, why Why) {
	if t.Effects != nil {
		b := grid.AppendStream(pack.AppendArray(t.Effects.Begin(), 2), key)
		t.Effects.Push(to.at, KindEnded, pack.AppendUint(b, uint64(why)))
	}
}

// pushOver pushes to all who ask to join that the party has ended: nobody else would answer them.
func (p *party) pushOver(t *grid.Turn, key []byte) {
	for i := range p.requests {
		pushEnded(t, key, &p.requests[i], Ended)
	}
}

// pushUpdated pushes the settings to all on the stream.
func (p *party) pushUpdated(t *grid.Turn, key []byte) {
	if t.Effects != nil {
		b := grid.AppendStream(pack.AppendArray(t.Effects.Begin(), 1+settingsFields), key)
		t.Effects.Broadcast(t, key, KindUpdated, p.Settings.append(b))
	}
}
