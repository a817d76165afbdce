package game

import (
	"cmp"
	"encoding/json"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/account"
	"github.com/thronggrid/throng/grid/chat"
	"github.com/thronggrid/throng/grid/core/walk"
	"github.com/thronggrid/throng/netio/admin/route"
)

// PlayerMessagesRequest asks for a player's stored messages in order of time.
type PlayerMessagesRequest struct {
	PlayerPageRequest
	NewestFirst bool `json:"newest_first,omitempty"`
	// a part of the text, ignoring case and accents
	Text    string    `json:"text,omitempty"`
	Channel string    `json:"channel,omitempty"` // a part of the channel, such as "direct"
	Since   time.Time `json:"since,omitzero"`
	Until   time.Time `json:"until,omitzero"`
}

// jsonString matches a string in JSON text.
var jsonString = regexp.MustCompile(`"(?:[^"\\]|\\.)*"`)

// unescaped returns a message's content with JSON's escapes replaced.
func unescaped(content string) string {
	return jsonString.ReplaceAllStringFunc(content, func(text string) string {
		_ = json.Unmarshal([]byte(text), &text) // an invalid string stays as it is
		return text
	})
}

func (q *PlayerMessagesRequest) matches(m *chat.SentMessage, foldedText string) bool {
	at := timeOf(m.Time)
	return !at.Before(q.Since) && (q.Until.IsZero() || at.Before(q.Until)) &&
		(q.Channel == "" || strings.Contains(grid.StreamText([]byte(m.Key)), q.Channel)) &&
		(q.Text == "" || strings.Contains(account.Fold(unescaped(m.Content)), foldedText))
}

// playerMessages reads all of a player's messages for each page, because the archive orders them by
// channel. It keeps only one page in memory.
func playerMessages(c *route.Call, q *PlayerMessagesRequest) (list MessageList, _ error) {
	after, err := decodeCursor(q.Cursor)
	position := func(m chat.SentMessage) string {
		if q.NewestFirst {
			m.Time, m.Seq = ^m.Time, ^m.Seq
		}
		return fmt.Sprintf("%016x%016x%s", uint64(m.Time), m.Seq, m.Key)
	}
	page, text := map[string]chat.SentMessage{}, account.Fold(q.Text)
	var order []string
	r := &walk.Request{User: grid.ID(q.User)}
	for more := true; more && err == nil; more = r.Cursor != nil {
		var sent chat.SentReply
		sent, err = route.Do(c, chat.Sent, r)
		for _, m := range sent.Messages {
			if at := position(m); at > string(after) && q.matches(&m, text) &&
				(grid.StreamKind(m.Key[0]) == grid.StreamRoom || c.Actor.Has(route.PrivateRead)) {
				page[at] = m
			}
		}
		order, r.Cursor = slices.Sorted(maps.Keys(page)), sent.Next
		for ; len(order) > q.Limit; order = order[:len(order)-1] {
			delete(page, order[len(order)-1])
			list.Cursor = encodeCursor([]byte(order[q.Limit-1]))
		}
	}
	if err != nil {
		return list, err
	}
	// Read each message from its channel, because the archive may not have a recent removal yet.
	list.Messages, err = fetchEach(order, func(at string) (x ChatMessage, _ error) {
		key := page[at].Key
		m, err := readMessage(c, key, page[at].Seq)
		if err == nil {
			x = chatMessage(key, m)
			x.ChannelTitle = channelTitle(c, key)
		}
		return x, err
	})
	return list, cmp.Or(err, addEarlier(c, list.Messages))
}

// RemoveMessagesRequest removes up to route.PageMax messages that one player has sent.
type RemoveMessagesRequest struct {
	User     route.ID         `json:"user_id" audit:"target"`
	Messages []MessageRequest `json:"messages"`
}

// removeMessages checks all messages before it removes any. After a failure it can be repeated.
func removeMessages(c *route.Call, q *RemoveMessagesRequest) (done route.Empty, _ error) {
	if n := len(q.Messages); n == 0 || n > route.PageMax {
		return done, invalid("name 1 to %d messages", route.PageMax)
	}
	_, _ = affected(c, q.User) // only for the audit entry
	c.Detail("count", len(q.Messages))
	c.Detail("messages", strings.Join(convert(q.Messages,
		func(m MessageRequest) string { return fmt.Sprintf("%s/%d", m.Channel, m.Seq) }), ","))
	found := make([]chat.SentMessage, len(q.Messages))
	for i, name := range q.Messages {
		key, err := name.key(c)
		if err != nil {
			return done, err
		}
		m, err := readMessage(c, key, name.Seq)
		if err != nil {
			return done, err
		} else if m.Sender != grid.ID(q.User) {
			return done, invalid("message %d in %.128q is not from this player", m.Seq,
				name.Channel)
		}
		found[i] = chat.SentMessage{Key: key, Message: *m}
	}
	c.Unchanged(!slices.ContainsFunc(found, func(m chat.SentMessage) bool { return !m.Removed }))
	for _, m := range found {
		if err := remove(c, m.Key, &m.Message); err != nil {
			return done, err
		}
	}
	return done, nil
}
