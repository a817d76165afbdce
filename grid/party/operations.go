package party

import (
	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/directory"
)

// The operations on parties.
var (
	Create = grid.Operation[*SettingsRequest, struct{}]{
		Op: grid.Op{Kind: KindCreate, Name: "party.create", Write: true}, Decode: decodeNothing}
	Join = grid.Operation[*Request, JoinReply]{
		Op: grid.Op{Kind: KindJoin, Name: "party.join", Changes: true}, Decode: decodeJoinReply}
	Leave = grid.Operation[*Request, struct{}]{
		Op: grid.Op{Kind: KindLeave, Name: "party.leave", Write: true, Idempotent: true,
			Frees: true}, Decode: decodeNothing}
	Accept = grid.Operation[*MemberRequest, struct{}]{
		Op: grid.Op{Kind: KindAccept, Name: "party.accept", Changes: true}, Decode: decodeNothing}
	Remove = grid.Operation[*MemberRequest, struct{}]{
		Op:     grid.Op{Kind: KindRemove, Name: "party.remove", Write: true, Frees: true},
		Decode: decodeNothing}
	Promote = grid.Operation[*MemberRequest, struct{}]{
		Op: grid.Op{Kind: KindPromote, Name: "party.promote", Write: true}, Decode: decodeNothing}
	Update = grid.Operation[*SettingsRequest, struct{}]{
		Op: grid.Op{Kind: KindUpdate, Name: "party.update", Write: true}, Decode: decodeNothing}
	Close = grid.Operation[*Request, struct{}]{
		Op:     grid.Op{Kind: KindClose, Name: "party.close", Write: true, Frees: true},
		Decode: decodeNothing}
	Get = grid.Operation[*Request, Party]{
		Op: grid.Op{Kind: KindGet, Name: "party.get"}, Decode: Decode}
	// List lists parties that are not hidden. The size of each is the most members.
	List = grid.Operation[*directory.Search, directory.Page]{
		Op: grid.Op{Kind: KindList, Name: "party.list"}, Decode: directory.DecodePage}
)
