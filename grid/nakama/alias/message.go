package alias

import (
	"encoding/binary"
	"encoding/json"

	"github.com/cespare/xxhash/v2"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/chat"
)

// OfMessage returns a message's UUID, derived from its stream key and sequence number.
func OfMessage(key string, seq uint64) string { return MessageID(key, seq).String() }

// MessageID is like OfMessage, but does not format the UUID.
func MessageID(key string, seq uint64) (id grid.ID) {
	binary.BigEndian.PutUint64(id[:], xxhash.Sum64String(key))
	binary.BigEndian.PutUint64(id[8:], seq)
	return id
}

// Message returns the sequence number in a message ID, or 0 if the ID is not from this channel.
func Message(key, id string) (seq uint64) {
	parsed, err := grid.ParseID(id)
	if err != nil || binary.BigEndian.Uint64(parsed[:]) != xxhash.Sum64String(key) {
		return 0
	}
	return binary.BigEndian.Uint64(parsed[8:])
}

// BriefSeq returns a substitute sequence number for a chat message that is delivered but not
// stored, given its sender and its time in Unix microseconds. The result never equals the number of
// a stored message.
func BriefSeq(sender grid.ID, micros int64) uint64 {
	return briefBit | (xxhash.Sum64(sender[:]) + uint64(micros))
}

const briefBit = 1 << 63

// BriefTime recovers the timestamp of an unstored chat message from its substitute sequence number
// (see BriefSeq). It returns 0 for a stored message's number. The result is meaningful only if
// sender is the message's sender.
func BriefTime(sender grid.ID, seq uint64) (micros int64) {
	if seq&briefBit == 0 {
		return 0
	}
	return int64((seq - xxhash.Sum64(sender[:])) &^ briefBit)
}

// Brief converts a signal event to a chat.Message. Signals carry the chat messages that are not
// stored, and edits of those messages.
func Brief(e *chat.SignalEvent) *chat.Message {
	m := &chat.Message{Seq: BriefSeq(e.Sender, e.Time), Time: e.Time, Sender: e.Sender,
		Names: e.Names, Content: e.Content}
	if e.Edits != 0 {
		m.Seq, m.Revision, m.Removed = BriefSeq(e.Sender, e.Edits), 1, e.Removes
	}
	return m
}

// Nakama's codes for chat messages. System messages use the value of chat.Message.Note instead.
const (
	CodeSent    = 0
	CodeUpdated = 1
	CodeRemoved = 2
)

// Code returns the Nakama message code, such as CodeSent, to use when pushing a chat message to
// clients. History pages differ: they report edited messages as CodeSent.
func Code(m *chat.Message) int {
	switch {
	case m.Removed:
		return CodeRemoved
	case m.Revision > 0:
		return CodeUpdated
	}
	return int(m.Note)
}

// Content returns the content of a message, which is always a JSON object.
func Content(m *chat.Message) string {
	if m.Removed || m.Note > 0 {
		return "{}"
	}
	return Object(m.Content)
}

// Object returns content if it is a JSON object, and otherwise wraps it as {"text": content}.
func Object(content string) string {
	if grid.IsObject([]byte(content)) {
		return content
	}
	b, _ := json.Marshal(map[string]string{"text": content})
	return string(b)
}

// OfSender formats a sender's ID. Messages from a backend get the zero UUID.
func OfSender(id grid.ID) string { return SenderID(id).String() }

// SenderID is like OfSender, but does not format the UUID.
func SenderID(id grid.ID) grid.ID {
	if id == grid.ServersUser() {
		return grid.ID{}
	}
	return id
}
