package harness

import (
	"context"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/match"
	"github.com/thronggrid/throng/grid/matchmaker"
	"github.com/thronggrid/throng/grid/script/nk"
)

// queue implements test.queue(player, query, min, max, properties, multiple). It adds a matchmaker
// ticket and returns the ticket's ID.
func (w *World) queue(c nk.Call) {
	by := w.connect(c, 1)
	t := matchmaker.Ticket{Query: c.OptString(2, ""), Min: c.OptInt(3, 2),
		Properties: payload(c, 5), Multiple: c.OptInt(6, 0)}
	t.Max = c.OptInt(4, t.Min)
	w.calls.Random(t.ID[:])
	do(c, w, by, matchmaker.Add, &t)
	// A ticket's timestamp can be a few microseconds ahead of the clock. Move the clock up to it,
	// so that the ticket is exactly n seconds old after test.advance(n).
	w.set(max(w.clock.Micros(), w.shards.Stamp()))
	c.ReturnString(t.ID.String())
}

// matched implements test.matched(player). It runs the matchmaker, and returns the match that was
// found for the player since the last call, if any.
func (w *World) matched(c nk.Call) {
	by := w.connect(c, 1)
	w.failure.Store(nil)
	wait(c, func(ctx context.Context) error { return matchmaker.RunOnce(ctx, w.matchmaker) })
	if f := w.failure.Load(); f != nil { // a node would only log the hook's error
		c.RaiseError("%s", f.Message)
	}
	found := do(c, w, by, matchmaker.Get, &matchmaker.Request{}).Matched
	if found == nil {
		c.Return(nil)
		return
	}
	do(c, w, by, matchmaker.Confirm, &matchmaker.TicketRequest{Ticket: found.Ticket})
	var players []grid.ID
	for _, e := range found.Entrants {
		for _, m := range e.Members {
			players = append(players, m.User)
		}
	}
	c.Return(nk.Record{{Name: "match_id", Value: match.Name(found.Match)},
		{Name: "players", Value: nk.UserIDs(players)},
		{Name: "ticket", Value: found.Ticket.String()}})
}
