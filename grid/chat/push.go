package chat

import (
	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/pack"
)

// MessageEvent announces a new or changed message. If a changed message is no longer in the
// server's memory, its Time, Sender and Session are zero.
//
//codec:generate append=.Append decode=DecodeMessageEvent
type MessageEvent struct {
	Key     string  `codec:"stream"` // the stream's key
	Message Message `codec:"message"`
}

// SignalEvent is a message that is pushed but never stored. Trailing fields after content are
// omitted if empty. SignalRequest explains Time, Edits and Removes.
//
//codec:generate append=.Append decode=DecodeSignalEvent
type SignalEvent struct {
	Key        string `codec:"stream"` // the stream's key
	Session    grid.SessionID
	Sender     grid.ID `codec:"user"`
	Content    string
	grid.Names `codec:"omitempty"` // the sender's username and display name
	Time       int64               `codec:"omitempty"`
	// Time of the earlier signal that this one replaces, or 0
	Edits   int64 `codec:"omitempty"`
	Removes bool  `codec:"grouped"`
}

// AtEvent announces the numbers of a channel's latest message and of its latest edit or removal. A
// client that has received only lower numbers has missed a push. Trailing fields after Last are
// omitted if they are zero.
//
//codec:generate append=.Append decode=DecodeAtEvent
type AtEvent struct {
	Key    string `codec:"stream"` // the stream's key
	Last   uint64
	Change uint64 `codec:"omitempty"` // the number of the latest update or removal, or 0
	// Loaded is set if the channel has just been loaded from the archive. All its messages then
	// predate the joins of its current members, so no member has missed a push.
	Loaded bool `codec:"omitempty"`
}

// EnvelopeEvent carries a JSON envelope from a script to clients that use Nakama's protocol:
// [stream, envelope]. Other clients ignore it.
//
//codec:generate append=.Append decode=DecodeEnvelopeEvent
type EnvelopeEvent struct {
	Key      string `codec:"stream"` // the stream's key
	Envelope string
}

// NumbersOf returns the message number and revision from an encoded MessageEvent. The revision is 0
// if the message was never changed.
func NumbersOf(body []byte) (message, change uint64) {
	in := pack.NewCursor(body)
	in.Array()
	in.Skip() // skip the stream field
	in.Array()
	message = in.Uint()
	in.Skip() // skip the time field
	return message, in.Uint()
}

// SignalBy returns a signal (an unstored message) with the caller c as its sender.
func SignalBy(c *grid.Caller, key, content string, time int64) *SignalEvent {
	return &SignalEvent{Key: key, Session: c.Session, Sender: c.User, Names: c.Names,
		Content: content, Time: time}
}

// Announce pushes the sequence numbers of a channel's latest message and latest edit to the given
// gateways. It implements grid.AnnouncedState.
func (c *Channels) Announce(t *grid.Turn, key []byte, to []uint32) {
	if last, change := c.Last(key); last > 0 {
		at := AtEvent{Key: string(key), Last: last, Change: change}
		t.Effects.PushNodes(t, to, key, KindAt, at.Append(t.Effects.Begin()))
	}
}
