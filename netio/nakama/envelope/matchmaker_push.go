package envelope

import (
	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/match"
	"github.com/thronggrid/throng/grid/matchmaker"
	api "github.com/thronggrid/throng/grid/nakama"
	"github.com/thronggrid/throng/grid/nakama/alias"
	"github.com/thronggrid/throng/grid/pack"
)

// ticketMatched is the matchmaker_matched push. It has a match id if a script chose one, and a
// token otherwise.
type ticketMatched struct {
	Ticket string        `json:"ticket" pb:"1"`
	Match  string        `json:"match_id,omitempty" pb:"2"`
	Token  string        `json:"token,omitempty" pb:"3"`
	Users  []matchedUser `json:"users" pb:"4"`
	Self   matchedUser   `json:"self" pb:"5"`
}

type matchedUser struct {
	Presence api.Presence       `json:"presence" pb:"1"`
	Party    string             `json:"party_id,omitempty" pb:"2"`
	Texts    map[string]string  `json:"string_properties,omitempty" pb:"5"`
	Numbers  map[string]float64 `json:"numeric_properties,omitempty" pb:"6"`
}

// matched handles a matchmaker result. It forwards each result to the client only once. SDKs send
// no confirmations, so it also confirms every push on the client's behalf.
func (s *Socket) matched(text []byte, in *pack.Cursor) []byte {
	m, err := matchmaker.DecodeMatched(in)
	// Ignore the result until the client has received its ticket id. The matchmaker pushes an
	// unconfirmed result again.
	if err != nil || s.isAdding(m.Ticket) {
		return text
	}
	if m.Time > s.lastMatch {
		say := s.matchedOf(&m)
		if m.Named {
			say.Match = match.Name(m.Match)
		} else if say.Token, err = s.Token(m.Match); err != nil {
			return text
		}
		s.lastMatch, text = m.Time, s.Format.append(text, &push{Matched: say})
	}
	s.next = s.append(s.next, 0, new(request), &call{kind: matchmaker.KindConfirm, writes: true,
		again: true, fields: &matchmaker.TicketRequest{Ticket: m.Ticket}})
	return text
}

// isAdding reports whether the request that added ticket is still unanswered.
func (s *Socket) isAdding(ticket grid.ID) bool {
	for _, q := range s.waiting {
		if m, is := q.message.(interface{ adds() grid.ID }); is && m.adds() == ticket {
			return true
		}
	}
	return false
}

func (s *Socket) matchedOf(m *matchmaker.Matched) *ticketMatched {
	say := &ticketMatched{Ticket: m.Ticket.String()}
	for _, e := range m.Entrants {
		var u matchedUser
		if u.Texts, u.Numbers = alias.OfProperties(e.Properties); e.Party != (grid.ID{}) {
			u.Party = api.PartyID(e.Party)
		}
		for _, p := range e.Members {
			if u.Presence = newPresence(p.User, p.Session, p.Names); p.Session == s.session {
				say.Self = u
			}
			say.Users = append(say.Users, u)
		}
	}
	return say
}

// queued notifies a party member that the leader has added a matchmaker ticket.
func (s *Socket) queued(text []byte, in *pack.Cursor) []byte {
	q, err := matchmaker.DecodeQueued(in)
	if err != nil {
		return text
	}
	say := &api.PartyTicket{ID: api.PartyID(q.Party), Ticket: q.Ticket.String()}
	return s.Format.append(text, &push{PartyTicket: say})
}
