package chat

import (
	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/pack"
)

// unknownCommand is the prefix of the error for an unknown command. Replicas store this text, so it
// must not change.
const unknownCommand = "chat has no command"

// Feature registers chat with a node. Package history provides the archive.
var Feature = grid.Feature{
	Kinds: 0x0400,
	Pushes: []grid.PushType{
		grid.PushOf[MessageEvent](KindMessage, "chat.message", "all on S"),
		grid.PushOf[MessageEvent](KindChanged, "chat.changed", "all on S"),
		grid.PushOf[SignalEvent](KindSignaled, "chat.signal", "all on S"),
		grid.PushOf[AtEvent](KindAt, "chat.at", "all on S who may have lost pushes"),
		grid.PushOf[EnvelopeEvent](KindEnvelope, "chat.envelope", "all on S, or some of them"),
	},
	Scopes: "social",
	Events: events,
	Lacks:  unknownCommand,
	Ops: func(s grid.Services) []grid.Op {
		return append(opsOf(&s), serveSent(&sentReader{s.Calls, s.Archive}),
			serveFind(s.Archive))
	},
	Internal: []grid.Op{
		{Kind: KindArchived, Name: "chat.archived", Write: true, Idempotent: true},
		{Kind: kindEvict, Name: "chat.evict", Write: true, Idempotent: true,
			Since: 3},
		{Kind: kindRecall, Name: "chat.recall", Write: true, Idempotent: true, Frees: true,
			Since: 3},
		{Kind: kindRelease, Name: "chat.release", Write: true, Idempotent: true,
			Since: 3},
		{Kind: kindLoad, Name: "chat.load", Write: true, Idempotent: true,
			Since: 3},
		{Kind: kindExpire, Name: "chat.expire", Write: true, Idempotent: true, Frees: true,
			Since: expiryLevel},
		{Kind: kindRecover, Name: "chat.recover", Write: true, Idempotent: true, Frees: true,
			Since: recoverLevel},
	},
	State:  grid.StateOf(New, Decode),
	Things: [2]string{"channels", "messages"},
	Limits: []grid.Limit{
		{Bound: grid.ContentBytesBound, Doc: "maximum `size` of a chat message or signal",
			Default: ContentBytesMax, Max: ImportedBytesMax},
		{Bound: grid.ChannelsBound, Of: "channels",
			Doc: "maximum `number` of chat channels with messages on the node, including " +
				"evicted ones"},
		{Bound: grid.TailBytesBound, Max: KeepBytesMax, Min: KeepBytesMin, Default: TailBytes,
			Doc: "`size` of a room's in-memory history; older messages are read from the " +
				"archive, and their senders can no longer edit them. A new value takes effect " +
				"with the room's next message"},
	},
	Subject: grid.Subject{Name: "channel", Key: (*pack.Cursor).Bytes,
		Text: grid.ChannelName},
}
