package match

import (
	"context"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/directory"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/friend"
)

const (
	// KindSend is the message kind of a request to send match or party data.
	KindSend grid.Kind = 0x0C01
	// KindList is the message kind of a request to list matches.
	KindList grid.Kind = 0x0C02
	// KindData is the kind of the push that carries a DataEvent.
	KindData grid.Kind = 0x0CE1
	// KindDropped is the kind of the push that carries a DroppedEvent.
	KindDropped grid.Kind = 0x0CE2
)

// Send sends data to the sessions in a match or party.
var Send = grid.Operation[*SendRequest, struct{}]{
	Kind: KindSend, Name: "match.send", Relay: KindData, Selects: true, OfStream: true,
	Once: true, Since: 2,
	Decode: grid.DecodeNothing,
}

// Feature registers relayed matches with a node.
var Feature = grid.Feature{
	Kinds: 0x0C00,
	Pushes: []grid.PushType{
		grid.PushOf[DataEvent](KindData, "match.data", "the addressed sessions on S"),
		grid.PushOf[DroppedEvent](KindDropped, "match.dropped", "the sender of the messages"),
	},
	Scopes: "matches",
	Since:  2, // nodes at feature level 1 do not support match streams
	Ops: func(s grid.Services) []grid.Op {
		return []grid.Op{
			Send.PreparedBy(prepareSend),
			List.ServedBy(directory.ReadSearch, lists{s.Calls}.list, directory.AppendPage),
		}
	},
	Closed: []grid.StreamKind{grid.StreamMatch},
	Admit:  admit,
	Limits: []grid.Limit{{Bound: grid.DataBytesBound, Min: DataBytesMax,
		Default: grid.DataBytesDefault, Max: grid.DataBytesCeiling,
		Doc: "maximum `size` of the data in a match, party or stream message, and of a match's " +
			"parameters or signal; frame_bytes_max also limits what players send"}},
}

var errJoin = fault.New(fault.PermissionDenied,
	"this match is run by the server; join it with match.join")

// admit lets a player join any relayed match, unless the player blocks or is blocked by someone in
// the match.
func admit(ctx context.Context, s grid.Services, c *grid.Caller, key []byte) error {
	if SortOfKey(key) != Relayed {
		return errJoin
	}
	return friend.MayJoin(ctx, &s, c, key)
}
