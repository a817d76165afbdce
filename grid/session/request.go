package session

import (
	"crypto/sha256"
	"encoding/binary"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/pack"
)

// The kinds of this feature's requests, commands and queries. Sessions.Apply also handles
// presence.KindDropped and presence.KindCopied.
const (
	KindList    grid.Kind = 0x0201
	KindTrack   grid.Kind = 0x0202
	KindUntrack grid.Kind = 0x0203
	KindEnd     grid.Kind = 0x0204
	KindJoin    grid.Kind = 0x0205
	KindLeave   grid.Kind = 0x0206
	KindOnline  grid.Kind = 0x0207
	KindEnter   grid.Kind = 0x0208
	KindEnding  grid.Kind = 0x0209

	// Commands from gateways to a user's slot. Each body starts with the user id.
	KindOpen    grid.Kind = 0x0281
	KindResume  grid.Kind = 0x0282
	KindConfirm grid.Kind = 0x0283
	KindDetach  grid.Kind = 0x0284
	// KindBound queries whether a session is still attached to a given connection. The reply also
	// has the session's streams and the user's current names. The body is a ConfirmRequest, and the
	// reply is a BoundReply.
	KindBound grid.Kind = 0x0285
	// KindAddresses queries the gateway and connection of each of a user's connected sessions. The
	// body is a call.UserQuery. DecodeAddresses decodes the reply.
	KindAddresses grid.Kind = 0x0286
	// KindRemovals queries how often a session has been removed from streams that require
	// permission. The body is a removalsQuery.
	KindRemovals grid.Kind = 0x0287
	// KindNaming queries whether any gateway has yet to acknowledge a rename. The body is a
	// call.UserQuery, and the reply a call.BoolReply.
	KindNaming grid.Kind = 0x0288
	// KindKnows acknowledges a rename. Its body is a KnowsRequest.
	KindKnows grid.Kind = 0x0289
	// KindOnceKnown asks a user's slot to forward a message to another slot, if all of the user's
	// gateways have acknowledged the latest rename; see SendOnceKnown.
	KindOnceKnown grid.Kind = 0x028a
	// KindRelease detaches or ends a user's sessions on exited gateways. Its body is a
	// ReleaseRequest.
	KindRelease grid.Kind = 0x028d
	// kindHasSeat queries whether a user is in a match or party, or was in it when one of the
	// user's sessions ended. The body is a leaveBody, and the reply a call.BoolReply.
	kindHasSeat grid.Kind = 0x028c
	// KindAdmit is sent by another slot to put a session on a stream; see AdmitCommand.
	KindAdmit grid.Kind = 0x028e
	// KindSeek tells a user's slot that a session is waiting to join a party. If the session has
	// ended, the party's slot receives a presence.LeaveRequest. The body is a leaveBody.
	KindSeek grid.Kind = 0x028f
	// kindDisconnect ends a session unless it can be resumed; see Disconnect.
	kindDisconnect grid.Kind = 0x0292
	// kindDismiss is like KindLeave, with an Ending.
	kindDismiss grid.Kind = 0x0294
	// kindDeparture queries why a session has left a match.
	kindDeparture grid.Kind = 0x0295
)

// Requests that a gateway creates are sent to the user's slot unchanged. Requests from clients are
// first validated and converted to command bodies; see prepare.go.

// ListRequest lists a user's sessions, oldest first.
//
//codec:generate request command read=.decode required=0
type ListRequest struct {
	// defaults to the caller; only a backend may name another user
	User grid.ID `codec:"user,nil"`
	// last session of the previous page; 0 for the first page
	After grid.SessionID `codec:"nil"`
}

// TrackRequest joins a stream or updates the session's status on it: [stream, status]. The status
// of a hidden session is encoded as the boolean true. The Track operation accepts only streams that
// need no permission. The Enter operation is slower and accepts any stream.
//
//codec:generate request
type TrackRequest struct {
	Key string `is:"stream"` // the stream key
	// at most presence.StatusBytesMax bytes of UTF-8
	Status string `codec:"presence.status,with=Hidden"`
	Hidden bool   // receive the stream's pushes without being visible to others
}

// UntrackRequest ends the session's presence on a stream, if it has one.
//
//codec:generate request
type UntrackRequest struct {
	Key string `is:"stream"` // the stream key
}

// JoinRequest adds one or all of a user's sessions to a stream, or updates their status. Only a
// backend may send it.
//
//codec:generate request
type JoinRequest struct {
	User    grid.ID
	Session grid.SessionID `codec:"nil"` // 0 means all sessions of the user
	Key     string         `is:"stream"` // the stream key
	// UTF-8 text, limited by the server's status_bytes_max
	Status string `codec:"presence.status,with=Hidden"`
	Hidden bool   // receive the stream's pushes without being visible to others
}

// LeaveRequest removes one or all of a user's sessions from a stream. Only a backend may send it.
//
//codec:generate request
type LeaveRequest struct {
	User    grid.ID
	Session grid.SessionID `codec:"nil"` // 0 means all sessions of the user
	Key     string         `is:"stream"` // the stream key
}

// EndRequest ends a session.
//
//codec:generate request read=.decode required=0
type EndRequest struct {
	Session grid.SessionID `codec:"nil"` // defaults to the calling session
	// defaults to the caller; only a backend may name another user
	User grid.ID `codec:"user,nil"`
}

// OnlineRequest asks which of the given users are online. A backend sees every user with a session.
// Players see only users who are on their own status stream.
//
//codec:generate request read=readOnline
type OnlineRequest struct {
	Users []grid.ID `codec:"grid.users=OnlineMax" sdk:"required"` // at most OnlineMax
}

// Secret is the hash of the secret with which a session is resumed.
type Secret [16]byte

// SecretOf returns the first half of the secret's SHA-256 hash.
func SecretOf(secret []byte) Secret {
	sum := sha256.Sum256(secret)
	return Secret(sum[:])
}

// TokenID builds a token's id from the issuing session's id and eight random bytes. A refresh
// token is sent in that session's welcome message, so a client that uses the token must have
// received the message.
func TokenID(in grid.SessionID, random [8]byte) (id grid.ID) {
	binary.BigEndian.PutUint64(id[:], uint64(in))
	copy(id[8:], random[:])
	return id
}

// IssuedIn returns the session in which the token with this id was issued.
func IssuedIn(id *grid.ID) grid.SessionID {
	return grid.SessionID(binary.BigEndian.Uint64(id[:]))
}

// OpenRequest opens a session, or returns the one already opened from the same connection.
//
// It is encoded as an array of the fields below, in order. Login takes two elements (ID and
// Version), and a zero Spend or Left is encoded as nil. Unused trailing fields are omitted.
type OpenRequest struct {
	User   grid.ID
	Origin grid.Origin // the gateway that the client is connected to
	Conn   uint64      // the connection number on that gateway
	Secret Secret      // hash of the secret needed to resume the session
	Server bool        // the session belongs to a backend
	// Spend is the id of the refresh token to consume, or zero. SpendUntil is the token's expiry in
	// Unix microseconds. If the token already opened a session that the client never confirmed,
	// that session is ended.
	Spend      grid.ID
	SpendUntil int64
	Known      Known // how the user was authenticated; commands of level 1 omit it
	Login      Login // the login that issued the client's token; set only if Known == ByLogin
	// Single allows the player only one login at a time; see single.go.
	Single bool
	// Left is the id of the client's previous session, if the client is reconnecting automatically
	// but cannot resume. It is 0 for a new login, and is used only if EndsOthers is true.
	Left grid.SessionID
	Only Only
	// Grant is the grant of the token or linked identity, if Known == ByAccount.
	Grant  grid.Grant
	Status Status
}

// Status selects whether and how a new session joins its user's status stream.
type Status uint8

// The values of Status.
const (
	NoStatus Status = iota
	Hidden          // the user does not appear online
	Shown
)

//codec:generate append=appendGrantField decode=decodeGrantField
type grantField struct {
	grid.Grant `codec:"inline"`
}

// Login identifies the HTTP login that issued a token.
type Login struct {
	ID      grid.ID
	Version uint64 // the account version when the token was issued
}

// Known describes how a gateway authenticated the user of a new session.
type Known uint8

// The ways in which a gateway can authenticate a user.
const (
	ByNothing Known = iota // the user's account is not checked
	// ByIdentity means that the user id was derived from a login identity. The account linked to
	// that identity may have a different id.
	ByIdentity
	ByAccount // the user id came from an account lookup or a token
	ByLogin   // the user id came from a login token that still needs a revocation check
)

// Fields is the number of fields that Append appends.
func (r *OpenRequest) Fields() int {
	switch {
	case r.Status != NoStatus:
		return 15
	case r.Grant != grid.Grant{}:
		return 14
	case r.Only != 0:
		return 13
	case r.Single:
		return 12
	case r.Known == ByLogin:
		return 10
	case r.Known != ByNothing:
		return 8
	}
	return 7
}

// Append appends the fields of the request.
func (r *OpenRequest) Append(b []byte) []byte {
	b = pack.AppendBytes(b, r.User[:])
	b = pack.AppendUint(b, uint64(r.Origin))
	b = pack.AppendUint(b, r.Conn)
	b = pack.AppendBytes(b, r.Secret[:])
	b = pack.AppendBool(b, r.Server)
	b = pack.AppendInt(grid.AppendWhom(b, r.Spend), r.SpendUntil)
	n := r.Fields()
	if n > 7 {
		b = pack.AppendUint(b, uint64(r.Known))
	}
	if n > 8 {
		b = pack.AppendUint(pack.AppendBytes(b, r.Login.ID[:]), r.Login.Version)
	}
	if n > 10 {
		b = appendSession(pack.AppendBool(b, r.Single), r.Left)
	}
	if n > 12 {
		b = pack.AppendUint(b, uint64(r.Only))
	}
	if n > 13 {
		b = appendGrantField(b, grantField{r.Grant})
	}
	if n > 14 {
		b = pack.AppendUint(b, uint64(r.Status))
	}
	return b
}

// ResumeRequest binds a session to another connection:
// [user, session, origin, conn, secret, next, refresh or nil, refresh until, grant, move, rejoins].
// The last five may be missing.
//
//codec:generate request command required=6
type ResumeRequest struct {
	User    grid.ID `codec:"user"`
	Session grid.SessionID
	Origin  grid.Origin // the gateway that the client is connected to
	Conn    uint64      // the connection number on that gateway
	Secret  Secret      `codec:"secret"` // hash of the secret that the client presented
	Next    Secret      `codec:"secret"` // hash of the new secret, for the next resume
	// Refresh is the refresh token that authenticated the client, if any. It must be valid and is
	// not consumed. RefreshUntil is its expiry in Unix microseconds.
	Refresh      grid.ID `codec:"user,nil"`
	RefreshUntil int64   `codec:"grouped"`
	// Grant is the grant of the token that authenticated the client, if any.
	Grant grid.Grant `codec:"omitempty"`
	// Move, if set, makes this a move, which fails unless the session has this Fingerprint.
	Move uint64 `codec:"omitempty"`
	// Rejoins keeps the session away in its authoritative matches, until it joins one.
	Rejoins bool `codec:"omitempty"`
}

// ConfirmRequest reports that the client received the welcome message after opening or resuming a
// session. It invalidates the previous resume secret and the refresh token that opened the session.
// Its reply is empty.
//
//codec:generate request command
type ConfirmRequest struct {
	User    grid.ID `codec:"user"`
	Session grid.SessionID
	Origin  grid.Origin // the gateway that the client is connected to
	Conn    uint64      // the connection number on that gateway
}

// DetachRequest reports that a connection has closed. Its session can be resumed during the grace
// period. The reply is [whether it had a session].
//
//codec:generate request command
type DetachRequest struct {
	User   grid.ID     `codec:"user"`
	Origin grid.Origin // the gateway that the client was connected to
	Conn   uint64      // the connection number on that gateway
	Grace  int64       // grace period in microseconds, up to GraceMax
	// Stops means that the gateway has closed the connection because it is stopping.
	Stops bool `codec:"omitempty"`
}

// appendSession appends a session id, or msgpack nil if the id is 0.
func appendSession(b []byte, id grid.SessionID) []byte {
	if id == 0 {
		return pack.AppendNil(b)
	}
	return grid.AppendSession(b, id)
}
