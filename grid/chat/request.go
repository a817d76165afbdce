package chat

import "github.com/thronggrid/throng/grid"

// The message kinds of chat requests, commands and queries.
const (
	KindSend    grid.Kind = 0x0401
	KindUpdate  grid.Kind = 0x0402
	KindRemove  grid.Kind = 0x0403
	KindSignal  grid.Kind = 0x0404 // relayed without going through the Raft log
	KindHistory grid.Kind = 0x0411
	KindInfo    grid.Kind = 0x0412
	KindSent    grid.Kind = 0x0413
	KindFind    grid.Kind = 0x0414

	// Internal queries that list one user's messages in a slot. kindSentHere lists all in-memory
	// messages, and kindSentUnarchived only the ones that are not archived yet.
	kindSentHere       grid.Kind = 0x0492
	kindSentUnarchived grid.Kind = 0x0493

	KindArchived grid.Kind = 0x0491 // an ArchivedRequest, sent by the archiver
	kindEvict    grid.Kind = 0x0494 // evicts or shrinks idle channels
	kindLoad     grid.Kind = 0x0495 // puts archived messages back into memory
	kindRecall   grid.Kind = 0x0496 // reloads an idle channel's recent messages; see Recall
	kindRelease  grid.Kind = 0x0497 // evicts channels for an import; see Release
	kindReleased grid.Kind = 0x0498 // queries whether channels are already evicted
	KindKeys     grid.Kind = 0x0499 // an internal query that lists a slot's channels for walk.Keys
	kindExpire   grid.Kind = 0x049a // removes a channel's old messages; see Expire
	kindExpiring grid.Kind = 0x049b // queries a slot's channels with old messages
)

// The kinds of pushes to the sessions on a stream.
const (
	KindMessage  grid.Kind = 0x04E1 // a MessageEvent for a new message
	KindChanged  grid.Kind = 0x04E2 // a MessageEvent for an update or removal
	KindSignaled grid.Kind = 0x04E3 // a SignalEvent, for a message that is not stored
	KindAt       grid.Kind = 0x04E4 // an AtEvent, with the channel's latest message number
	KindEnvelope grid.Kind = 0x04E5 // an EnvelopeEvent, with JSON for Nakama clients
)

// Each request has an Append method that encodes its fields, and a Fields method that counts them.
// The caller writes the array header, because it may add other fields. Key is the key of the
// channel's stream (grid.AppendKey), encoded on the wire as [kind, name].

// SendRequest sends a message to a channel. A player's session must be present on the stream.
//
//codec:generate request
type SendRequest struct {
	Key string `is:"stream"`
	// UTF-8, not empty, and by default up to ContentBytesMax bytes
	Content string `sdk:"required,json"`
}

// UpdateRequest replaces a message's content. Players may update their own messages while these are
// in memory. A backend may update any stored message.
//
//codec:generate request
type UpdateRequest struct {
	Key string `is:"stream"`
	Seq uint64 `sdk:"required"`
	// UTF-8, not empty, and by default up to ContentBytesMax bytes
	Content string `sdk:"required,json"`
	// ImportedID is optional. If the message is no longer in memory, the push that announces the
	// change carries this value as its Message.ImportedID. Only backends may set it.
	ImportedID grid.ID `codec:"omitempty"`
}

// RemoveRequest permanently removes a message's content. It has the same permissions as an update.
// Removing a message again has no effect. Moderators can read what a player has removed for a week.
//
//codec:generate request
type RemoveRequest struct {
	Key        string  `is:"stream"`
	Seq        uint64  `sdk:"required"`
	ImportedID grid.ID `codec:"omitempty"` // see UpdateRequest
}

// SignalRequest pushes a message to the sessions on a stream without storing it. The sender's
// session must be present on the stream.
//
//codec:generate request
type SignalRequest struct {
	Key string `is:"stream"`
	// UTF-8, not empty, and by default up to ContentBytesMax bytes
	Content string `sdk:"required,json"`
	// Time is an optional timestamp by which receivers can identify the signal.
	Time int64 `codec:"omitempty"`
	// Edits is 0 for a new signal. To replace an earlier signal from the same user, set it to that
	// signal's Time.
	Edits   int64 `codec:"omitempty"`
	Removes bool  `codec:"grouped"` // withdraws the earlier signal identified by Edits
}

// HistoryRequest reads a page of a channel's messages.
//
//codec:generate request
type HistoryRequest struct {
	Key string `is:"stream"`
	// From is the message number to start at, inclusive. 0 means the oldest message, or the newest
	// one if Backward is set.
	From uint64
	// Limit is the page size. The default and maximum is HistoryMessagesMax.
	Limit    int `codec:"default=HistoryMessagesMax"`
	Backward bool
}

// InfoRequest asks for the range of message numbers that a channel stores.
//
//codec:generate request
type InfoRequest struct {
	Key string `is:"stream"`
}
