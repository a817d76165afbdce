package notification

import (
	"context"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/record"
)

// Message kinds of the client requests.
const (
	KindList     grid.Kind = 0x0901
	KindDelete   grid.Kind = 0x0902
	KindSend     grid.Kind = 0x0903
	KindGet      grid.Kind = 0x0904
	KindEdit     grid.Kind = 0x0905
	KindWithdraw grid.Kind = 0x0906
)

// The client operations on notifications. Players can access only their own notifications.
var (
	List = grid.Operation[*ListRequest, ListReply]{
		Kind: KindList, Name: "notification.list", Decode: decodeListReply}
	Delete = grid.Operation[*DeleteRequest, DeleteReply]{
		Kind: KindDelete, Name: "notification.delete", Write: true, Frees: true,
		Decode: decodeDeleteReply}
	Send = grid.Operation[*SendRequest, SendReply]{
		Kind: KindSend, Name: "notification.send", Changes: true, ServerOnly: true,
		Decode: decodeSendReply}
	Get = grid.Operation[*GetRequest, GetReply]{
		Kind: KindGet, Name: "notification.get", ServerOnly: true,
		Decode: decodeGetReply}
	Edit = grid.Operation[*EditRequest, EditReply]{
		Kind: KindEdit, Name: "notification.edit", Write: true, ServerOnly: true,
		Decode: decodeEditReply}
	Withdraw = grid.Operation[*WithdrawRequest, WithdrawReply]{
		Kind: KindWithdraw, Name: "notification.withdraw", Write: true, Frees: true,
		ServerOnly: true, Since: 3,
		Decode: decodeWithdrawReply}
)

// Feature registers notifications with a node.
var Feature = grid.Feature{
	Kinds: 0x0900,
	Pushes: []grid.PushType{
		grid.PushOf[notified](KindNotified, "notification.notified", "all sessions of a user"),
	},
	Scopes: "social",
	Events: events,
	Since:  2,
	Ops: func(s grid.Services) []grid.Op {
		drop := Delete.CommittedBy(prepareDelete, remove)
		change := grid.Committed(Edit, prepareEdit, edit)
		drop.Reads, drop.SharedReads = grid.Reading(removeReads), rosterReads
		change.Reads = grid.Reading(editReads)
		list := func(ctx context.Context, c *grid.Caller, r *ListRequest) (ListReply, error) {
			s.Tasks.Await(ctx, c)
			page, err := reader{s.Records, s.Calls}.list(ctx, c, r)
			if err == nil {
				err = useCurrentNames(ctx, s.Calls, page.Notifications)
			}
			return page, err
		}
		return []grid.Op{
			List.ServedBy(readList, list, appendListReply),
			drop,
			Send.ServedBy(readSend, sender{&s}.send, appendSendReply),
			Get.ServedBy(readGet, reader{s.Records, s.Calls}.get, appendGetReply),
			change,
			grid.Committed(Withdraw, prepareWithdraw, withdraw),
		}
	},
	Tables: []*record.Table{
		Table, Counts, broadcastsTable, rosterTable, marksTable, copiesTable},
	DeleteUser: DeleteUser,
}
