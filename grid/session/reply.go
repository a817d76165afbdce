package session

import (
	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/pack"
)

// Reply decoders skip fields that a later version has appended.

// ListReply is a page of sessions. Encoding: [[session, …]], each [id, opened, attached, [stream,
// …]]. A page with fewer than ListMax sessions is the last.
//
//codec:generate decode=DecodeListReply
type ListReply struct {
	Sessions []Session `codec:"cap=ListMax"`
}

// Session is one session of a ListReply.
//
//codec:generate decode=decodeSession
type Session struct {
	ID       grid.SessionID
	Opened   int64    `codec:"uint=math.MaxInt64"` // µs since 1970, by the slot's clock
	Attached bool     // false while the session is disconnected and can be resumed
	Keys     []string `is:"stream" codec:"cap=StreamsMax"`
}

// TrackReply answers a TrackRequest or an UntrackRequest. Encoding: [stream].
//
//codec:generate append=appendEntered decode=DecodeTrackReply
type TrackReply struct {
	Key string `is:"stream"` // the stream key
}

// EndReply answers an EndRequest. Encoding: [ended].
//
//codec:generate decode=DecodeEndReply
type EndReply struct {
	Ended bool // false if the session did not exist
}

// JoinReply answers a JoinRequest or a LeaveRequest. Encoding: [sessions].
//
//codec:generate decode=DecodeJoinReply
type JoinReply struct {
	Sessions int `codec:"size"` // number of sessions that are now on the stream, or that left it
}

// OnlineReply answers an OnlineRequest. Encoding: [[user, …]].
//
//codec:generate append=appendOnline decode=DecodeOnlineReply
type OnlineReply struct {
	Users []grid.ID `codec:"user"` // the online users, in request order
}

// BoundReply describes a session's current state to its gateway, in answer to KindBound. It is
// encoded as [reason, [stream, …]], optionally followed by the fields Untold, Names and Shadowed.
//
//codec:generate decode=DecodeBoundReply required=1 order=Why,Keys,Untold,Names,Shadowed
type BoundReply struct {
	Why Reason // why the connection must close; Bound means that it can stay open
	// Keys lists the session's streams. It is nil if the server is too old to report them.
	Keys       []string `codec:"stream,cap=StreamsMax"`
	grid.Names          // the user's current username and display name
	Shadowed   bool
	// Untold is set if the user was renamed and the gateway has yet to acknowledge it with
	// KindKnows.
	Untold bool
}

// OpenReply answers an OpenRequest. Encoding: [session or nil, user or nil], optionally followed by
// Names and Shadowed.
//
//codec:generate decode=DecodeOpenReply required=1
type OpenReply struct {
	// Session is 0 if no session was opened. This happens if the account does not exist, or if its
	// user id differs from the requested id. In the second case, User holds the account's id.
	Session grid.SessionID `codec:"nil"`
	User    grid.ID        `codec:"user,nil"`
	grid.Names
	Shadowed bool
}

// ResumeReply answers a ResumeRequest. Encoding: [[stream, …]], optionally followed by Names and
// Shadowed.
//
//codec:generate decode=DecodeResumeReply required=1
type ResumeReply struct {
	Keys []string `codec:"stream,cap=StreamsMax"` // the session's streams
	grid.Names
	Shadowed bool
}

// DecodeAddresses decodes the reply to KindAddresses. Encoding: [[[session, gateway, connection
// number], …]].
func DecodeAddresses(in *pack.Cursor) (all []grid.Address, err error) {
	r, err := decodeAddressList(in)
	if err != nil {
		return nil, err
	}
	return r.all, nil
}

//codec:generate append=appendAddressList decode=decodeAddressList
type addressList struct {
	all []grid.Address `codec:"cap=SessionsPerUserMax"`
}

// calledAs holds a user's username, display name and shadow ban flag. They are encoded as optional
// fields at the end of replies to gateways.
type calledAs struct {
	grid.Names
	shadowed bool
}

// fields returns the number of fields in the encoding of c.
func (c calledAs) fields() int {
	if c.shadowed {
		return 2
	}
	return c.Names.Fields()
}

func (c calledAs) append(b []byte) []byte {
	if c.shadowed {
		return pack.AppendBool(c.Names.Append(b), true)
	}
	return c.Names.AppendLast(b)
}
