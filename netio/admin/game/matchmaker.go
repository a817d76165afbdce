package game

import (
	"strconv"
	"time"

	"github.com/thronggrid/throng/grid/matchmaker"
	"github.com/thronggrid/throng/netio/admin/route"
)

// The routes for the matchmaker.
var (
	GetMatchmakerStats = route.New(route.Spec{Name: "matchmaker.stats",
		Pattern: "GET /admin/matchmaker", Doc: "Show the matchmaker's waiting times",
		Scope: route.MatchesRead}, getMatchmakerStats)
	ListTickets = route.New(route.Spec{Name: "matchmaker.tickets",
		Pattern: "GET /admin/matchmaker/tickets", Doc: "List waiting matchmaker tickets",
		Scope: route.MatchesRead}, listTickets)

	matchmakerRoutes = route.List(GetMatchmakerStats, ListTickets)
)

// MatchmakerStats summarises the matchmaker's queue.
type MatchmakerStats struct {
	Tickets       int       `json:"tickets"`
	OldestSeconds float64   `json:"oldest_seconds"` // how long the oldest ticket has waited
	RecentSeconds []float64 `json:"recent_seconds"` // how long the last matched tickets waited
}

func secondsSince(micros int64) float64 { return max(0, time.Since(timeOf(micros)).Seconds()) }

func getMatchmakerStats(c *route.Call, _ *route.Empty) (MatchmakerStats, error) {
	r, err := route.Do(c, matchmaker.GetStats, &matchmaker.Request{})
	s := MatchmakerStats{Tickets: r.Tickets, RecentSeconds: convert(r.Last,
		func(w matchmaker.Wait) float64 { return float64(w.Matched-w.Added) / 1e6 })}
	if r.Oldest != 0 {
		s.OldestSeconds = secondsSince(r.Oldest)
	}
	return s, err
}

// WaitingTicket is a player's or party's request for a match.
type WaitingTicket struct {
	ID            route.ID      `json:"ticket_id"`
	Party         route.ID      `json:"party_id,omitzero"`
	Players       []Participant `json:"players"`
	Query         string        `json:"query"`
	Properties    string        `json:"properties"` // JSON
	MinPlayers    int           `json:"min_players"`
	MaxPlayers    int           `json:"max_players"`
	WaitedSeconds float64       `json:"waited_seconds"`
}

// TicketList is a page of tickets, oldest first.
type TicketList struct {
	Tickets []WaitingTicket `json:"tickets"`
	Cursor  string          `json:"cursor,omitempty"`
}

func listTickets(c *route.Call, q *route.Page) (list TicketList, _ error) {
	after, err := numberCursor(q.Cursor)
	if err != nil {
		return list, err
	}
	all, err := matchmaker.ListWaiting(c, c.Calls, int64(after), q.Limit+1)
	if len(all) > q.Limit {
		all, list.Cursor = all[:q.Limit], strconv.FormatInt(all[q.Limit-1].Added, 10)
	}
	list.Tickets = convert(all, func(t matchmaker.Waiting) WaitingTicket {
		return WaitingTicket{ID: route.ID(t.ID), Party: route.ID(t.Party), Query: t.Query,
			Players: convert(t.Members, participant), Properties: t.Properties,
			MinPlayers: t.Min, MaxPlayers: t.Max, WaitedSeconds: secondsSince(t.Added)}
	})
	return list, err
}
