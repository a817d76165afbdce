package envelope

import (
	"uuid"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/matchmaker"
	api "github.com/thronggrid/throng/grid/nakama"
	"github.com/thronggrid/throng/grid/nakama/alias"
	"github.com/thronggrid/throng/grid/pack"
	"github.com/thronggrid/throng/grid/party"
)

var (
	errTicket   = badInput("Invalid matchmaker ticket")
	errNoTicket = badInput("Matchmaker ticket not found")
	// Nakama uses this wording, although no party is being closed.
	errNoPartyTicket = badInput("Error closing party: matchmaker ticket not found")
)

// ticketAdd is the matchmaker_add message.
type ticketAdd struct {
	api.TicketAdd
	id grid.ID
}

// ticket validates the message and converts it to a ticket.
func (m *ticketAdd) ticket() (t matchmaker.Ticket, _ *failure) {
	multiple := 1
	if m.Multiple != nil {
		multiple = *m.Multiple
	}
	switch {
	case m.Min < 2:
		return t, badInput("Invalid minimum count, must be >= 2")
	case m.Max < m.Min:
		return t, badInput("Invalid maximum count, must be >= minimum count")
	case multiple < 1:
		return t, badInput("Invalid count multiple, must be >= 1")
	case m.Min%multiple != 0:
		return t, badInput("Invalid count multiple for minimum count, must divide")
	case m.Max%multiple != 0:
		return t, badInput("Invalid count multiple for maximum count, must divide")
	}
	t, err := alias.Ticket(m.Texts, m.Numbers)
	if err != nil {
		return t, badInput(fault.Of(err).Message)
	}
	t.ID, t.Query, t.Min, t.Max, t.Multiple = grid.ID(uuid.New()), m.Query, m.Min, m.Max, multiple
	return t, nil
}

func (m *ticketAdd) begin(*Socket) (*call, *failure) {
	t, f := m.ticket()
	m.id = t.ID
	return &call{kind: matchmaker.KindAdd, writes: true, fields: &t}, f
}

func (m *ticketAdd) answered(_ *Socket, _ *pack.Cursor, r *reply) ([]*call, bool, error) {
	r.Ticket = &api.TicketRef{Ticket: m.id.String()}
	return nil, true, nil
}

// failed replaces a matchmaker error with Nakama's generic message, and puts the real reason in the
// error's Context. Errors with retry information are unchanged.
func (*ticketAdd) failed(f *failure) *failure {
	if f.Context != nil {
		return f
	}
	return &failure{Message: "Error adding to matchmaker",
		Context: map[string]string{"reason": f.Message}}
}

func (m *ticketAdd) adds() grid.ID { return m.id }

// ticketRemove is the matchmaker_remove message.
type ticketRemove struct {
	basicMessage
	api.TicketRef
}

func (m *ticketRemove) begin(*Socket) (*call, *failure) { return removal(m.Ticket) }

func removal(ticket string) (*call, *failure) {
	if ticket == "" {
		return nil, errTicket
	}
	id, _ := grid.ParseID(ticket) // an invalid id becomes zero, which matches no ticket
	return &call{kind: matchmaker.KindRemove, writes: true,
		fields: &matchmaker.TicketRequest{Ticket: id}}, nil
}

func (*ticketRemove) failed(f *failure) *failure {
	if f.of == fault.NotFound {
		return errNoTicket
	}
	return f
}

// partyTicketAdd is the party_matchmaker_add message.
type partyTicketAdd struct {
	api.PartyTicketAdd
	id grid.ID
}

func (m *partyTicketAdd) begin(*Socket) (_ *call, f *failure) {
	r := matchmaker.PartyRequest{NeverAlone: true}
	add := ticketAdd{Min: m.Min, Max: m.Max, Query: m.Query,
		Texts: m.Texts, Numbers: m.Numbers, Multiple: m.Multiple}
	if r.Ticket, f = add.ticket(); f == nil {
		r.Party, f = partyOf(m.ID)
	}
	m.id = r.ID
	return &call{kind: matchmaker.KindAddParty, fields: &r}, f
}

func (m *partyTicketAdd) answered(_ *Socket, _ *pack.Cursor, r *reply) ([]*call, bool, error) {
	r.PartyTicket = &api.PartyTicket{ID: m.ID, Ticket: m.id.String()}
	return nil, true, nil
}

func (*partyTicketAdd) failed(f *failure) *failure {
	const doing = "adding party to matchmaker"
	switch {
	case f.Context != nil:
		return f
	case f.of == fault.NotFound, f.of == fault.PermissionDenied:
		return partyFailed(doing, "", f)
	}
	return badInput("Error " + doing + ": " + f.Message)
}

func (m *partyTicketAdd) adds() grid.ID { return m.id }

// partyTicketRemove cancels a party's ticket. As in Nakama, only the leader may do so.
type partyTicketRemove struct {
	api.PartyTicket
	remove *call
	leads  bool
}

func (m *partyTicketRemove) begin(*Socket) (_ *call, f *failure) {
	if m.remove, f = removal(m.Ticket); f != nil {
		return nil, f
	}
	return (&partyOne{api.PartyRef{ID: m.ID}}).call(&party.Get.Op)
}

func (m *partyTicketRemove) answered(s *Socket, in *pack.Cursor, r *reply) ([]*call, bool, error) {
	if m.leads {
		return nil, true, nil
	}
	p, err := party.Decode(in)
	if m.leads = err == nil && p.Leader == s.session; !m.leads {
		r.Error = m.failed(&failure{of: fault.PermissionDenied})
		return nil, true, err
	}
	return []*call{m.remove}, false, nil
}

func (m *partyTicketRemove) failed(f *failure) *failure {
	if m.leads && f.of == fault.NotFound {
		return errNoPartyTicket
	}
	return partyFailed("closing party", "party closed", f)
}
