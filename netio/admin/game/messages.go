package game

import (
	"cmp"
	"slices"
	"strconv"
	"time"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/chat"
	"github.com/thronggrid/throng/grid/chat/revision"
	"github.com/thronggrid/throng/grid/core/call"
	"github.com/thronggrid/throng/grid/core/jsonform"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/netio/admin/route"
)

// The routes for chat messages, whether they are in memory or archived.
var (
	ListMessages = route.New(route.Spec{Name: "message.list", Pattern: "GET /admin/messages",
		Doc: "Read a channel's history", Scope: route.SocialRead}, listMessages)
	PlayerMessages = route.New(route.Spec{Name: "player.messages",
		Pattern: "GET /admin/players/messages", Doc: "List a player's chat messages",
		Scope: route.SocialRead, Slow: true}, playerMessages)
	RemoveMessage = route.New(route.Spec{Name: "message.remove",
		Pattern: "POST /admin/messages/remove", Doc: "Remove a chat message",
		Scope: route.SocialWrite, Changes: true}, removeMessage)
	RemoveMessages = route.New(route.Spec{Name: "player.remove_messages",
		Pattern: "POST /admin/players/messages/remove",
		Doc:     "Remove several of a player's messages",
		Scope:   route.SocialWrite, Changes: true, Slow: true, BodyBytes: 1 << 20}, removeMessages)

	messageRoutes = route.List(ListMessages, PlayerMessages, RemoveMessage, RemoveMessages)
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
	// Earlier holds what the sender wrote before editing or removing the message, oldest first. It
	// needs the scope reports.read.
	Earlier       []string `json:"earlier,omitempty"`
	SenderDeleted bool     `json:"sender_deleted,omitempty"`
	Event         string   `json:"event,omitempty"` // a group's event, such as "joined"
	Edited        bool     `json:"edited"`
	Removed       bool     `json:"removed"`
	Shadowed      bool     `json:"shadowed"` // hidden from other players by a shadow ban
}

func chatMessage(key string, m *chat.Message) ChatMessage {
	x := ChatMessage{Username: m.Username, Time: timeOf(m.Time), Content: m.Content,
		Edited: m.Revision > 0 && !m.Removed, Removed: m.Removed, Shadowed: m.Shadowed}
	x.Channel, x.Seq = grid.StreamText([]byte(key)), m.Seq
	if m.Sender != grid.ServersUser() {
		x.Sender, x.SenderDeleted = route.ID(m.Sender), m.Sender == grid.ID{}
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
	key, badKey := q.key(c)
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
	return list, cmp.Or(err, addEarlier(c, list.Messages))
}

// addEarlier adds the earlier texts to the messages that were edited or removed.
func addEarlier(c *route.Call, all []ChatMessage) (err error) {
	texts := map[route.ID]revision.List{}
	for i := 0; i < len(all) && err == nil && c.Actor.Has(route.ReportsRead); i++ {
		m := &all[i]
		if !m.Edited && !m.Removed || m.Sender == (route.ID{}) {
			continue
		}
		if _, known := texts[m.Sender]; !known {
			texts[m.Sender], err = revision.By(c, c.Calls, grid.ID(m.Sender))
		}
		key, _ := jsonform.ParseStream(m.Channel)
		m.Earlier = texts[m.Sender].Of(key, m.Seq)
	}
	return err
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

func removeMessage(c *route.Call, q *MessageRequest) (done route.Empty, _ error) {
	key, err := q.key(c)
	if err != nil {
		return done, err
	}
	m, err := readMessage(c, key, q.Seq)
	if err != nil {
		return done, err
	}
	c.Detail("sender_id", route.ID(m.Sender))
	c.Detail("player", m.Username)
	c.Unchanged(m.Removed)
	return done, remove(c, key, m)
}

func remove(c *route.Call, key string, m *chat.Message) error {
	_, err := call.Do(c, c.Calls, chat.Speaker(grid.ID{}, grid.Names{}), chat.Remove,
		&chat.RemoveRequest{Key: key, Seq: m.Seq, ImportedID: m.ImportedID})
	return err
}
