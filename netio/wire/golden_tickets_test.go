package wire

import (
	"time"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/matchmaker"
	"github.com/thronggrid/throng/grid/pack"
	"github.com/thronggrid/throng/grid/party"
)

// ticketVectors returns the test vectors for the matchmaker. Alice queues alone, and then in a party with Bob.
func ticketVectors(w *world) goldens {
	all := goldens{}
	w.alice.Names, w.bob.Names = grid.Names{Username: "Alice"}, grid.Names{Username: "Bob"}
	t := matchmaker.Ticket{ID: grid.ID{0: 0x71, 15: 0x01}, Query: "+properties.skill:>=10",
		Properties: `{"mode":"duel","skill":12.5}`, Min: 2, Max: 4, Multiple: 2, Patience: 5 * time.Second,
		Wider: []matchmaker.Stage{{After: 10 * time.Second, Query: "*"}}}
	ticket := names("ticket", "query", "properties", "min", "max", "multiple", "patience", "wider")
	one, none := &matchmaker.TicketRequest{Ticket: t.ID}, new(matchmaker.Request)

	w.ask(all, "matchmaker_add", "a player waits for a match", &w.alice,
		writeOf(matchmaker.KindAdd, 60, 1, 1, &t), append(names("seq", "low"), ticket...), nil)
	w.ask(all, "matchmaker_get", "what she waits for", &w.alice,
		readOf(matchmaker.KindGet, grid.Leader, 61, none), nil, names("tickets", "deciding", "matched"))
	w.ask(all, "matchmaker_remove", "she takes the ticket back", &w.alice,
		writeOf(matchmaker.KindRemove, 62, 2, 2, one), names("seq", "low", "ticket"), nil)

	id := grid.ID{0: 0x9a, 15: 0x01}
	w.serve(&w.alice, writeOf(party.KindCreate, 1, 3, 3,
		&party.SettingsRequest{Party: id, Open: true, Size: 2}))
	w.serve(&w.bob, readOf(party.KindJoin, grid.Leader, 1, &party.Request{Party: id}))
	t.Max = 2
	w.ask(all, "matchmaker_add_party", "the leader of a party has it wait", &w.alice,
		readOf(matchmaker.KindAddParty, grid.Leader, 63, &matchmaker.PartyRequest{Ticket: t, Party: id}),
		append(ticket, "party id"), nil)
	number := w.at // a ticket's number is the time when it was added
	w.push(all, "matchmaker_queued", "its other members hear of that", matchmaker.KindQueued,
		names("stream", "ticket"))

	const take = 0x2282 // the internal command with which the matchmaker commits a match
	b := pack.AppendArray(pack.AppendArray(pack.AppendBool(pack.AppendArray(nil, 2), false), 1), 2)
	b = pack.AppendArray(pack.AppendBytes(b, []byte("0123456789abcdef")), 1)
	w.writeAt(matchmaker.Home(), take, pack.AppendInt(b, number))
	w.push(all, "matchmaker_matched", "each hears of the match: here the party fills it", matchmaker.KindMatched,
		names("ticket", "match id", "named", "time", "entrants"))
	w.ask(all, "matchmaker_confirm", "and confirms it", &w.bob,
		writeOf(matchmaker.KindConfirm, 64, 0, 0, one), names("seq", "low", "ticket"), nil)
	w.ask(all, "matchmaker_stats", "how many wait, and how long the last ones did", &w.bob,
		readOf(matchmaker.KindStats, grid.Leader, 65, none), nil, names("tickets", "oldest", "last"))
	return all
}
