package party

import (
	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/directory"
	"github.com/thronggrid/throng/grid/pack"
	"github.com/thronggrid/throng/grid/presence"
	"github.com/thronggrid/throng/grid/session"
)

// unknownCommandPrefix is the prefix of the error for an unknown command.
const unknownCommandPrefix = "parties have no command"

// Feature registers parties with a node.
var Feature = grid.Feature{
	Kinds: 0x0D00,
	Pushes: []grid.PushType{
		grid.PushOf[Party](KindJoined, "party.joined", "the session that joined"),
		grid.PushOf[UpdatedEvent](KindUpdated, "party.updated", "all on S"),
		grid.PushOf[MemberEvent](KindLed, "party.led", "all members"),
		grid.PushOf[MemberEvent](KindAsked, "party.asked", "the leader"),
		grid.PushOf[EndedEvent](KindEnded, "party.ended", "all members, or the affected session"),
	},
	Scopes: "matches",
	Events: events,
	Since:  2,
	Lacks:  unknownCommandPrefix,
	Ops: func(s grid.Services) []grid.Op {
		return []grid.Op{
			grid.Prepared(Create, prepareSettings),
			Join.ServedBy(readRequest[Request], service{s}.join, appendJoinReply),
			grid.Prepared(Leave, prepare),
			Accept.ServedBy(readRequest[MemberRequest], service{s}.accept, grid.AppendNothing),
			grid.Prepared(Remove, prepareMember),
			grid.Prepared(Promote, prepareMember),
			grid.Prepared(Update, prepareSettings),
			grid.Prepared(Close, prepare),
			grid.Prepared(Get, prepare),
			List.ServedBy(directory.ReadSearch, service{s}.list, directory.AppendPage),
		}
	},
	Internal: []grid.Op{{Kind: KindTake, Name: "party.take", Write: true, Idempotent: true},
		{Kind: presence.KindPartyAway, Name: "party.away", Write: true, Since: grid.AwayLevel},
		{Kind: KindLetIn, Name: "party.let_in", Write: true},
		{Kind: session.KindRequesterRenamed, Name: "party.renamed", Write: true, Since: 3}},
	State:  grid.StateOf(New, DecodeState),
	Things: [2]string{"parties", "party_members"},
	Subject: grid.Subject{Name: "party", Key: (*pack.Cursor).Bytes, Text: func(key string) string {
		id, _ := idOf([]byte(key))
		return id.String()
	}},
}
