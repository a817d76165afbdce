package leaderboard

import "github.com/thronggrid/throng/grid"

// The operations on boards.
var (
	Create = grid.Operation[*CreateRequest, CreateReply]{
		Op: grid.Op{Kind: KindCreate, Name: "board.create", Write: true, ServerOnly: true,
			Scope: "boards.manage"},
		Decode: DecodeCreateReply}
	Delete = grid.Operation[*DeleteRequest, DeleteReply]{
		Op: grid.Op{Kind: KindDelete, Name: "board.delete", Write: true, Frees: true,
			ServerOnly: true,
			Scope:      "boards.manage"},
		Decode: DecodeDeleteReply}
	Submit = grid.Operation[*SubmitRequest, SubmitReply]{
		Op:     grid.Op{Kind: KindSubmit, Name: "board.submit", Write: true},
		Decode: DecodeSubmitReply}
	Write = grid.Operation[*WriteRequest, WriteReply]{
		Op:     grid.Op{Kind: KindWrite, Name: "board.write", Write: true, Since: 2},
		Decode: DecodeWriteReply}
	Remove = grid.Operation[*RemoveRequest, RemoveReply]{
		Op:     grid.Op{Kind: KindRemove, Name: "board.remove", Write: true, Frees: true},
		Decode: DecodeRemoveReply}
	Info = grid.Operation[*InfoRequest, InfoReply]{
		Op: grid.Op{Kind: KindInfo, Name: "board.info"}, Decode: DecodeInfoReply}
	Page = grid.Operation[*PageRequest, PageReply]{
		Op: grid.Op{Kind: KindPage, Name: "board.page"}, Decode: DecodePageReply}
	Around = grid.Operation[*AroundRequest, PageReply]{
		Op: grid.Op{Kind: KindAround, Name: "board.around"}, Decode: DecodePageReply}
	Owners = grid.Operation[*OwnersRequest, PageReply]{
		Op: grid.Op{Kind: KindOwners, Name: "board.owners"}, Decode: DecodePageReply}
)
