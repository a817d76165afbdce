package nakama

import (
	"errors"
	"strconv"
	"strings"
)

// Messages holds a zero value of each request on the realtime socket, by the name under which
// modules hook it. Package netio/nakama/envelope serves them. It must not be modified.
var Messages = map[string]any{
	"ChannelJoin": ChannelJoin{}, "ChannelLeave": ChannelLeave{},
	"ChannelMessageSend": MessageSend{}, "ChannelMessageRemove": MessageRef{},
	"ChannelMessageUpdate": struct {
		MessageRef
		MessageEdit
	}{},
	"MatchCreate": MatchCreate{}, "MatchJoin": MatchJoin{}, "MatchLeave": MatchLeave{},
	"MatchDataSend": MatchDataSend{}, "MatchmakerAdd": TicketAdd{}, "MatchmakerRemove": TicketRef{},
	"PartyCreate": PartyCreate{}, "PartyUpdate": PartyUpdate{}, "PartyDataSend": PartyDataSend{},
	"PartyJoin": PartyRef{}, "PartyLeave": PartyRef{}, "PartyClose": PartyRef{},
	"PartyAccept": PartyMember{}, "PartyRemove": PartyMember{}, "PartyPromote": PartyMember{},
	"PartyJoinRequestList": PartyRef{}, "PartyMatchmakerAdd": PartyTicketAdd{},
	"PartyMatchmakerRemove": PartyTicket{}, "StatusUpdate": StatusUpdate{},
	"StatusFollow": StatusFollow{}, "StatusUnfollow": StatusUnfollow{},
	"Rpc": RPC{}, "Ping": Empty{},
}

// The requests on the realtime socket. TicketRef, PartyTicket and RPC are also replies.
type (
	ChannelJoin struct {
		Target      string `json:"target" pb:"1"`
		Type        int    `json:"type" pb:"2"`
		Persistence *bool  `json:"persistence" pb:"3,value"` // defaults to true
		Hidden      bool   `json:"hidden" pb:"4,value"`
	}
	ChannelLeave struct {
		Channel string `json:"channel_id" pb:"1"`
	}
	MessageSend struct {
		Channel string `json:"channel_id" pb:"1"`
		Content string `json:"content" pb:"2"`
	}
	MessageRef struct {
		Channel string `json:"channel_id" pb:"1"`
		ID      string `json:"message_id" pb:"2"`
	}
	MessageEdit struct {
		Content string `json:"content" pb:"3"`
	}
	MatchCreate struct {
		Name string `json:"name" pb:"1"`
	}
	MatchJoin struct {
		ID       string            `json:"match_id" pb:"1"`
		Token    string            `json:"token" pb:"2"`
		Metadata map[string]string `json:"metadata" pb:"3"` // for the match handler
	}
	MatchLeave struct {
		ID string `json:"match_id" pb:"1"`
	}
	MatchDataSend struct {
		ID        string  `json:"match_id" pb:"1"`
		OpCode    Integer `json:"op_code" pb:"2"`
		Data      []byte  `json:"data" pb:"3"`
		Presences []struct {
			User     string `json:"user_id" pb:"1"` // only hooks use this field
			Session  string `json:"session_id" pb:"2"`
			Username string `json:"username" pb:"3"` // only hooks use this field
		} `json:"presences" pb:"4"`
		Reliable bool `json:"reliable" pb:"5"`
	}
	TicketAdd struct {
		Min      int                `json:"min_count" pb:"1"`
		Max      int                `json:"max_count" pb:"2"`
		Query    string             `json:"query" pb:"3"`
		Texts    map[string]string  `json:"string_properties" pb:"4"`
		Numbers  map[string]float64 `json:"numeric_properties" pb:"5"`
		Multiple *int               `json:"count_multiple" pb:"6,value"`
	}
	TicketRef struct {
		Ticket string `json:"ticket" pb:"1"`
	}
	PartyCreate struct {
		Open   bool   `json:"open" pb:"1"`
		Size   int    `json:"max_size" pb:"2"`
		Label  string `json:"label" pb:"3"`
		Hidden bool   `json:"hidden" pb:"4"`
	}
	PartyUpdate struct {
		ID     string `json:"party_id" pb:"1"`
		Label  string `json:"label" pb:"2"`
		Open   bool   `json:"open" pb:"3"`
		Hidden bool   `json:"hidden" pb:"4"`
	}
	PartyDataSend struct {
		ID     string  `json:"party_id" pb:"1"`
		OpCode Integer `json:"op_code" pb:"2"`
		Data   []byte  `json:"data" pb:"3"`
	}
	PartyRef struct {
		ID string `json:"party_id" pb:"1"`
	}
	PartyMember struct {
		ID       string    `json:"party_id" pb:"1"`
		Presence *Presence `json:"presence" pb:"2"`
	}
	PartyTicketAdd struct {
		ID       string             `json:"party_id" pb:"1"`
		Min      int                `json:"min_count" pb:"2"`
		Max      int                `json:"max_count" pb:"3"`
		Query    string             `json:"query" pb:"4"`
		Texts    map[string]string  `json:"string_properties" pb:"5"`
		Numbers  map[string]float64 `json:"numeric_properties" pb:"6"`
		Multiple *int               `json:"count_multiple" pb:"7,value"`
	}
	PartyTicket struct {
		ID     string `json:"party_id" pb:"1"`
		Ticket string `json:"ticket" pb:"2"`
	}
	StatusUpdate struct {
		Status *string `json:"status" pb:"1,value"`
	}
	StatusFollow struct {
		Users []string `json:"user_ids" pb:"1"`
		Names []string `json:"usernames" pb:"2"`
	}
	StatusUnfollow struct {
		Users []string `json:"user_ids" pb:"1"`
	}
	RPC struct {
		ID      string `json:"id" pb:"1"`
		Payload string `json:"payload,omitempty" pb:"2"`
		HTTPKey string `json:"http_key,omitempty" pb:"3"` // ignored on the socket
	}
)

// SocketReply is the result of a request on the realtime socket. At most one field is set.
type SocketReply struct {
	Pong          *Empty          `json:"pong,omitempty" pb:"33"`
	Channel       *Channel        `json:"channel,omitempty" pb:"2"`
	Status        *Status         `json:"status,omitempty" pb:"25"`
	Match         *MatchState     `json:"match,omitempty" pb:"12"`
	Ack           *ChannelMessage `json:"channel_message_ack,omitempty" pb:"6,ack"`
	Party         *PartyState     `json:"party,omitempty" pb:"34"`
	PartyRequests *PartyRequests  `json:"party_join_request,omitempty" pb:"44"`
	RPC           *RPC            `json:"rpc,omitempty" pb:"24"`
	Ticket        *TicketRef      `json:"matchmaker_ticket,omitempty" pb:"22"`
	PartyTicket   *PartyTicket    `json:"party_matchmaker_ticket,omitempty" pb:"47"`
}

// Presence is a user's session on a stream.
type Presence struct {
	User     string `json:"user_id" pb:"1"`
	Session  string `json:"session_id" pb:"2"`
	Username string `json:"username" pb:"3"`
	// DisplayName is a Throng extension.
	DisplayName string `json:"display_name,omitempty" pb:"-"`
}

// ChannelPresence is a presence in a chat room.
type ChannelPresence struct {
	Presence
	Persistence bool `json:"persistence,omitempty" pb:"4"`
}

// StatusPresence is a presence with its status.
type StatusPresence struct {
	Presence
	Status string `json:"status" pb:"5,value"`
}

// Channel is the reply to channel_join.
type Channel struct {
	ID        string            `json:"id" pb:"1"`
	Presences []ChannelPresence `json:"presences,omitempty" pb:"2"`
	Self      ChannelPresence   `json:"self" pb:"3"`
	ChannelTarget
}

// Status is the reply to status_follow. It lists the users who are online.
type Status struct {
	// One SDK requires this field even if the list is empty.
	Presences []StatusPresence `json:"presences" pb:"1"`
}

// MatchState is the reply to match_create and match_join.
type MatchState struct {
	ID            string     `json:"match_id" pb:"1"`
	Authoritative bool       `json:"authoritative,omitempty" pb:"2"`
	Label         *string    `json:"label,omitempty" pb:"3,value"`
	Size          int        `json:"size,omitempty" pb:"4"`
	Presences     []Presence `json:"presences,omitempty" pb:"5"`
	Self          Presence   `json:"self" pb:"6"`
}

// PartyState is a party as one of its members sees it.
type PartyState struct {
	ID        string     `json:"party_id" pb:"1"`
	Open      bool       `json:"open,omitempty" pb:"2"`
	Hidden    bool       `json:"hidden,omitempty" pb:"3"`
	Size      int        `json:"max_size" pb:"4"` // one SDK requires this field even if it is 0
	Self      Presence   `json:"self" pb:"5"`
	Leader    Presence   `json:"leader" pb:"6"`
	Presences []Presence `json:"presences" pb:"7"`
	Label     string     `json:"label,omitempty" pb:"8"`
}

// PartyRequests is the party_join_request message.
type PartyRequests struct {
	ID        string     `json:"party_id" pb:"1"`
	Presences []Presence `json:"presences,omitempty" pb:"2"`
}

// Integer is an int64 that may be quoted in JSON.
type Integer int64

var errOpCode = errors.New("op_code is not a 64-bit integer")

// UnmarshalJSON implements json.Unmarshaler.
func (n *Integer) UnmarshalJSON(b []byte) error {
	parsed, err := strconv.ParseInt(strings.Trim(string(b), `"`), 10, 64)
	if err == nil {
		*n = Integer(parsed)
	} else if string(b) != "null" {
		return errOpCode
	}
	return nil
}
