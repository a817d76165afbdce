package envelope

import (
	"fmt"
	"strings"
	"uuid"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/fault"
	api "github.com/thronggrid/throng/grid/nakama"
	"github.com/thronggrid/throng/grid/pack"
	"github.com/thronggrid/throng/grid/party"
	"github.com/thronggrid/throng/netio/wire"
)

var (
	errParty     = badInput("Invalid party ID")
	errPartySize = badInput(fmt.Sprintf("Invalid party max size, must be 1-%d", party.MembersMax))
	errPresence  = badInput("Invalid presence")
	errAsked     = badInput("Error joining party: party join request duplicate")
)

// partyOf parses a Nakama party id.
func partyOf(id string) (grid.ID, *failure) {
	name, _, _ := strings.Cut(id, ".")
	party, err := readID(name)
	if err != nil {
		return party, errParty
	}
	return party, nil
}

// partyFailed converts a party error to Nakama's wording, "Error <action>: <reason>". The first
// argument is the action. The reason depends on the error code; for FailedPrecondition, it is the
// second argument.
func partyFailed(doing, none string, f *failure) *failure {
	why := none
	switch f.of {
	case fault.NotFound:
		why = "party not found"
	case fault.PermissionDenied:
		why = "party leader only"
	case fault.InvalidArgument:
		why = "party cannot remove self"
	case fault.ResourceExhausted:
		why = "party full"
	case fault.FailedPrecondition:
	default:
		return f
	}
	if f.Context != nil { // keep the retry information
		return f
	}
	return badInput("Error " + doing + ": " + why)
}

// partyEnter delays the reply to party_create or party_join until the session is on the party's
// stream.
type partyEnter struct {
	id    grid.ID
	waits bool // waiting for the join to be confirmed
	there bool // the session is on the stream
}

// enter reports whether the session is on the party's stream. If not, it marks the message as
// waiting for the join confirmation.
func (m *partyEnter) enter(s *Socket) bool {
	if _, is := s.streams.find(party.Key(m.id)); is {
		m.there = true
	}
	m.waits = !m.there
	return m.there
}

func (m *partyEnter) awaits() []string {
	if !m.waits {
		return nil
	}
	return []string{party.Key(m.id)}
}

// arrived records that the join is confirmed. It returns a no-op ping call, whose reply triggers
// the response to the client.
func (m *partyEnter) arrived(string) []*call {
	m.waits, m.there = false, true
	return []*call{{kind: wire.KindPing}}
}

// partyCreate makes a party, which the session leads.
type partyCreate struct {
	basicMessage
	api.PartyCreate
	partyEnter
}

func (m *partyCreate) begin(*Socket) (*call, *failure) {
	if m.Size < 0 || m.Size > party.MembersMax {
		return nil, errPartySize
	}
	m.id = grid.ID(uuid.New())
	settings := party.Settings{Open: m.Open, Hidden: m.Hidden, Size: m.Size, Label: m.Label}
	return &call{kind: party.KindCreate, writes: true,
		fields: &party.SettingsRequest{Party: m.id, Settings: settings}}, nil
}

func (m *partyCreate) answered(s *Socket, _ *pack.Cursor, r *reply) ([]*call, bool, error) {
	if !m.enter(s) {
		return nil, false, nil
	}
	self := s.self()
	r.Party = &api.PartyState{ID: api.PartyID(m.id), Open: m.Open, Hidden: m.Hidden, Size: m.Size,
		Label: m.Label, Self: self, Leader: self, Presences: []api.Presence{self}}
	return nil, true, nil
}

// partyJoin joins an open party or requests to join a closed one.
type partyJoin struct {
	api.PartyRef
	partyEnter
}

func (m *partyJoin) begin(*Socket) (_ *call, f *failure) {
	if m.id, f = partyOf(m.ID); f != nil {
		return nil, f
	}
	return &call{kind: party.KindJoin, fields: &party.Request{Party: m.id}}, nil
}

func (m *partyJoin) answered(s *Socket, in *pack.Cursor, r *reply) ([]*call, bool, error) {
	if m.there {
		return nil, true, nil
	}
	is, err := party.Join.Decode(in)
	if is.Before { // Nakama treats a duplicate request as an error
		r.Error = errAsked
	}
	return nil, err != nil || !is.In || m.enter(s), err
}

func (m *partyJoin) failed(f *failure) *failure {
	if f.of == fault.PermissionDenied { // do not reveal that a member has blocked the player
		f.of = fault.NotFound
	}
	return partyFailed("joining party", "party closed", f)
}

// partyLeave leaves a party; partyClose ends it.
type (
	partyLeave struct{ partyOne }
	partyClose struct{ partyOne }
)

// partyOne is a message that contains only a party id.
type partyOne struct{ api.PartyRef }

func (m *partyOne) call(op *grid.Op) (*call, *failure) {
	id, f := partyOf(m.ID)
	return &call{kind: op.Kind, writes: op.Write, fields: &party.Request{Party: id}}, f
}

func (*partyOne) answered(*Socket, *pack.Cursor, *reply) ([]*call, bool, error) {
	return nil, true, nil
}

func (m *partyLeave) begin(*Socket) (*call, *failure) { return m.call(&party.Leave.Op) }

func (m *partyLeave) answered(s *Socket, _ *pack.Cursor, _ *reply) ([]*call, bool, error) {
	if id, f := partyOf(m.ID); f == nil {
		s.streams.remove(party.Key(id))
	}
	return nil, true, nil
}

func (m *partyLeave) failed(f *failure) *failure { return f }

func (m *partyClose) begin(*Socket) (*call, *failure) { return m.call(&party.Close.Op) }

func (m *partyClose) failed(f *failure) *failure {
	return partyFailed("closing party", "party closed", f)
}
