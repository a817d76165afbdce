package purchase

import (
	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/event"
	"github.com/thronggrid/throng/grid/record"
)

// The message kinds of purchase requests.
const (
	KindRecord  grid.Kind = 0x3101
	KindList    grid.Kind = 0x3102
	KindDeliver grid.Kind = 0x3103
)

// The purchase operations, which are only for backends and scripts.
var (
	Record = grid.Operation[*RecordRequest, RecordReply]{
		Kind: KindRecord, Name: "purchase.record", Write: true, ServerOnly: true,
		Decode: decodeRecordReply}
	List = grid.Operation[*ListRequest, ListReply]{
		Kind: KindList, Name: "purchase.list", ServerOnly: true,
		Decode: decodeListReply}
	Deliver = grid.Operation[*DeliverRequest, struct{}]{
		Kind: KindDeliver, Name: "purchase.deliver", Write: true, ServerOnly: true,
		Decode: grid.DecodeNothing}
)

// Feature declares the purchase feature.
var Feature = grid.Feature{
	Kinds:  0x3100,
	Scopes: "wallets",
	Since:  3,
	Events: []*event.Type{purchaseChanged, subscriptionChanged},
	Ops: func(s grid.Services) []grid.Op {
		save := grid.Committed(Record, recorder{&s}.prepare, commitRecord)
		mark := grid.Committed(Deliver, unchanged, commitDeliver)
		save.Reads, mark.Reads = grid.Reading(recordReads), grid.Reading(deliverReads)
		list := List.ServedBy(readList, reader{s.Records}.list, appendListReply)
		return []grid.Op{save, list, mark}
	},
	Tables: []*record.Table{
		Purchases, Subscriptions, deliveries, unacknowledged, tasks, marks, tokens},
	DeleteUser: deleteUser,
	Steps:      unendedSteps,
}

// unchanged prepares a write whose command is the request itself.
func unchanged[T any](_ *grid.Caller, request T) (T, error) { return request, nil }
