package nakama

import (
	"time"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/chat"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/nakama/alias"
)

var channelMethods = []Method{
	{Name: "ListChannelMessages", Route: "GET /v2/channel/{channel_id}",
		Handler: Handle(listMessages)},
}

// ChannelMessage is a chat message or its acknowledgement. The pb tags give the protobuf field
// numbers in a message, and the ack tags give them in an acknowledgement.
type ChannelMessage struct {
	Channel    string    `json:"channel_id" pb:"1" ack:"1"`
	ID         string    `json:"message_id" pb:"2" ack:"2"`
	Code       int       `json:"code" pb:"3,value" ack:"3,value"`
	Sender     string    `json:"sender_id,omitempty" pb:"4" ack:"-"`
	Username   string    `json:"username" pb:"5" ack:"4"`
	Content    string    `json:"content,omitempty" pb:"6" ack:"-"`
	Created    time.Time `json:"create_time" pb:"7" ack:"5"`
	Updated    time.Time `json:"update_time" pb:"8" ack:"6"`
	Persistent bool      `json:"persistent" pb:"9,value" ack:"7,value"`
	RoomName   string    `json:"room_name,omitempty" pb:"10" ack:"8"`
	GroupID    string    `json:"group_id,omitempty" pb:"11" ack:"9"`
	UserOne    string    `json:"user_id_one,omitempty" pb:"12" ack:"10"`
	UserTwo    string    `json:"user_id_two,omitempty" pb:"13" ack:"11"`
}

// NewChannelMessageAck builds the acknowledgement of the chat message numbered seq, on the stream
// with the given key. An acknowledgement has no sender ID or content.
func NewChannelMessageAck(key string, seq uint64, micros int64, username string) *ChannelMessage {
	at, target := exactTime(micros), NewChannelTarget(key)
	return &ChannelMessage{Channel: alias.OfChannel(key), ID: alias.OfMessage(key, seq),
		Username: username, Created: at, Updated: at, Persistent: true, RoomName: target.RoomName,
		GroupID: target.GroupID, UserOne: target.UserOne, UserTwo: target.UserTwo}
}

// NewChannelMessage converts a chat message for a push to clients.
func NewChannelMessage(key string, m *chat.Message) *ChannelMessage {
	s := NewChannelMessageAck(key, m.Seq, m.Time, m.Names.Username)
	s.Sender, s.Code, s.Content = alias.OfSender(m.Sender), alias.Code(m), alias.Content(m)
	if m.ImportedID != (grid.ID{}) {
		s.ID = m.ImportedID.String()
	}
	if m.Changed != 0 {
		s.Updated = time.UnixMicro(m.Changed).UTC()
	}
	return s
}

// NewListedMessage converts a chat message for a history page. History pages give an edited message
// the code CodeSent instead of CodeUpdated.
func NewListedMessage(key string, m *chat.Message) *ChannelMessage {
	out := NewChannelMessage(key, m)
	if out.Code == alias.CodeUpdated {
		out.Code = alias.CodeSent
	}
	return out
}

// ChannelTarget names the room, the group or the two users that a channel belongs to.
type ChannelTarget struct {
	RoomName string `json:"room_name,omitempty" pb:"4"`
	GroupID  string `json:"group_id,omitempty" pb:"5"`
	UserOne  string `json:"user_id_one,omitempty" pb:"6"`
	UserTwo  string `json:"user_id_two,omitempty" pb:"7"`
}

// NewChannelTarget returns the room name, group ID or two user IDs that a chat channel's stream key
// contains.
func NewChannelTarget[T string | []byte](key T) ChannelTarget {
	name := string(key[1:])
	switch grid.StreamKind(key[0]) {
	case grid.StreamGroup:
		return ChannelTarget{GroupID: grid.ID([]byte(name)).String()}
	case grid.StreamDirect:
		return ChannelTarget{UserOne: grid.ID([]byte(name[:16])).String(),
			UserTwo: grid.ID([]byte(name[16:])).String()}
	}
	return ChannelTarget{RoomName: name}
}

// historyMax is the maximum number of messages in one reply.
const historyMax = 100

type listMessagesRequest struct {
	ChannelID  string `json:"channel_id" pb:"1"`
	Forward    *bool  `json:"forward" pb:"3,value"`
	pagination `pb:"limit=2,cursor=4"`
}

type messageList struct {
	Messages  []ChannelMessage `json:"messages,omitempty" pb:"1"`
	Next      string           `json:"next_cursor,omitempty" pb:"2"`
	Prev      string           `json:"prev_cursor,omitempty" pb:"3"`
	Cacheable string           `json:"cacheable_cursor,omitempty" pb:"4"`
}

func listMessages(c *Call, q *listMessagesRequest) (out messageList, err error) {
	limit, err := checkLimit(q.Limit, 1, historyMax)
	if err != nil {
		return out, err
	}
	key, ok := alias.Channel(q.ChannelID)
	if !ok {
		return out, invalid("Invalid channel ID.")
	}
	r := alias.HistoryRequest{Channel: q.ChannelID, Key: key, Limit: limit, Cursor: q.Cursor,
		Forward: valueOr(q.Forward, true)}
	r.Ask = func(r *chat.HistoryRequest) (chat.HistoryReply, error) {
		reply, err := do(c, chat.History, r)
		return reply, historyError(key, err)
	}
	page, err := r.Read()
	return messageList{convertAll(page.Messages, func(m *chat.Message) ChannelMessage {
		listed := NewListedMessage(key, m)
		listed.Content = normalize(listed.Content)
		return *listed
	}), page.Next, page.Prev, page.Cacheable}, err
}

// historyError returns "not found" if the caller may not read a direct or group channel, as Nakama
// does.
func historyError(key string, err error) error {
	switch code, kind := fault.CodeOf(err), grid.StreamKind(key[0]); {
	case err == nil, code == fault.Unavailable, code >= fault.Internal:
	case kind == grid.StreamDirect:
		return invalid("Channel not found.")
	case kind == grid.StreamGroup:
		return invalid("Group not found.")
	}
	return err
}
