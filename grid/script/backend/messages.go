package backend

import (
	"slices"

	"github.com/thronggrid/throng/grid/chat"
)

// ListedMessages is the set of messages that an export has listed. If a message is archived during
// the export, chat.Sent finds it both in memory and in the archive.
type ListedMessages map[messageID]bool

type messageID struct {
	channel string
	number  uint64
}

// Add adds a page of messages, and returns the ones that are new. It modifies the page.
func (l ListedMessages) Add(page []chat.SentMessage) []chat.SentMessage {
	return slices.DeleteFunc(page, func(m chat.SentMessage) bool {
		id := messageID{m.Key, m.Seq}
		repeated := l[id]
		l[id] = true
		return repeated
	})
}
