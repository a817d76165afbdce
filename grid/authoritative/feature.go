package authoritative

import (
	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/directory"
	"github.com/thronggrid/throng/grid/event"
	"github.com/thronggrid/throng/grid/lobby"
	"github.com/thronggrid/throng/grid/pack"
)

// Message kinds of the client requests.
const (
	KindCreate grid.Kind = 0x2001
	KindJoin   grid.Kind = 0x2002
	KindSignal grid.Kind = 0x2003
	KindGet    grid.Kind = 0x2004
	KindPlay   grid.Kind = 0x2005
	KindWatch  grid.Kind = 0x2006
	KindFind   grid.Kind = 0x2007
)

// KindSeated is the push of a SeatedEvent.
const KindSeated grid.Kind = 0x20E1

// Message kinds that a Host sends to a match's slot. The body of each command is a keyedChange.
const (
	kindStart   grid.Kind = 0x2081
	kindClaim   grid.Kind = 0x2082 // takes over a match
	kindUpdate  grid.Kind = 0x2083
	kindEnd     grid.Kind = 0x2084
	kindPart    grid.Kind = 0x2085 // its body is a partCommand
	kindAppend  grid.Kind = 0x2086 // so is this one's
	kindClose   grid.Kind = 0x2087 // ends a match, but keeps its record until it is settled
	kindList    grid.Kind = 0x2091 // a query for the slot's match records, without checkpoints
	kindGetPart grid.Kind = 0x2092 // a query for a part of a checkpoint
)

// kindStarted is an empty push. It notifies the Host on the slot's leader that a new match's record
// has been stored.
const kindStarted grid.Kind = 0x20F1

// unknownCommandPrefix is the prefix of the error for an unknown command.
const unknownCommandPrefix = "authoritative matches have no command"

// The client operations on authoritative matches.
var (
	Create = grid.Operation[*CreateRequest, CreateReply]{
		Kind: KindCreate, Name: "match.create", Changes: true, Once: true,
		ServerOnly: true,
		Decode:     decodeCreateReply}
	Join = grid.Operation[*JoinRequest, JoinReply]{
		Kind: KindJoin, Name: "match.join", Changes: true, OfSession: true,
		Decode: decodeJoinReply}
	Signal = grid.Operation[*SignalRequest, SignalReply]{
		Kind: KindSignal, Name: "match.signal", Changes: true, Once: true,
		ServerOnly: true,
		Decode:     decodeSignalReply}
	Get = grid.Operation[*GetRequest, directory.Entry]{
		Kind: KindGet, Name: "match.get", Decode: directory.DecodeEntry}
	Play = grid.Operation[*PlayRequest, PlayReply]{
		Kind: KindPlay, Name: "match.play", Changes: true, Since: lobby.Level,
		Decode: decodePlayReply}
	Watch = grid.Operation[*WatchRequest, JoinReply]{
		Kind: KindWatch, Name: "match.watch", Changes: true, OfSession: true,
		Since: spectatorsLevel, Decode: decodeJoinReply}
	Find = grid.Operation[*FindRequest, PlayReply]{
		Kind: KindFind, Name: "match.find_code", Since: spectatorsLevel, Decode: decodePlayReply}
)

// The event types that this package adds to the event stream.
var (
	matchCreated = event.NewType("match.created", "match module label",
		"an authoritative match was created")
	matchMoved = event.NewType("match.moved", "match node",
		"an authoritative match moved to another node")
	matchEnded = event.NewType("match.ended", "match",
		"an authoritative match ended, or was lost with its node")
)

// Feature registers authoritative matches with a node.
var Feature = grid.Feature{
	Kinds:  0x2000,
	Scopes: "matches",
	Events: []*event.Type{matchCreated, matchMoved, matchEnded},
	Pushes: []grid.PushType{grid.PushOf[SeatedEvent](KindSeated, "match.seated", "all on S")},
	Since:  2,
	Lacks:  unknownCommandPrefix,
	Ops: func(s grid.Services) []grid.Op {
		g := newGateway(s)
		return []grid.Op{
			Create.ServedBy(readCreate, g.create, appendCreateReply),
			Join.ServedBy(readJoin, g.join, appendJoinReply),
			Signal.ServedBy(readSignal, g.signal, appendSignalReply),
			grid.Prepared(Get, prepareGet),
			Play.ServedBy(readPlay, g.playOnce, appendPlayReply),
			Watch.ServedBy(readWatch, g.watch, appendJoinReply),
			Find.ServedBy(readFind, g.find, appendPlayReply),
		}
	},
	Internal: []grid.Op{
		// Its request id refuses a second start (I13).
		{Kind: kindStart, Name: "match.start", Write: true},
		{Kind: kindClaim, Name: "match.claim", Write: true, Idempotent: true, Frees: true},
		{Kind: kindUpdate, Name: "match.update", Write: true, Idempotent: true, Enters: true},
		{Kind: kindEnd, Name: "match.end", Write: true, Idempotent: true, Frees: true},
		{Kind: kindPart, Name: "match.part", Write: true, Idempotent: true, Since: partsLevel},
		{Kind: kindAppend, Name: "match.append", Write: true, Idempotent: true, Enters: true,
			Since: stepsLevel},
		{Kind: kindClose, Name: "match.close", Write: true, Idempotent: true, Frees: true,
			Since: stepsLevel},
	},
	State:  grid.StateOf(New, Decode),
	Things: [2]string{"authoritative_matches", "match_checkpoints"},
	Subject: grid.Subject{Name: "match", Key: (*pack.Cursor).Bytes,
		Text: func(key string) string { return idOf([]byte(key)).String() }},
}

// idOf extracts the match id from a stream key.
func idOf(key []byte) (id grid.ID) {
	copy(id[:], key[min(1, len(key)):])
	return id
}
