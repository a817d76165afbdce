package golang

import (
	"database/sql"
	"errors"
	"slices"
	"time"

	"github.com/heroiclabs/nakama-common/runtime"

	gonk "github.com/thronggrid/throng/golang/nk"
	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/matchmaker"
	"github.com/thronggrid/throng/grid/nakama"
	"github.com/thronggrid/throng/grid/script/callback"
	"github.com/thronggrid/throng/grid/script/nk"
)

// entry implements runtime.MatchmakerEntry for one player of a ticket. Its fields are exported for
// gob and JSON.
type entry struct {
	Ticket     string         `json:"ticket"`
	Presence   *gonk.Presence `json:"presence"`
	Properties map[string]any `json:"properties"`
	PartyID    string         `json:"party_id"`
	CreateTime int64          `json:"create_time"` // in Unix nanoseconds
}

func (e *entry) GetTicket() string             { return e.Ticket }
func (e *entry) GetPresence() runtime.Presence { return e.Presence }
func (e *entry) GetProperties() map[string]any { return e.Properties }
func (e *entry) GetPartyId() string            { return e.PartyID }
func (e *entry) GetCreateTime() int64          { return e.CreateTime }

type entries = []runtime.MatchmakerEntry

func entriesOf(tickets ...matchmaker.Entrant) (all entries) {
	for _, t := range tickets {
		e := entry{Ticket: t.Ticket.String(), CreateTime: t.Created * 1000}
		if t.Created == 0 { // a match does not record the times of its tickets
			e.CreateTime = time.Now().UnixNano()
		}
		e.Properties, _ = matchmaker.Properties(t.Properties) // validated when the ticket was added
		if t.Party != (grid.ID{}) {
			e.PartyID = nakama.PartyID(t.Party)
		}
		for _, m := range t.Members {
			e.Presence = gonk.NewPresence(m.User, m.Session, m.Username)
			all = append(all, new(e))
		}
	}
	return all
}

func (i *initializer) RegisterMatchmakerMatched(
	fn func(Context, Logger, *sql.DB, Nakama, entries) (string, error),
) error {
	return i.register(nk.Matched, "", fn, func(c *call) (any, error) {
		id, err := fn(c.ctx, c.log, c.db, c.nk, entriesOf(c.Args[0].([]matchmaker.Entrant)...))
		if id == "" {
			return nil, err
		}
		return id, err
	})
}

func (i *initializer) RegisterMatchmakerOverride(
	fn func(Context, Logger, *sql.DB, Nakama, []entries) []entries,
) error {
	return i.register(nk.Override, "", fn, func(c *call) (any, error) {
		choice := c.Args[0].(*callback.Choice)
		byTicket, offered := make([]entries, len(choice.Tickets)),
			make([]entries, len(choice.Offered))
		for n, t := range choice.Tickets {
			byTicket[n] = entriesOf(t)
		}
		for n, group := range choice.Offered {
			for _, ticket := range group {
				offered[n] = append(offered[n], byTicket[ticket]...)
			}
		}
		return nil, choose(choice, fn(c.ctx, c.log, c.db, c.nk, offered))
	})
}

func (i *initializer) RegisterMatchmakerProcessor(
	fn func(Context, Logger, *sql.DB, Nakama, entries) []entries,
) error {
	return i.register(nk.Processor, "", fn, func(c *call) (any, error) {
		choice := c.Args[0].(*callback.Choice)
		return nil, choose(choice, fn(c.ctx, c.log, c.db, c.nk, entriesOf(choice.Tickets...)))
	})
}

// choose sets c.Chosen. Listing one member of a party selects the whole party's ticket.
func choose(c *callback.Choice, groups []entries) error {
	places := make(map[string]int, len(c.Tickets))
	for n, t := range c.Tickets {
		places[t.Ticket.String()] = n
	}
	var chosen [][]int
	for _, group := range groups {
		var tickets []int
		for _, e := range group {
			if n, found := places[e.GetTicket()]; !found {
				return errors.New("want groups of the entries that the function was given")
			} else if !slices.Contains(tickets, n) {
				tickets = append(tickets, n)
			}
		}
		chosen = append(chosen, tickets)
	}
	c.Chosen = chosen
	return nil
}
