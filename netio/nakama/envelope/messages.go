package envelope

import (
	"errors"

	"google.golang.org/protobuf/encoding/protowire"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/matchmaker"
	api "github.com/thronggrid/throng/grid/nakama"
	"github.com/thronggrid/throng/grid/pack"
	"github.com/thronggrid/throng/grid/party"
	"github.com/thronggrid/throng/grid/script/function"
	"github.com/thronggrid/throng/grid/session"
	"github.com/thronggrid/throng/netio/wire"
)

// messages lists the messages that a client may send, by name.
var messages = map[string]struct {
	number protowire.Number // the message's field number in a protobuf envelope
	create func() message
	// priority applies to the message's before-hook, which runs before any of its operations.
	priority grid.Priority
}{
	"ping":                    {32, blank[ping], grid.Essential},
	"channel_join":            {3, blank[channelJoin], grid.Ordinary},
	"channel_leave":           {4, blank[channelLeave], session.Untrack.Priority},
	"channel_message_send":    {7, blank[messageSend], grid.Ordinary},
	"channel_message_update":  {8, blank[messageUpdate], grid.Ordinary},
	"channel_message_remove":  {9, blank[messageRemove], grid.Ordinary},
	"match_data_send":         {15, blank[dataMessage], grid.Essential},
	"match_create":            {13, blank[matchCreate], grid.Ordinary},
	"match_join":              {16, blank[matchJoin], grid.Ordinary},
	"match_leave":             {17, blank[matchLeave], session.Untrack.Priority},
	"matchmaker_add":          {19, blank[ticketAdd], matchmaker.Add.Priority},
	"matchmaker_remove":       {21, blank[ticketRemove], matchmaker.Remove.Priority},
	"party_accept":            {40, newPartyAccept, grid.Ordinary},
	"party_close":             {42, blank[partyClose], party.Close.Priority},
	"party_create":            {35, blank[partyCreate], grid.Ordinary},
	"party_data_send":         {49, blank[partyData], grid.Essential},
	"party_join":              {36, blank[partyJoin], grid.Ordinary},
	"party_join_request_list": {43, blank[partyRequests], grid.Ordinary},
	"party_leave":             {37, blank[partyLeave], party.Leave.Priority},
	"party_matchmaker_add":    {45, blank[partyTicketAdd], matchmaker.AddParty.Priority},
	"party_matchmaker_remove": {46, blank[partyTicketRemove], matchmaker.Remove.Priority},
	"party_promote":           {38, newPartyPromote, grid.Ordinary},
	"party_remove":            {41, newPartyRemove, grid.Ordinary},
	"party_update":            {51, blank[partyUpdate], grid.Ordinary},
	"rpc":                     {24, blank[rpc], grid.Ordinary},
	"status_follow":           {26, blank[statusFollow], grid.Ordinary},
	"status_unfollow":         {28, blank[statusUnfollow], session.Untrack.Priority},
	"status_update":           {29, blank[statusUpdate], grid.Ordinary},
}

// blank returns a new message of type *T.
func blank[T any, P interface {
	*T
	message
}]() message {
	return P(new(T))
}

// reply is the envelope for a response.
type reply struct {
	CID string `json:"cid,omitempty" pb:"1"`
	api.SocketReply
	Error *failure `json:"error,omitempty" pb:"11"`

	// direct, if set, appends the JSON member that follows the cid, in place of the fields above.
	direct func([]byte) ([]byte, error)
}

type ping struct{}

func (*ping) begin(s *Socket) (*call, *failure) {
	s.Overdue()
	return &call{kind: wire.KindPing}, nil
}

func (*ping) answered(_ *Socket, _ *pack.Cursor, r *reply) ([]*call, bool, error) {
	r.Pong = new(api.Empty)
	return nil, true, nil
}

func (*ping) failed(f *failure) *failure { return f }

// rpc is the request to call a script function.
type rpc struct{ api.RPC }

func (m *rpc) begin(*Socket) (*call, *failure) {
	if m.ID == "" {
		return nil, badInput("RPC ID must be set")
	}
	return &call{kind: function.KindCall,
		fields: &function.Request{Name: m.ID, Payload: m.Payload}}, nil
}

func (m *rpc) answered(_ *Socket, in *pack.Cursor, r *reply) ([]*call, bool, error) {
	is, err := function.Call.Decode(in)
	r.RPC = &api.RPC{ID: m.ID, Payload: is.Payload}
	return nil, true, err
}

func (*rpc) failed(f *failure) *failure {
	if errors.Is(f.cause, function.ErrNone) {
		f.Code = codeNoFunction
	}
	return f
}
