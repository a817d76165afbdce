package storage

import (
	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/record"
)

// Feature declares the storage feature.
var Feature = grid.Feature{
	Kinds:  0x0600,
	Scopes: "storage",
	Events: events,
	Ops: func(s grid.Services) []grid.Op {
		from, to := reader{s.Records}, writer{&s}
		put := Write.CommittedBy(prepareEach(prepareWrite), to.write)
		drop := Delete.CommittedBy(prepareEach(prepareDelete), to.remove)
		put.Reads, drop.Reads = changed, changed
		put.SharedReads, drop.SharedReads = laneHeads, laneHeads
		return []grid.Op{
			put, drop,
			Read.ServedDirectlyBy(readNames, from.read, appendReadReply),
			List.ServedBy(readList, from.list, AppendListReply),
		}
	},
	Tables:     []*record.Table{Objects, Public, journals, heads, changes, recent},
	DeleteUser: DeleteUser,
	Limits: []grid.Limit{{Bound: grid.StorageValueBytesBound, Max: ValueBytesMax,
		Default: ValueBytesDefault,
		Doc: "maximum `size` of a storage object's value; frame_bytes_max and " +
			"request_bytes_max also limit what players send"},
		{Bound: grid.TransactionBytesBound, Min: 8 << 20, Max: grid.TransactionBytesCeiling,
			Default: grid.TransactionBytesDefault,
			Doc: "maximum `size` of the data that one request stores, and of the storage objects " +
				"that it replaces or deletes; a player may replace or delete a quarter of this"}},
}

// The operations that write, read, delete and list storage objects.
var (
	Write = grid.Operation[*WriteRequest, WriteReply]{
		Kind: KindWrite, Name: "storage.write", Write: true,
		Decode: decodeWriteReply}
	Read = grid.Operation[*ReadRequest, ReadReply]{
		Kind: KindRead, Name: "storage.read", Decode: decodeReadReply}
	Delete = grid.Operation[*DeleteRequest, DeleteReply]{
		Kind: KindDelete, Name: "storage.delete", Write: true, Frees: true,
		Decode: decodeDeleteReply}
	List = grid.Operation[*ListRequest, ListReply]{
		Kind: KindList, Name: "storage.list", Decode: decodeListReply}
)
