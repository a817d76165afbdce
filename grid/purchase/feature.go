package purchase

import (
	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/event"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/pack"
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
		Op:     grid.Op{Kind: KindRecord, Name: "purchase.record", Write: true, ServerOnly: true},
		Decode: decodeRecordReply}
	List = grid.Operation[*ListRequest, ListReply]{
		Op:     grid.Op{Kind: KindList, Name: "purchase.list", ServerOnly: true},
		Decode: decodeListReply}
	Deliver = grid.Operation[*DeliverRequest, struct{}]{
		Op:     grid.Op{Kind: KindDeliver, Name: "purchase.deliver", Write: true, ServerOnly: true},
		Decode: grid.DecodeNothing}
)

// level is the feature level that introduced purchases.
const level = 3

// Feature declares the purchase feature.
var Feature = grid.Feature{
	Kinds:  0x3100,
	Scopes: "wallets",
	Since:  level,
	Events: []*event.Type{purchaseChanged, subscriptionChanged},
	Ops: func(s grid.Services) []grid.Op {
		save := atLevel(&s, grid.Committed(Record, prepareRecord(&s), recorder{&s}.commit))
		mark := atLevel(&s, grid.Committed(Deliver, unchanged, commitDeliver))
		save.Reads, mark.Reads = grid.Reading(recordReads), grid.Reading(deliverReads)
		list := List.ServedBy(readList, reader{s.Records}.list, appendListReply)
		return []grid.Op{save, list, mark}
	},
	Tables: []*record.Table{
		Purchases, Subscriptions, deliveries, unacknowledged, tasks, marks, tokens},
	DeleteUser: deleteUser,
}

var errLevel = fault.New(fault.FailedPrecondition,
	"purchases need feature level %d: run 'throng admin finalise'", level)

// unchanged prepares a write whose command is the request itself.
func unchanged[T any](_ *grid.Caller, request T) (T, error) { return request, nil }

// atLevel makes a write fail with errLevel, before its request is read, below the feature's level.
func atLevel(s *grid.Services, op grid.Op) grid.Op {
	prepare := op.Prepare
	op.Prepare = func(c *grid.Caller, in *pack.Cursor, n int, out []byte) (_, _ []byte, _ error) {
		if !s.AtLevel(level) {
			return nil, out, errLevel
		}
		return prepare(c, in, n, out)
	}
	return op
}
