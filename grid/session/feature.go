package session

import (
	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/pack"
	"github.com/thronggrid/throng/grid/presence"
)

// unknownCommandPrefix is the prefix of the error message for unknown commands.
const unknownCommandPrefix = "sessions have no command"

// Feature declares the session feature.
var Feature = grid.Feature{
	Kinds: 0x0200,
	Pushes: []grid.PushType{
		grid.PushOf[Refused](KindRefused, "presence.refused",
			"a session that could not enter S, or was removed"),
	},
	Scopes: "players",
	Events: events,
	Lacks:  unknownCommandPrefix,
	Ops: func(s grid.Services) []grid.Op {
		return append(Ops(),
			grid.Prepared(GetEnding, prepareEnding),
			Online.ServedDirectlyBy(readOnline, onlineHandler{s.Calls}.online, appendOnline),
			Enter.ServedBy(readEnter, enterHandler{Services: s}.enter, appendTrackReply))
	},
	Internal: []grid.Op{
		// Only opening a session uses more memory. Resume and detach set the Frees flag, so that a
		// node low on disk or memory still accepts them. Rejecting them would leave an unused
		// session behind.
		{Kind: KindOpen, Name: "session.open", Write: true, Idempotent: true, Enters: true},
		// Resume is not idempotent: a delayed duplicate would take the session away from its
		// current connection.
		{Kind: KindResume, Name: "session.resume", Write: true, Frees: true},
		{Kind: KindConfirm, Name: "session.confirm", Write: true, Frees: true},
		{Kind: KindDetach, Name: "session.detach", Write: true, Idempotent: true, Frees: true},
		{Kind: presence.KindDropped, Name: "session.dropped", Write: true},
		{Kind: presence.KindCopied, Name: "session.copied", Write: true, Since: grid.StatusLevel},
		{Kind: KindKnows, Name: "session.knows", Write: true, Idempotent: true, Frees: true,
			Since: 2},
		{Kind: KindOnceKnown, Name: "session.once_known", Write: true, Since: 2},
		{Kind: KindAdmit, Name: "session.admit", Write: true, Since: 2},
		{Kind: kindDismiss, Name: "session.dismiss", Write: true, Since: grid.AwayLevel},
		{Kind: KindSeek, Name: "session.seek", Write: true, Since: 2},
		{Kind: KindRelease, Name: "session.release", Write: true, Idempotent: true, Frees: true,
			Since: 3},
		{Kind: kindDisconnect, Name: "session.disconnect", Write: true, Idempotent: true,
			Frees: true, Since: 4},
	},
	HasSeat: hasSeat,
	State:   grid.StateOf(New, Decode),
	Things:  [2]string{"sessions", "tokens"},
	Limits: []grid.Limit{{Bound: grid.StreamsPerSessionBound, Max: StreamsMax,
		Doc: "maximum `number` of streams per session; at its highest value, a session of " +
			"Nakama's realtime socket may have 1,000"}},
	Subject: grid.Subject{Name: "user", Key: (*pack.Cursor).Bytes, Text: func(key string) string {
		var id grid.ID
		copy(id[:], key)
		return id.String()
	}},
}
