package party

import (
	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/directory"
)

// The operations on parties.
var (
	// Create creates a party that the caller leads.
	Create = grid.Operation[*SettingsRequest, struct{}]{
		Kind: KindCreate, Name: "party.create", Write: true, OfSession: true,
		Decode: grid.DecodeNothing}
	// Join joins an open party, or asks the leader of a closed one.
	Join = grid.Operation[*Request, JoinReply]{
		Kind: KindJoin, Name: "party.join", Changes: true, OfSession: true,
		Decode: decodeJoinReply}
	// Leave leaves a party, or withdraws a join request.
	Leave = grid.Operation[*Request, struct{}]{
		Kind: KindLeave, Name: "party.leave", Write: true, Idempotent: true,
		OfSession: true, Frees: true, Priority: grid.Essential, Decode: grid.DecodeNothing}
	// Accept approves a join request.
	Accept = grid.Operation[*MemberRequest, struct{}]{
		Kind: KindAccept, Name: "party.accept", Changes: true,
		Decode: grid.DecodeNothing}
	// Remove takes a member out, or declines a request to join.
	Remove = grid.Operation[*MemberRequest, struct{}]{
		Kind: KindRemove, Name: "party.remove", Write: true, Frees: true,
		Decode: grid.DecodeNothing}
	// Promote makes a member the leader.
	Promote = grid.Operation[*MemberRequest, struct{}]{
		Kind: KindPromote, Name: "party.promote", Write: true,
		Decode: grid.DecodeNothing}
	// Update changes a party's settings, except for its size.
	Update = grid.Operation[*SettingsRequest, struct{}]{
		Kind: KindUpdate, Name: "party.update", Write: true,
		Decode: grid.DecodeNothing}
	// Close ends a party.
	Close = grid.Operation[*Request, struct{}]{
		Kind: KindClose, Name: "party.close", Write: true, Frees: true,
		Priority: grid.Essential, Decode: grid.DecodeNothing}
	// Get asks for a party, with its members.
	Get = grid.Operation[*Request, Party]{
		Kind: KindGet, Name: "party.get", Decode: Decode}
	// List lists parties that are not hidden. Each entry's Size is the maximum number of members.
	List = grid.Operation[*directory.Search, directory.Page]{
		Kind: KindList, Name: "party.list", Decode: directory.DecodePage}
)
