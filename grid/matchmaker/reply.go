package matchmaker

import (
	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/pack"
	"github.com/thronggrid/throng/grid/party"
)

// Member is one player on a ticket: a session, with its user's id, username and display name.
type Member = party.Member

// Entrant is the part of a ticket that matched players and hooks can see.
//
//codec:generate append=appendEntrant decode=readEntrant
type Entrant struct {
	Ticket     grid.ID `codec:"id"`
	Party      grid.ID `codec:"id"` // zero for a single player
	Properties string
	Members    []Member // the member who added the ticket comes first
	// Created is when the ticket was added, in Unix microseconds. Only Hooks.Override receives it.
	Created int64 `codec:"-"`
}

// Matched notifies a player of a match.
//
//codec:generate reply decode=DecodeMatched
type Matched struct {
	Ticket grid.ID `codec:"id"` // the recipient's ticket
	Match  grid.ID `codec:"id"`
	// Named is true if a script chose the match id, and false for a new relayed match.
	Named    bool
	Time     int64 // when the match was made, in µs since 1970; increases for each player
	Entrants []Entrant
}

// Queued notifies a party member that the leader has added a ticket.
//
//codec:generate reply decode=DecodeQueued
type Queued struct {
	Party  grid.ID `codec:"party"`
	Ticket grid.ID `codec:"id"`
}

// appendParty encodes a party ID as the party's stream, S.
//
//protocol:wire party
func appendParty(b []byte, id grid.ID) []byte { return grid.AppendStream(b, party.Key(id)) }

func readParty(in *pack.Cursor) (id grid.ID, _ error) {
	key, err := grid.ReadStream(in, nil)
	if err == nil {
		copy(id[:], key[1:])
	}
	return id, err
}

// Status lists a session's waiting tickets, and the match found for the session, if any. It is the
// reply to Get.
//
//codec:generate reply
type Status struct {
	Tickets  []grid.ID `codec:"id"` // the waiting tickets
	Deciding bool      // a match was found, but a script has yet to choose its id
	Matched  *Matched  // the unconfirmed match, if any
}

// Stats reports how many tickets are waiting, and how long recent ones waited.
//
//codec:generate reply
type Stats struct {
	Tickets int    `codec:"count"` // number of waiting tickets
	Oldest  int64  // when the oldest ticket was added, in µs since 1970, or 0
	Last    []Wait `name:"completions"` // up to ten recently matched tickets, newest last
}

// Wait records when a ticket was added and matched, in µs since 1970.
//
//codec:generate append=appendWaited decode=readWaited
type Wait struct{ Added, Matched int64 }
