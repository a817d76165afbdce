package envelope

import (
	"errors"

	"google.golang.org/protobuf/encoding/protowire"

	api "github.com/thronggrid/throng/grid/nakama"
	"github.com/thronggrid/throng/grid/pack"
	"github.com/thronggrid/throng/grid/script/function"
	"github.com/thronggrid/throng/netio/wire"
)

// messages lists the messages that a client may send, by name.
var messages = map[string]struct {
	number protowire.Number // the message's field number in a protobuf envelope
	create func() message
}{
	"ping":                    {32, func() message { return new(ping) }},
	"channel_join":            {3, func() message { return new(channelJoin) }},
	"channel_leave":           {4, func() message { return new(channelLeave) }},
	"channel_message_send":    {7, func() message { return new(messageSend) }},
	"channel_message_update":  {8, func() message { return new(messageUpdate) }},
	"channel_message_remove":  {9, func() message { return new(messageRemove) }},
	"match_data_send":         {15, func() message { return new(dataMessage) }},
	"match_create":            {13, func() message { return new(matchCreate) }},
	"match_join":              {16, func() message { return new(matchJoin) }},
	"match_leave":             {17, func() message { return new(matchLeave) }},
	"matchmaker_add":          {19, func() message { return new(ticketAdd) }},
	"matchmaker_remove":       {21, func() message { return new(ticketRemove) }},
	"party_accept":            {40, newPartyAccept},
	"party_close":             {42, func() message { return new(partyClose) }},
	"party_create":            {35, func() message { return new(partyCreate) }},
	"party_data_send":         {49, func() message { return new(partyData) }},
	"party_join":              {36, func() message { return new(partyJoin) }},
	"party_join_request_list": {43, func() message { return new(partyRequests) }},
	"party_leave":             {37, func() message { return new(partyLeave) }},
	"party_matchmaker_add":    {45, func() message { return new(partyTicketAdd) }},
	"party_matchmaker_remove": {46, func() message { return new(partyTicketRemove) }},
	"party_promote":           {38, newPartyPromote},
	"party_remove":            {41, newPartyRemove},
	"party_update":            {51, func() message { return new(partyUpdate) }},
	"rpc":                     {24, func() message { return new(rpc) }},
	"status_follow":           {26, func() message { return new(statusFollow) }},
	"status_unfollow":         {28, func() message { return new(statusUnfollow) }},
	"status_update":           {29, func() message { return new(statusUpdate) }},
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
