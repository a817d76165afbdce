package envelope

import (
	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/match"
	api "github.com/thronggrid/throng/grid/nakama"
	"github.com/thronggrid/throng/grid/pack"
	"github.com/thronggrid/throng/grid/party"
)

// partyDecision is a leader's request to accept, remove or promote a session.
type partyDecision struct {
	basicMessage
	api.PartyMember

	op          *grid.Op
	doing, none string // error text: the action's name, and the message if the player is not found
}

func (m *partyDecision) begin(*Socket) (*call, *failure) {
	if m.Presence == nil {
		return nil, errPresence
	}
	target, is := sessionOf([]byte(m.Presence.Session))
	if !is || target == 0 {
		return nil, errPresence
	}
	id, f := partyOf(m.ID)
	return &call{kind: m.op.Kind, writes: m.op.Write,
		fields: &party.MemberRequest{Party: id, Session: target}}, f
}

func (m *partyDecision) failed(f *failure) *failure { return partyFailed(m.doing, m.none, f) }

func newPartyAccept() message {
	return &partyDecision{op: &party.Accept.Op, doing: "accepting party join request",
		none: "party join request not found"}
}

func newPartyRemove() message {
	return &partyDecision{op: &party.Remove.Op, doing: "removing party member or join request",
		none: "party member not found"}
}

func newPartyPromote() message {
	return &partyDecision{op: &party.Promote.Op, doing: "promoting new party leader",
		none: "party member not found"}
}

// partyUpdate changes a party's label and its open and hidden flags.
type partyUpdate struct {
	basicMessage
	api.PartyUpdate
}

func (m *partyUpdate) begin(*Socket) (*call, *failure) {
	id, f := partyOf(m.ID)
	to := party.Settings{Open: m.Open, Hidden: m.Hidden, Label: m.Label}
	return &call{kind: party.KindUpdate, writes: true,
		fields: &party.SettingsRequest{Party: id, Settings: to}}, f
}

func (*partyUpdate) failed(f *failure) *failure {
	if f.of == fault.InvalidArgument {
		return f
	}
	return partyFailed("updating party", "party closed", f)
}

// partyRequests lists a party's join requests.
type partyRequests struct{ partyOne }

func (m *partyRequests) begin(*Socket) (*call, *failure) { return m.call(&party.Get.Op) }

func (m *partyRequests) answered(s *Socket, in *pack.Cursor, r *reply) ([]*call, bool, error) {
	p, err := party.Decode(in)
	if err != nil || p.Leader != s.session {
		r.Error = m.failed(&failure{of: fault.PermissionDenied})
		return nil, true, err
	}
	r.PartyRequests = &api.PartyRequests{ID: m.ID, Presences: partyMembers(p.Requests)}
	return nil, true, nil
}

func (m *partyRequests) failed(f *failure) *failure {
	return partyFailed("listing party join requests", "party closed", f)
}

// partyData is the party_data_send message, which sends data to the party's other members.
type partyData struct {
	basicMessage
	api.PartyDataSend
}

func (m *partyData) begin(*Socket) (*call, *failure) {
	id, f := partyOf(m.ID)
	return &call{kind: match.KindSend, fields: &match.SendRequest{Key: party.Key(id),
		OpCode: int64(m.OpCode), Data: m.Data, Reliable: true}}, f
}

func (*partyData) failed(f *failure) *failure {
	if f.of == fault.PermissionDenied || f.of == fault.FailedPrecondition {
		return badInput("Error sending party data: party member not found")
	}
	return f
}
