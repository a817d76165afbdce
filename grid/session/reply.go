package session

import (
	"math"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/pack"
)

// Reply decoders skip fields that a later version has appended.

// ListReply answers a ListRequest: [[session, …]], at most ListMax of them, each
// [id, opened, attached, [stream, …]]. Fewer than ListMax are the last ones; else
// ask for those after the last.
type ListReply struct {
	Sessions []Session
}

// Session is one session of a ListReply.
type Session struct {
	ID       grid.SessionID
	Opened   int64    // µs since 1970, by the slot's clock
	Attached bool     // false: its connection was lost, and it waits to be resumed
	Keys     []string `is:"stream"`
}

// TrackReply answers a TrackRequest or an UntrackRequest: [stream].
type TrackReply struct {
	Key string `is:"stream"` // of the stream
}

// EndReply answers an EndRequest: [ended].
type EndReply struct {
	Ended bool // false: there was no such session
}

// JoinReply answers a JoinRequest or a LeaveRequest: [sessions].
type JoinReply struct {
	Sessions int // how many are on the stream now, or have left it
}

// OnlineReply answers an OnlineRequest: [[user, …]].
type OnlineReply struct {
	Users []grid.ID // who is online, in the order of the request
}

// BoundReply answers KindBound: [reason, [stream, …]], and behind it untold and the user's names,
// if there are any, and then true if the user is shadowed.
type BoundReply struct {
	Why Reason // Bound: the session is bound to the connection
	// Keys are those of the streams that the session is on. Nil: not known, because a server of an
	// earlier version has answered.
	Keys       []string
	grid.Names // what the user is called
	Shadowed   bool
	// Untold says that the gateway has to say that it knows the name, with KindKnows.
	Untold bool
}

// OpenReply answers an OpenRequest: [session or nil, user or nil], and the user's names, and then
// true if the user is shadowed.
type OpenReply struct {
	// Session is 0 if there is none: the account has another user id, User; or there is no account.
	Session grid.SessionID
	User    grid.ID
	grid.Names
	Shadowed bool
}

// ResumeReply answers a ResumeRequest: [[stream, …]], and the user's names, and then true if the
// user is shadowed.
type ResumeReply struct {
	Keys []string // of the streams that the session is on
	grid.Names
	Shadowed bool
}

// DecodeListReply reads a ListReply.
func DecodeListReply(in *pack.Cursor) (r ListReply, err error) {
	more := in.Fields(1)
	count := in.Array()
	r.Sessions = make([]Session, 0, min(count, ListMax))
	for range count {
		x, err := decodeSession(in)
		if err != nil {
			return r, err
		}
		r.Sessions = append(r.Sessions, x)
	}
	return r, in.End(more)
}

func decodeSession(in *pack.Cursor) (x Session, err error) {
	more := in.Fields(4)
	if x.ID, err = grid.ReadSession(in); err != nil {
		return x, err
	}
	x.Opened = int64(min(in.Uint(), math.MaxInt64))
	x.Attached = in.Bool()
	if x.Keys, err = decodeStreams(in); err != nil {
		return x, err
	}
	return x, in.End(more)
}

// DecodeTrackReply reads a TrackReply.
func DecodeTrackReply(in *pack.Cursor) (r TrackReply, err error) {
	more := in.Fields(1)
	if r.Key, err = decodeStream(in); err != nil {
		return r, err
	}
	return r, in.End(more)
}

// DecodeEndReply reads an EndReply.
func DecodeEndReply(in *pack.Cursor) (r EndReply, err error) {
	more := in.Fields(1)
	r = EndReply{Ended: in.Bool()}
	return r, in.End(more)
}

// DecodeJoinReply reads a JoinReply.
func DecodeJoinReply(in *pack.Cursor) (r JoinReply, err error) {
	more := in.Fields(1)
	r.Sessions = int(min(in.Uint(), math.MaxInt32))
	return r, in.End(more)
}

// DecodeOnlineReply reads an OnlineReply.
func DecodeOnlineReply(in *pack.Cursor) (r OnlineReply, err error) {
	more := in.Fields(1)
	for range in.Array() {
		user, err := grid.ReadUser(in)
		if err != nil {
			return r, err
		}
		r.Users = append(r.Users, user)
	}
	return r, in.End(more)
}

// DecodeBoundReply reads a BoundReply.
func DecodeBoundReply(in *pack.Cursor) (r BoundReply, err error) {
	more := in.Fields(1)
	r.Why = Reason(min(in.Uint(), math.MaxUint8))
	if more > 0 {
		more--
		if r.Keys, err = decodeStreams(in); err != nil {
			return r, err
		}
	}
	if more > 0 {
		more--
		r.Untold = in.Bool()
	}
	r.Names, r.Shadowed, err = readCalled(in, more)
	return r, err
}

// DecodeAddresses reads where the connections of a user's sessions are:
// [[[session, origin, conn], …]].
func DecodeAddresses(in *pack.Cursor) (all []grid.Address, err error) {
	more := in.Fields(1)
	if all, err = readAddresses(in); err != nil {
		return nil, err
	}
	return all, in.End(more)
}

func readAddresses(in *pack.Cursor) (all []grid.Address, err error) {
	n := in.Array()
	all = make([]grid.Address, 0, min(n, SessionsPerUserMax))
	for range n {
		more := in.Fields(3)
		var a grid.Address
		if a.Session, err = grid.ReadSession(in); err != nil {
			return nil, err
		}
		a.Origin, a.Conn = grid.Origin(in.Uint()), in.Uint()
		if err := in.End(more); err != nil {
			return nil, err
		}
		all = append(all, a)
	}
	return all, in.Err()
}

// DecodeOpenReply reads an OpenReply.
func DecodeOpenReply(in *pack.Cursor) (r OpenReply, err error) {
	more := in.Fields(1)
	if r.Session, err = sessionOrNil(in); err != nil || more == 0 {
		return r, err
	}
	if r.User, err = userOrNil(in); err != nil {
		return r, err
	}
	r.Names, r.Shadowed, err = readCalled(in, more-1)
	return r, err
}

// DecodeResumeReply reads a ResumeReply.
func DecodeResumeReply(in *pack.Cursor) (r ResumeReply, err error) {
	more := in.Fields(1)
	if r.Keys, err = decodeStreams(in); err != nil || more == 0 {
		return r, err
	}
	r.Names, r.Shadowed, err = readCalled(in, more)
	return r, err
}

func decodeStreams(in *pack.Cursor) ([]string, error) {
	n := in.Array()
	keys := make([]string, 0, min(n, StreamsMax))
	for range n {
		key, err := decodeStream(in)
		if err != nil {
			return keys, err
		}
		keys = append(keys, key)
	}
	return keys, in.Err()
}

func decodeStream(in *pack.Cursor) (string, error) {
	var room [1 + grid.StreamNameBytesMax]byte
	key, err := grid.ReadStream(in, room[:0])
	return string(key), err
}
