package session

import (
	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/pack"
)

// Reply decoders skip fields that a later version has appended.

// ListReply is a page of sessions. Encoding: [[session, …]], each [id, opened, attached, [stream,
// …]]. A page with fewer than ListMax sessions is the last.
//
//codec:generate reply decode=DecodeListReply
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

// TrackReply answers a TrackRequest or an UntrackRequest.
//
//codec:generate reply decode=DecodeTrackReply
type TrackReply struct {
	Key string `is:"stream"` // the stream key
}

// EndReply answers an EndRequest.
//
//codec:generate reply decode=DecodeEndReply
type EndReply struct {
	Ended bool // false if the session did not exist
}

// JoinReply answers a JoinRequest or a LeaveRequest.
//
//codec:generate reply decode=DecodeJoinReply
type JoinReply struct {
	Sessions int `codec:"size"` // number of sessions that are now on the stream, or that left it
}

// OnlineReply answers an OnlineRequest.
//
//codec:generate append=appendOnline decode=DecodeOnlineReply
type OnlineReply struct {
	Users []grid.ID `codec:"user"` // the online users, in request order
}

// BoundReply describes a session's current state to its gateway, in answer to KindBound. It is
// encoded as [reason, [stream, …]], optionally followed by Untold, Names, Shadowed, MutedUntil
// and Unfollows.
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
	Untold     bool
	MutedUntil int64
	Unfollows  []Unfollow `codec:"cap=UnfollowsPerSlotMax"` // the connection's recent ones
}

// OpenReply answers an OpenRequest. Encoding: [session or nil, user or nil], optionally followed by
// Names, Shadowed and MutedUntil.
//
//codec:generate decode=DecodeOpenReply required=1
type OpenReply struct {
	// Session is 0 if no session was opened. This happens if the account does not exist, or if its
	// user id differs from the requested id. In the second case, User holds the account's id.
	Session grid.SessionID `codec:"nil"`
	User    grid.ID        `codec:"user,nil"`
	grid.Names
	Shadowed   bool
	MutedUntil int64
}

// ResumeReply answers a ResumeRequest. Encoding: [[stream, …]], optionally followed by Names,
// Shadowed and MutedUntil.
//
//codec:generate decode=DecodeResumeReply required=1
type ResumeReply struct {
	Keys []string `codec:"stream,cap=StreamsMax"` // the session's streams
	grid.Names
	Shadowed   bool
	MutedUntil int64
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

//codec:generate reply
type addressList struct {
	all []grid.Address `codec:"cap=SessionsPerUserMax"`
}

// The following types encode replies of the same formats as their exported counterparts, but
// without allocating.

// resumed encodes a ResumeReply.
//
//codec:generate append=appendResumed
type resumed struct {
	streams  streams
	calledAs `codec:"inline"`
}

// stillBound encodes the BoundReply of a connection that can stay open.
//
//codec:generate append=appendStillBound
type stillBound struct {
	why       Reason
	streams   streams
	untold    bool `codec:"omitempty"`
	calledAs  `codec:"inline"`
	unfollows []Unfollow `codec:"omitempty"`
}

// opened encodes an OpenReply that has more than the session id.
//
//codec:generate append=appendOpenedAs
type opened struct {
	session  grid.SessionID `codec:"nil"`
	user     grid.ID        `codec:"nil"`
	calledAs `codec:"inline"`
}

// listed encodes a Session.
//
//codec:generate append=appendListed
type listed struct {
	id       grid.SessionID
	opened   int64
	attached bool
	streams  streams
}

// calledAs holds the optional fields at the end of replies to gateways.
type calledAs struct {
	grid.Names `codec:"omitempty"`
	shadowed   bool  `codec:"omitempty"`
	mutedUntil int64 `codec:"omitempty"`
}

func newCalledAs(users grid.Users, user grid.ID, names grid.Names) calledAs {
	return calledAs{names, users.Shadowed(user), users.MutedUntil(user)}
}
