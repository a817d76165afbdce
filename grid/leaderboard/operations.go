package leaderboard

import "github.com/thronggrid/throng/grid"

// The operations on boards.
var (
	Create = grid.Operation[*CreateRequest, CreateReply]{
		Kind: KindCreate, Name: "board.create", Write: true, ServerOnly: true,
		Scope:  "boards.manage",
		Decode: DecodeCreateReply}
	Delete = grid.Operation[*DeleteRequest, DeleteReply]{
		Kind: KindDelete, Name: "board.delete", Write: true, Frees: true,
		ServerOnly: true,
		Scope:      "boards.manage",
		Decode:     DecodeDeleteReply}
	Submit = grid.Operation[*SubmitRequest, SubmitReply]{
		Kind: KindSubmit, Name: "board.submit", Write: true,
		Decode: DecodeSubmitReply}
	Write = grid.Operation[*WriteRequest, WriteReply]{
		Kind: KindWrite, Name: "board.write", Write: true, Since: 2,
		Decode: DecodeWriteReply}
	Remove = grid.Operation[*RemoveRequest, RemoveReply]{
		Kind: KindRemove, Name: "board.remove", Write: true, Frees: true,
		Decode: DecodeRemoveReply}
	Info = grid.Operation[*InfoRequest, InfoReply]{
		Kind: KindInfo, Name: "board.info", Decode: DecodeInfoReply}
	Page = grid.Operation[*PageRequest, PageReply]{
		Kind: KindPage, Name: "board.page", Decode: DecodePageReply}
	Around = grid.Operation[*AroundRequest, PageReply]{
		Kind: KindAround, Name: "board.around", Decode: DecodePageReply}
	Owners = grid.Operation[*OwnersRequest, PageReply]{
		Kind: KindOwners, Name: "board.owners", Decode: DecodePageReply}
)
