package session

import "github.com/thronggrid/throng/grid"

// The operations on sessions, and on the streams that they are on.
var (
	List = grid.Operation[*ListRequest, ListReply]{
		Kind: KindList, Name: "session.list", Decode: DecodeListReply}
	End = grid.Operation[*EndRequest, EndReply]{
		Kind: KindEnd, Name: "session.end", Write: true, Idempotent: true,
		Frees: true, Priority: grid.Essential, Decode: DecodeEndReply}
	Track = grid.Operation[*TrackRequest, TrackReply]{
		Kind: KindTrack, Name: "presence.track", Write: true, Idempotent: true,
		OfSession: true, Decode: DecodeTrackReply}
	// Enter is like `presence.track`, but also works on streams that are only for members.
	Enter = grid.Operation[*TrackRequest, TrackReply]{
		Kind: KindEnter, Name: "presence.enter", Changes: true, Since: 2,
		OfSession: true, Decode: DecodeTrackReply}
	Untrack = grid.Operation[*UntrackRequest, TrackReply]{
		Kind: KindUntrack, Name: "presence.untrack", Write: true, Idempotent: true,
		Frees: true, OfSession: true, Priority: grid.Essential, Decode: DecodeTrackReply}
	// GetEnding returns why the caller was recently removed from a match or party.
	GetEnding = grid.Operation[*EndingRequest, Refused]{
		Kind: KindEnding, Name: "presence.ending", Since: grid.AwayLevel,
		OfSession: true, Decode: DecodeRefused}
	Join = grid.Operation[*JoinRequest, JoinReply]{
		Kind: KindJoin, Name: "session.join", Write: true, Idempotent: true,
		ServerOnly: true, Since: 2, Decode: DecodeJoinReply}
	Leave = grid.Operation[*LeaveRequest, JoinReply]{
		Kind: KindLeave, Name: "session.leave", Write: true, Idempotent: true,
		Frees: true, ServerOnly: true, Since: 2, Decode: DecodeJoinReply}
	Online = grid.Operation[*OnlineRequest, OnlineReply]{
		Kind: KindOnline, Name: "session.online", Decode: DecodeOnlineReply}
)
