package game

import (
	"cmp"
	"slices"
	"strconv"
	"time"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/chat"
	"github.com/thronggrid/throng/grid/core/call"
	"github.com/thronggrid/throng/grid/core/walk"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/netio/admin/route"
)

// The routes for chat messages, whether they are in memory or archived.
var (
	ListMessages = route.New(route.Spec{Name: "message.list", Pattern: "GET /admin/messages",
		Doc: "Read a channel's history", Scope: route.SocialRead}, listMessages)
	PlayerMessages = route.New(route.Spec{Name: "player.messages",
		Pattern: "GET /admin/players/messages", Doc: "List a player's chat messages",
		Scope: route.SocialRead}, playerMessages)
	RemoveMessage = route.New(route.Spec{Name: "message.remove",
		Pattern: "POST /admin/messages/remove", Doc: "Remove a chat message",
		Scope: route.SocialWrite, Changes: true}, removeMessage)

	messageRoutes = route.List(ListMessages, PlayerMessages, RemoveMessage)
)

// MessageRequest names a chat message.
type MessageRequest struct {
	ChannelRequest
	Seq uint64 `json:"seq,string" audit:"target"` // the message's number in its channel
}

// ChatMessage is the JSON form of a chat.Message.
type ChatMessage struct {
	MessageRequest
	ChannelTitle string    `json:"channel_title,omitempty"` // only in a player's list
	Sender       route.ID  `json:"sender_id,omitzero"`      // zero for a backend or deleted player
	Username     string    `json:"username"`                // at the time of sending
	Time         time.Time `json:"time"`
	Content      string    `json:"content"`
	Event        string    `json:"event,omitempty"` // a group's event, such as "joined"
	Edited       bool      `json:"edited"`
	Removed      bool      `json:"removed"`
	Shadowed     bool      `json:"shadowed"` // hidden from other players by a shadow ban
}

func chatMessage(key string, m *chat.Message) ChatMessage {
	x := ChatMessage{Username: m.Username, Time: timeOf(m.Time), Content: m.Content,
		Edited: m.Revision > 0 && !m.Removed, Removed: m.Removed, Shadowed: m.Shadowed}
	x.Channel, x.Seq = grid.StreamText([]byte(key)), m.Seq
	if m.Sender != grid.ServersUser() {
		x.Sender = route.ID(m.Sender)
	}
	if events := m.Note.Words(); m.Note > 0 && int(m.Note) < len(events) {
		x.Event = events[m.Note]
	}
	return x
}

// MessagesRequest asks for a channel's messages, newest first. The cursor is the number of the
// first message to return.
type MessagesRequest struct {
	ChannelRequest
	route.Page
}

// MessageList is a page of messages.
type MessageList struct {
	Messages []ChatMessage `json:"messages"`
	Cursor   string        `json:"cursor,omitempty"`
}

func listMessages(c *route.Call, q *MessagesRequest) (list MessageList, _ error) {
	key, badKey := q.key()
	from, err := numberCursor(q.Cursor)
	if err = cmp.Or(badKey, err); err != nil {
		return list, err
	}
	page, err := route.Do(c, chat.History,
		&chat.HistoryRequest{Key: key, From: from, Limit: q.Limit, Backward: true})
	for _, m := range slices.Backward(page.Messages) {
		list.Messages = append(list.Messages, chatMessage(key, &m))
	}
	if len(page.Messages) > 0 && page.Messages[0].Seq > max(page.First, 1) {
		list.Cursor = strconv.FormatUint(page.Messages[0].Seq-1, 10)
	}
	return list, err
}

func readMessage(c *route.Call, key string, seq uint64) (*chat.Message, error) {
	page, err := route.Do(c, chat.History, &chat.HistoryRequest{Key: key, From: seq, Limit: 1})
	if err != nil {
		return nil, err
	} else if len(page.Messages) == 0 || page.Messages[0].Seq != seq {
		return nil, fault.New(fault.NotFound, "the channel has no message %d", seq)
	}
	return &page.Messages[0], nil
}

func playerMessages(c *route.Call, q *PlayerPageRequest) (MessageList, error) {
	sent, cursor, err := walkPage(q, func(r *walk.Request) ([]chat.SentMessage, []byte, error) {
		page, err := route.Do(c, chat.Sent, r)
		return page.Messages, page.Next, err
	})
	if err != nil {
		return MessageList{}, err
	}
	// Read each message from its channel, because the archive may not have a recent removal yet.
	all, err := fetchEach(sent, func(s chat.SentMessage) (x ChatMessage, _ error) {
		m, err := readMessage(c, s.Key, s.Seq)
		if err == nil {
			x = chatMessage(s.Key, m)
			x.ChannelTitle = channelTitle(c, s.Key)
		}
		return x, err
	})
	return MessageList{all, cursor}, err
}

func removeMessage(c *route.Call, q *MessageRequest) (done route.Empty, _ error) {
	key, err := q.key()
	if err != nil {
		return done, err
	}
	m, err := readMessage(c, key, q.Seq)
	if err != nil {
		return done, err
	}
	c.Detail("sender_id", route.ID(m.Sender))
	c.Detail("player", m.Username)
	_, err = call.Do(c, c.Calls, chat.Speaker(grid.ID{}, grid.Names{}), chat.Remove,
		&chat.RemoveRequest{Key: key, Seq: q.Seq, ImportedID: m.ImportedID})
	return done, err
}
