package matchmaker

import (
	"time"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/event"
)

// The kinds of this feature's requests, commands and pushes.
const (
	KindAdd      grid.Kind = 0x2201
	KindAddParty grid.Kind = 0x2202
	KindRemove   grid.Kind = 0x2203
	KindGet      grid.Kind = 0x2204
	KindConfirm  grid.Kind = 0x2205
	KindStats    grid.Kind = 0x2206

	kindPut     grid.Kind = 0x2281 // adds a party's ticket to the pool
	kindTake    grid.Kind = 0x2282 // turns proposed groups of tickets into matches
	kindName    grid.Kind = 0x2283 // sets a match's id
	kindChanges grid.Kind = 0x2284 // a query for added and removed tickets
	kindUnnamed grid.Kind = 0x2285 // a query for matches that wait for Hooks.Matched

	// Messages between the pool and the slots of users and parties: see watch.go.
	kindWatch        grid.Kind = 0x2286 // watch a session
	kindMoved        grid.Kind = 0x2287 // a session's address changed
	kindEnded        grid.Kind = 0x2288 // a session ended
	kindWatchParty   grid.Kind = 0x2289 // watch a party
	kindUnwatchParty grid.Kind = 0x228A // stop watching a party
	kindRegrouped    grid.Kind = 0x228B // a party's members changed
	kindRenamed      grid.Kind = 0x228C // a player was renamed

	kindLastMatch grid.Kind = 0x2291 // a query for the id of a user's last match
	kindNodes     grid.Kind = 0x2293 // a query for the nodes to which players are connected
	kindWaiting   grid.Kind = 0x2292 // a query for a page of the waiting tickets

	// KindMatched is the push that announces a match, in a Matched. It is repeated until the player
	// confirms the match.
	KindMatched grid.Kind = 0x22E1
	// KindQueued is the push that notifies party members, in a Queued, that their leader has added
	// a ticket.
	KindQueued grid.Kind = 0x22E2
)

// The operations of the matchmaker.
var (
	// Add adds a ticket for the caller's session.
	Add = grid.Operation[*Ticket, struct{}]{Decode: grid.DecodeNothing,
		Kind: KindAdd, Name: "matchmaker.add", Write: true, OfSession: true,
		Lingers: true, Priority: grid.NewMatch}
	// AddParty adds one ticket for all members of a party that the caller leads.
	AddParty = grid.Operation[*PartyRequest, struct{}]{Decode: grid.DecodeNothing,
		Kind: KindAddParty, Name: "matchmaker.add_party", Changes: true,
		OfSession: true, Priority: grid.NewMatch}
	// Remove cancels one of the caller's tickets. If it succeeds, the ticket will not be matched.
	Remove = grid.Operation[*TicketRequest, struct{}]{Decode: grid.DecodeNothing,
		Kind: KindRemove, Name: "matchmaker.remove", Write: true, OfSession: true,
		Frees: true, Lingers: true, Priority: grid.Essential}
	// Get returns the caller's waiting tickets and unconfirmed match.
	Get = grid.Operation[*Request, Status]{Decode: decodeStatus,
		Kind: KindGet, Name: "matchmaker.get", OfSession: true}
	// Confirm acknowledges that the caller has received the match found for a ticket.
	Confirm = grid.Operation[*TicketRequest, struct{}]{Decode: grid.DecodeNothing,
		Kind: KindConfirm, Name: "matchmaker.confirm", Write: true, Idempotent: true,
		OfSession: true, Frees: true, Lingers: true, Receipt: true}
	// GetStats returns the number of waiting tickets and recent wait times.
	GetStats = grid.Operation[*Request, Stats]{Decode: decodeStats,
		Kind: KindStats, Name: "matchmaker.stats"}
)

// unknownCommandPrefix is the prefix of the error for an unknown command.
const unknownCommandPrefix = "the matchmaker has no command"

// homeKey is the routing key that selects the ticket pool's slot.
const homeKey = "matchmaker"

// Home returns the slot that stores the ticket pool. The slot's leader runs the Matcher.
func Home() grid.Slot { return grid.SlotOf(homeKey) }

var playerMatched = event.NewType("matchmaker.matched", "match ticket user session",
	"a player was matched with others")

// Feature registers the matchmaker with a node.
var Feature = grid.Feature{
	Kinds: 0x2200,
	Pushes: []grid.PushType{
		grid.PushOf[Matched](KindMatched, "matchmaker.matched",
			"each matched player, until confirmed"),
		grid.PushOf[Queued](KindQueued, "matchmaker.queued", "all party members except the leader"),
	},
	Scopes: "matches",
	Since:  2,
	Lacks:  unknownCommandPrefix,
	Events: []*event.Type{playerMatched},
	Ops: func(s grid.Services) []grid.Op {
		return []grid.Op{
			Add.PreparedBy(prepareAdd),
			AddParty.ServedBy(readPartyRequest, adder{&s}.addParty, grid.AppendNothing),
			Remove.PreparedBy(prepareTicket),
			Get.PreparedBy(prepareGet),
			Confirm.PreparedBy(prepareTicket),
			GetStats.PreparedBy(prepareStats),
		}
	},
	Internal: []grid.Op{
		{Kind: kindPut, Name: "matchmaker.put", Write: true},
		{Kind: kindTake, Name: "matchmaker.take", Write: true, Idempotent: true, Frees: true},
		{Kind: kindName, Name: "matchmaker.name", Write: true, Idempotent: true, Frees: true},
	},
	Limits: []grid.Limit{
		{Bound: grid.TicketsBound, Default: TicketsPerPlayerMax, Max: ticketsCeiling,
			Doc: "maximum `number` of a player's waiting tickets, including party tickets"},
		{Bound: grid.PatienceBound, Min: int(time.Millisecond), Default: int(PatienceDefault),
			Max: int(WaitMax), Doc: "`time` for which a ticket waits for a full match before it " +
				"accepts fewer players, unless the ticket sets its own patience"},
	},
	HasSeat: hasSeat,
	State:   grid.StateOf(newPool, decodePool),
	Things:  [2]string{"tickets", "matchmaker_players"},
}
