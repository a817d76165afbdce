package session

import (
	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/pack"
)

const (
	// KindRefused tells a session that a stream rejected or removed it. Its body is a Refused.
	KindRefused grid.Kind = 0x02E2
	// KindEnded tells a session's latest gateway to close its connection. Encoding: [reason].
	KindEnded grid.Kind = 0x02F1
	// KindMoved tells a session's gateway that another caller added the session to a stream or
	// removed it. Its body is a Moved.
	KindMoved grid.Kind = 0x02F2
	// KindNamed tells a session's gateway that the user was renamed. Encoding: []. The gateway then
	// fetches the new username and display name with a KindBound query.
	KindNamed grid.Kind = 0x02F3
)

// Moved reports that a session was added to or removed from a stream. On is true if the session was
// added.
//
//codec:generate append=appendMoved decode=DecodeMoved
type Moved struct {
	Key string `codec:"stream"` // the stream key
	On  bool
	At  int64 `codec:"omitempty"` // Unfollow.At, if the slot remembers this as an unfollow
}

// Refused tells a session that a stream rejected or removed it.
//
//codec:generate reply decode=DecodeRefused
type Refused struct {
	Key     string `codec:"stream"` // the stream key
	Code    fault.Code
	Message string // a sentence for the game's developer
	Reason  string `codec:"omitempty"` // a stable name for the cause, such as "match.finished"
	Result  string `codec:"omitempty"` // the result that the handler of an ended match has set
}

// Reason is the reason for closing a session's connection.
type Reason uint8

// The reasons for closing a connection, as sent to gateways in a KindEnded push.
const (
	Bound    Reason = 0 // the connection stays open
	Replaced Reason = 1 // the session was resumed from another connection
	Ended    Reason = 2 // the session was ended, or its grace period expired
	MadeRoom Reason = 3 // the session was ended because its user opened too many sessions
	Detached Reason = 4 // the session waits to be resumed from another connection
	// Elsewhere means that the player logged in elsewhere, and only one login is allowed.
	Elsewhere Reason = 5
	Banned    Reason = 6 // the player was banned
)

// closing is the body of a KindEnded push.
//
//codec:generate append=appendClosing decode=decodeClosing
type closing struct{ why Reason }

// DecodeEnded reads the close reason from a KindEnded push. An unknown reason is returned as it is.
func DecodeEnded(in *pack.Cursor) (Reason, error) {
	r, err := decodeClosing(in)
	return r.why, err
}
