package profile

import (
	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/account"
	"github.com/thronggrid/throng/grid/event"
	"github.com/thronggrid/throng/grid/record"
)

// The message kinds of profile requests.
const (
	KindGet    grid.Kind = 0x0701
	KindUpdate grid.Kind = 0x0702
	KindMerge  grid.Kind = 0x0703
)

// The operations that read and update profiles.
var (
	Get = grid.Operation[*GetRequest, GetReply]{
		Kind: KindGet, Name: "profile.get", Decode: decodeGetReply}
	Update = grid.Operation[*UpdateRequest, UpdateReply]{
		Kind: KindUpdate, Name: "profile.update", Write: true,
		Decode: decodeUpdateReply}
	// Merge sets keys of a player's metadata atomically, and keeps the other keys.
	Merge = grid.Operation[*MergeRequest, MergeReply]{Decode: decodeMergeReply,
		Kind: KindMerge, Name: "profile.merge", Write: true, ServerOnly: true}
)

// Feature declares the profile feature.
var Feature = grid.Feature{
	Kinds:  0x0700,
	Scopes: "players",
	Events: []*event.Type{profileUpdated},
	Limits: []grid.Limit{{Bound: grid.MetadataBytesBound, Min: MetadataBytesMax,
		Default: grid.MetadataBytesDefault, Max: grid.MetadataBytesCeiling,
		Doc: "maximum `size` of the metadata of a player, group, friend or wallet update and of " +
			"a notification's content, as server code writes them; also of the properties of a " +
			"custom event or matchmaker ticket"}},
	Ops: func(s grid.Services) []grid.Op {
		from := reader{s.Records, &account.Client{Calls: s.Calls}}
		change := Update.CommittedBy(prepareUpdate, update)
		merging := grid.Committed(Merge, prepareMerge, merge)
		change.Reads, merging.Reads = updateReads, updateReads
		return []grid.Op{
			Get.ServedDirectlyBy(readGet, from.get, appendGetReply),
			change,
			merging,
		}
	},
	Tables:     []*record.Table{Table},
	DeleteUser: DeleteUser,
}
