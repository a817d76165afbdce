package envelope

import (
	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/match"
	api "github.com/thronggrid/throng/grid/nakama"
	"github.com/thronggrid/throng/grid/pack"
	"github.com/thronggrid/throng/grid/party"
	"github.com/thronggrid/throng/netio/wire"
)

// partyPresences is the party_presence_event push.
type partyPresences struct {
	ID     string         `json:"party_id" pb:"1"`
	Joins  []api.Presence `json:"joins,omitempty" pb:"2"`
	Leaves []api.Presence `json:"leaves,omitempty" pb:"3"`
}

type partyUpdated struct {
	ID     string `json:"party_id" pb:"1"`
	Label  string `json:"label,omitempty" pb:"2"`
	Open   bool   `json:"open,omitempty" pb:"3"`
	Hidden bool   `json:"hidden,omitempty" pb:"4"`
}

type partyLed struct {
	ID       string       `json:"party_id" pb:"1"`
	Presence api.Presence `json:"presence" pb:"2"`
}

type partySent struct {
	ID       string       `json:"party_id" pb:"1"`
	Presence api.Presence `json:"presence" pb:"2"`
	OpCode   int64        `json:"op_code,string" pb:"3"` // one SDK requires it even if it is 0
	Data     []byte       `json:"data,omitempty" pb:"4"`
}

func partyMember(m *party.Member) api.Presence { return newPresence(m.User, m.Session, m.Names) }

func partyMembers(members []party.Member) (all []api.Presence) {
	for i := range members {
		all = append(all, partyMember(&members[i]))
	}
	return all
}

// joinedParty records that the session joined a party and pushes the party's state.
func (s *Socket) joinedParty(text []byte, in *pack.Cursor) []byte {
	p, err := party.Decode(in)
	if err != nil {
		return text
	}
	s.streams.put(joined{key: party.Key(p.ID)})
	if p.Size == 0 {
		return text // the only member already knows the state
	}
	state := &api.PartyState{ID: api.PartyID(p.ID), Open: p.Open, Size: p.Size,
		Presences: partyMembers(p.Members)}
	for i := range p.Members {
		m := &p.Members[i]
		if m.Session == p.Leader {
			state.Leader = partyMember(m)
		}
		if m.Session == s.session {
			state.Self = partyMember(m)
		}
	}
	return s.Format.append(text, &push{Party: state})
}

// appendParty appends the envelope for a push about a party.
func (p Format) appendParty(text []byte, f wire.Frame) []byte {
	in := pack.NewCursor(f.Body)
	var say push
	switch f.Kind {
	case party.KindUpdated:
		e, err := party.DecodeUpdatedEvent(&in)
		if err != nil {
			return text
		}
		say.PartyUpdate = &partyUpdated{api.PartyID(e.Party), e.Label, e.Open, e.Hidden}
	case party.KindLed, party.KindAsked:
		e, err := party.DecodeMemberEvent(&in)
		switch {
		case err != nil:
			return text
		case f.Kind == party.KindLed:
			say.PartyLeader = &partyLed{api.PartyID(e.Party), partyMember(&e.Member)}
		default:
			say.PartyRequests = &api.PartyRequests{ID: api.PartyID(e.Party),
				Presences: []api.Presence{partyMember(&e.Member)}}
		}
	case party.KindEnded:
		e, err := party.DecodeEndedEvent(&in)
		if err != nil || e.Why == party.Declined {
			return text // Nakama has no message for a declined request
		}
		say.PartyClose = &api.PartyRef{ID: api.PartyID(e.Party)}
	default:
		return text
	}
	return p.append(text, &say)
}

// partyDataOf converts a data event to a party_data push.
func partyDataOf(e *match.DataEvent) *partySent {
	return &partySent{api.PartyID(e.ID),
		newPresence(e.Sender, e.Session, grid.Names{Username: e.Username}), e.OpCode, e.Data}
}
