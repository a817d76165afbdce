package notification

import (
	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/pack"
)

// Notification is a message to a user. It is encoded as [id or nil, subject, content, code, sender
// or nil, created, persistent].
//
//codec:generate row append=.append decode=.decode
type Notification struct {
	ID      grid.ID `codec:"nil"`   // generated if zero
	Subject string  `doc:"subject"` // a sentence for the player
	Content string  `doc:"content"` // a JSON object, for the game
	// Code is the notification's type. Games use positive codes. Negative codes, such as CodeChat,
	// are built in.
	Code    int     `doc:"code"`
	Sender  grid.ID `codec:"user,nil" doc:"sender,user,nil"` // zero if sent by the server
	Created int64   `doc:"created"`                          // µs since 1970; set by Add if zero
	// stored until deleted; otherwise only online users receive it
	Persistent bool
}

// KindNotified is the push that delivers notifications to all sessions of a user. DecodeEvent
// decodes its body.
const KindNotified grid.Kind = 0x09E1

//codec:generate append=appendNotified decode=decodeNotified
type notified struct{ all []Notification }

// Event encodes n as the body of the push that delivers it.
func (n *Notification) Event() []byte { return appendNotified(nil, notified{[]Notification{*n}}) }

// DecodeEvent returns the notifications in a KindNotified push. Encoding: [[notification, …]].
func DecodeEvent(in *pack.Cursor) (all []Notification, err error) {
	push, err := decodeNotified(in)
	return push.all, err
}

// IsGameCode reports whether a game may send a notification with this code. Nakama leaves -2000 to
// -1000 to libraries.
func IsGameCode(code int) bool { return code > 0 || code >= -2000 && code <= -1000 }

// Check validates a notification from a backend.
func (n *Notification) Check() error {
	switch {
	case n.Subject == "":
		return fault.New(fault.InvalidArgument, "a notification needs a subject")
	case !IsGameCode(n.Code):
		return fault.New(fault.InvalidArgument,
			"notification code %d is reserved; use one above 0", n.Code)
	case !grid.IsObject([]byte(n.Content)):
		return fault.New(fault.InvalidArgument, "content must be a JSON object")
	}
	return grid.CheckText("subject", n.Subject)
}
