package presence

import "github.com/thronggrid/throng/grid"

// unknownCommandPrefix is the prefix of the error message for unknown commands.
const unknownCommandPrefix = "presences have no command"

// Feature declares the presence feature.
var Feature = grid.Feature{
	Kinds: 0x0300,
	Pushes: []grid.PushType{
		grid.PushOf[ChangedEvent](KindChanged, "presence.changed", "all on S"),
		grid.PushOf[EnteredEvent](KindEntered, "presence.entered", "the session that entered S"),
	},
	Scopes: "players",
	Events: eventTypes,
	Lacks:  unknownCommandPrefix,
	Ops:    func(grid.Services) []grid.Op { return Ops() },
	Internal: []grid.Op{
		{Kind: KindEnter, Name: "presence.enter", Write: true},
		{Kind: KindLeave, Name: "presence.leave", Write: true},
		{Kind: KindCopy, Name: "presence.copy", Write: true, Since: grid.StatusLevel},
	},
	State:  grid.StateOf(New, Decode),
	Things: [2]string{"streams", "presences"},
	Limits: []grid.Limit{{Bound: grid.StatusBytesBound, Default: StatusBytesDefault,
		Max: StatusBytesCeiling,
		Doc: "maximum `size` of a presence's status; a player's own status is also " +
			"limited to 2KiB"}},
}
