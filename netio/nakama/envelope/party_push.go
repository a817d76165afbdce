package envelope

import (
	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/match"
	api "github.com/thronggrid/throng/grid/nakama"
	"github.com/thronggrid/throng/grid/pack"
	"github.com/thronggrid/throng/grid/party"
	"github.com/thronggrid/throng/netio/wire"
)

// partyState is a party as one of its members sees it.
type partyState struct {
	ID        string `json:"party_id" pb:"1"`
	Open      bool   `json:"open,omitempty" pb:"2"`
	Hidden    bool   `json:"hidden,omitempty" pb:"3"`
	Size      int    `json:"max_size" pb:"4"` // one SDK requires this field even if it is 0
	Self      who    `json:"self" pb:"5"`
	Leader    who    `json:"leader" pb:"6"`
	Presences []who  `json:"presences" pb:"7"`
	Label     string `json:"label,omitempty" pb:"8"`
}

// partyPresences is the party_presence_event push.
type partyPresences struct {
	ID     string `json:"party_id" pb:"1"`
	Joins  []who  `json:"joins,omitempty" pb:"2"`
	Leaves []who  `json:"leaves,omitempty" pb:"3"`
}

// partyAsked is the party_join_request message.
type partyAsked struct {
	ID        string `json:"party_id" pb:"1"`
	Presences []who  `json:"presences,omitempty" pb:"2"`
}

type partyUpdated struct {
	ID     string `json:"party_id" pb:"1"`
	Label  string `json:"label,omitempty" pb:"2"`
	Open   bool   `json:"open,omitempty" pb:"3"`
	Hidden bool   `json:"hidden,omitempty" pb:"4"`
}

type partyLed struct {
	ID       string `json:"party_id" pb:"1"`
	Presence who    `json:"presence" pb:"2"`
}

type partySent struct {
	ID       string `json:"party_id" pb:"1"`
	Presence who    `json:"presence" pb:"2"`
	OpCode   int64  `json:"op_code,string" pb:"3"` // one SDK requires this field even if it is 0
	Data     []byte `json:"data,omitempty" pb:"4"`
}

func partyMember(m *party.Member) who { return newPresence(m.User, m.Session, m.Names) }

func partyMembers(members []party.Member) (all []who) {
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
	state := &partyState{ID: api.PartyID(p.ID), Open: p.Open, Size: p.Size,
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
			say.PartyRequests = &partyAsked{api.PartyID(e.Party), []who{partyMember(&e.Member)}}
		}
	case party.KindEnded:
		e, err := party.DecodeEndedEvent(&in)
		if err != nil || e.Why == party.Declined {
			return text // Nakama has no message for a declined request
		}
		say.PartyClose = &partyOne{api.PartyID(e.Party)}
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
