package leaderboard

import (
	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/pack"
)

// unknownCommand is the prefix of the error for an unknown command. Replicas store this text, so it
// must not change.
const unknownCommand = "boards have no command"

// Feature registers leaderboards with a node.
var Feature = grid.Feature{
	Kinds:  0x0100,
	Scopes: "boards",
	Events: events,
	Lacks:  unknownCommand,
	Ops: func(s grid.Services) []grid.Op {
		return append(Ops(), serveList(s.Calls), serveOwned(s.Calls))
	},
	Internal: []grid.Op{
		{Kind: kindPlace, Name: "board.place", Write: true, Idempotent: true, Since: 2},
		{Kind: kindCorrect, Name: "board.correct", Write: true, Frees: true,
			Since: correctionLevel},
		{Kind: kindRename, Name: "board.rename", Write: true, Idempotent: true, Since: editLevel},
		{Kind: kindAbandon, Name: "board.abandon", Write: true, Idempotent: true, Frees: true,
			Since: abandonLevel},
		{Kind: kindConfirmClose, Name: "board.confirm_close", Write: true, Idempotent: true,
			Frees: true, Since: closingLevel},
		{Kind: kindImportBoards, Name: "board.import", Write: true, Idempotent: true, Since: 3},
		{Kind: kindImportRecords, Name: "board.import_records", Write: true, Idempotent: true,
			Since: 3},
	},
	ShadowUser: ShadowUser,
	State:      grid.StateOf(New, Decode),
	Things:     [2]string{"boards", "records"},
	Limits: []grid.Limit{
		{Bound: grid.BoardMetadataBytesBound, Max: BoardMetadataBytesMax,
			Doc: "maximum `size` of a board's metadata"},
		{Bound: grid.RecordMetadataBytesBound, Max: RecordMetadataBytesMax,
			Default: recordMetadataDefault,
			Doc:     "maximum `size` of a record's metadata"},
		{Bound: grid.PageRecordsBound, Max: PageRecordsMax,
			Doc: "maximum `number` of leaderboard records per request"},
		{Bound: grid.StripesBound, Max: StripesMax,
			Doc: "maximum `number` of stripes per board"},
		{Bound: grid.BoardsBound, Of: "boards",
			Doc: "maximum `number` of boards on the node, counting each stripe as one"},
	},
	// Strip the stripe suffix, so that all stripes are reported under the board's name.
	Subject: grid.Subject{Name: "board", Key: func(in *pack.Cursor) []byte {
		return NameOf(in.String())
	}},
}
