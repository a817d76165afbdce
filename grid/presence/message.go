package presence

import (
	"cmp"
	"unicode/utf8"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/pack"
)

// The outbox messages between a user's slot (package session) and the slots of the user's streams.
const (
	KindEnter grid.Kind = 0x0381 // an EnterRequest, sent to the stream's slot
	KindLeave grid.Kind = 0x0382 // a LeaveRequest, sent to the stream's slot
	// KindDropped tells a user's slot that a stream rejected one of the user's sessions. Its body
	// is a DroppedRequest, which package session handles.
	KindDropped grid.Kind = 0x0291
	// KindCopy asks a status stream's former slot for a presence. The user's slot gets the answer
	// as KindCopied. Both bodies are an EnterRequest.
	KindCopy   grid.Kind = 0x0383
	KindCopied grid.Kind = 0x0293
	// KindPartyAway passes a party the EnterRequest that has changed a member's Away flag.
	KindPartyAway grid.Kind = 0x0D84
)

// Keys and statuses in decoded messages alias the body.

// EnterRequest adds or updates a session's presence on a stream: [key, session, user, origin, conn,
// status]. The username and display name may follow. The status is encoded as nil if HasStatus is
// false, and as the boolean true if the presence is hidden.
//
//codec:generate request command decode=.decode read=.read
type EnterRequest struct {
	Key     []byte `codec:"rawKey"` // the stream key
	Session grid.SessionID
	User    grid.ID     `codec:"user"`
	Origin  grid.Origin // the gateway that the session is connected to
	Conn    uint64      // the connection to which the join confirmation is pushed
	Status  []byte      `codec:"newStatus,with=HasStatus+Hidden"`
	// HasStatus is false if the session only moved to another gateway. The presence must then
	// already exist. It keeps its status, and other members are not notified.
	HasStatus bool
	// Hidden hides the presence from other members. If it is set, HasStatus must be true and Status
	// is ignored.
	Hidden     bool
	grid.Names `codec:"omitempty,view"` // the user's current username and display name
	Mode       Mode                     `codec:"omitempty"`
	// Away marks a disconnected session in a match or party.
	Away bool `codec:"omitempty"`
}

// Mode selects a variant of an EnterRequest.
type Mode uint8

// The variants of an EnterRequest.
const (
	Listing Mode = iota + 1 // also push the stream's first members (KindFirstPage)
	Opening                 // push no confirmation, because the session is only being opened
	Copying                 // add a copy of a presence, unless a newer one is here
	Moving                  // push no confirmation, because the session has missed nothing
)

// Decode reads the request from its n encoded fields.
func (r *EnterRequest) Decode(in *pack.Cursor, n int) error {
	return cmp.Or(r.read(in, n), in.End(max(0, n-9)))
}

func (r *EnterRequest) validate() error { return r.Names.Check() }

func appendNewStatus(b, status []byte, has, hidden bool) []byte {
	if !has {
		return pack.AppendNil(b)
	}
	return AppendStatus(b, status, hidden)
}

func readNewStatus(in *pack.Cursor) (status []byte, has, hidden bool, err error) {
	if has = !in.Nil(); has {
		status, hidden, err = ReadStatus(in)
	}
	return status, has, hidden, err
}

// LeaveRequest ends a session's presence on a stream, if it has one:
// [key, session].
//
//codec:generate request command decode=.decode read=.read
type LeaveRequest struct {
	Key     []byte `codec:"rawKey"` // the stream key
	Session grid.SessionID
	Silent  bool `codec:"omitempty"` // notify nobody
}

// Decode reads the request from its n encoded fields.
func (r *LeaveRequest) Decode(in *pack.Cursor, n int) error {
	return cmp.Or(r.read(in, n), in.End(max(0, n-3)))
}

// DroppedRequest reports that a stream rejected a session.
//
// The user's slot must respond with a LeaveRequest. A second join by the same session may have
// succeeded while this message was in flight, and that presence would otherwise leak. If there is
// no such presence, the LeaveRequest has no effect.
//
//codec:generate request command decode=.decode read=.read
type DroppedRequest struct {
	User    grid.ID `codec:"user"`
	Session grid.SessionID
	Key     []byte `codec:"rawKey"` // the stream key
	Code    fault.Code
	Message string // error message to pass on to the client
}

// Decode reads the request from its n encoded fields.
func (r *DroppedRequest) Decode(in *pack.Cursor, n int) error {
	return cmp.Or(r.read(in, n), in.End(max(0, n-5)))
}

func (r *DroppedRequest) validate() error {
	if r.Code == 0 || r.Code > fault.Unauthenticated {
		return fault.New(fault.InvalidArgument, "there is no error code %d: use 1 to %d",
			r.Code, fault.Unauthenticated)
	}
	return nil
}

// AppendStatus encodes a presence's status string, or the boolean true if the presence is
// hidden.
//
//protocol:wire any
func AppendStatus[T []byte | string](b []byte, status T, hidden bool) []byte {
	if hidden {
		return pack.AppendBool(b, true)
	}
	return pack.AppendString(b, status)
}

// ReadStatus reads and validates a presence's status, or the marker of a hidden presence. The
// returned status aliases the input.
func ReadStatus(in *pack.Cursor) (status []byte, hidden bool, err error) {
	if in.Kind() == pack.KindBool {
		if hidden = in.Bool(); !hidden {
			err = fault.New(fault.InvalidArgument, "the status false: send text, "+
				"or true to be hidden")
		}
		return nil, hidden, err
	}
	status = in.String()
	if err = cmp.Or(in.Err(), checkText(pack.View(status))); err != nil {
		return nil, false, err
	}
	return status, false, nil
}

// errStatus returns the error for a status that is too long. The error text must never change,
// because all replicas store it as the request's result and some may run an older release.
func errStatus(bytes, most int) error {
	return fault.OverLimit("a status of %d bytes: use up to %d", bytes, most)
}

// CheckStatus limits a status to 512 bytes while the feature level is below 2, to match older
// releases.
func CheckStatus(t *grid.Turn, status []byte) error {
	const most = 512
	if t.FeatureLevel < 2 && len(status) > most {
		return errStatus(len(status), most)
	}
	return nil
}

// CheckShortStatus limits a status to StatusBytesMax.
func CheckShortStatus(status []byte) error {
	if len(status) > StatusBytesMax {
		return errStatus(len(status), StatusBytesMax)
	}
	return nil
}

// checkText validates the status of a visible presence.
func checkText(status string) error {
	switch {
	case len(status) > StatusBytesCeiling:
		return errStatus(len(status), StatusBytesCeiling)
	case !utf8.ValidString(status):
		return fault.New(fault.InvalidArgument, "the status %q is not UTF-8: send text", status)
	}
	return nil
}

// readRawKey reads and validates a raw stream key.
func readRawKey(in *pack.Cursor) ([]byte, error) {
	key := in.Bytes()
	return key, cmp.Or(in.Err(), grid.CheckKey(key))
}
