package client

import (
	"context"
	"crypto/rand"
	"slices"
	"time"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/matchmaker"
	"github.com/thronggrid/throng/grid/pack"
)

// ticketsEvery is how often Matched asks whether there is anything left to wait for.
const ticketsEvery = 5 * time.Second

// ErrNoTickets is the error of Matched when there is nothing to wait for.
var ErrNoTickets = fault.New(fault.NotFound, "this session has no ticket: it was removed, the "+
	"session was lost, or its party has other members; add one again")

// matching is what a client knows of its match, under mu.
type matching struct {
	pushed *matchmaker.Matched // that Matched has yet to return; nil: none
	last   int64               // the time of the last one that it has returned
	doubt  grid.ID             // its ticket, while the confirmation may be lost unnoticed
	came   chan struct{}       // closed when one is pushed; nil: nobody waits
}

// AddTicket has the session wait for a match, and returns the id of the ticket, which it draws if
// there is none. Matched returns the match.
func (c *Client) AddTicket(ctx context.Context, t matchmaker.Ticket) (grid.ID, error) {
	return addTicket(ctx, c, &matchmaker.Add, &t, &t)
}

// AddTicket has all members of the party wait for one match. It is for the leader; the others get
// the event TicketAdded. Client.Matched returns the match to each.
func (p *Party) AddTicket(ctx context.Context, t matchmaker.Ticket) (grid.ID, error) {
	r := &matchmaker.PartyRequest{Ticket: t, Party: p.id}
	return addTicket(ctx, p.client, &matchmaker.AddParty, r, &r.Ticket)
}

// addTicket sends a request that has a ticket. The last match is confirmed again where it would
// matter if that was lost: the ticket is refused then, or taken for the last one if it has its id.
func addTicket[Q grid.Request](ctx context.Context, c *Client, op *grid.Operation[Q, struct{}], q Q,
	t *matchmaker.Ticket,
) (_ grid.ID, err error) {
	if t.ID == (grid.ID{}) {
		_, _ = rand.Read(t.ID[:]) // never fails
	}
	c.mu.Lock()
	doubt := c.mu.matching.doubt
	c.mu.Unlock()
	again := t.ID == doubt
	if !again {
		_, err = do(ctx, c, op, q)
		again = doubt != grid.ID{} && fault.CodeOf(err) == fault.FailedPrecondition
	}
	if again {
		_, err = do(ctx, c, &matchmaker.Confirm, &matchmaker.TicketRequest{Ticket: doubt})
		if err == nil {
			_, err = do(ctx, c, op, q)
		}
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	if err == nil && c.mu.matching.doubt == doubt {
		c.mu.matching.doubt = grid.ID{}
	}
	return t.ID, err
}

// RemoveTicket takes back a ticket of the session, or of its party. NOT_FOUND says that it was
// matched, or has ended.
func (c *Client) RemoveTicket(ctx context.Context, ticket grid.ID) error {
	_, err := do(ctx, c, &matchmaker.Remove, &matchmaker.TicketRequest{Ticket: ticket})
	return err
}

// Tickets returns what the session waits for.
func (c *Client) Tickets(ctx context.Context) (matchmaker.Status, error) {
	s, err := do(ctx, c, &matchmaker.Get, new(matchmaker.Request))
	c.mu.Lock()
	defer c.mu.Unlock()
	if s.Matched != nil && s.Matched.Time <= c.mu.matching.last { // the confirmation is on its way
		s.Matched = nil
	}
	return s, err
}

// MatchmakerStats returns how many tickets wait, and how long the last ones did.
func (c *Client) MatchmakerStats(ctx context.Context) (matchmaker.Stats, error) {
	return do(ctx, c, &matchmaker.GetStats, new(matchmaker.Request))
}

// Matched waits until one of the session's tickets is matched, which ends the others. It returns
// each match once; until it has, the session can add no ticket. When the session has none any more
// it returns ErrNoTickets, within seconds.
func (c *Client) Matched(ctx context.Context) (matchmaker.Matched, error) {
	timer := time.NewTicker(ticketsEvery)
	defer timer.Stop()
	for {
		m, came := c.nextMatch()
		if m != nil {
			return *m, nil
		}
		select {
		case <-came:
		case <-timer.C:
			switch s, err := c.Tickets(ctx); {
			case s.Matched != nil:
				c.mu.Lock()
				c.matched(s.Matched)
				c.mu.Unlock()
			case err == nil && len(s.Tickets) == 0 && !s.Deciding:
				return matchmaker.Matched{}, ErrNoTickets
			case err != nil && fault.CodeOf(err) != fault.Unavailable:
				return matchmaker.Matched{}, err
			}
		case <-c.closing:
			return matchmaker.Matched{}, errClosed
		case <-ctx.Done():
			return matchmaker.Matched{}, fault.New(contextCode(ctx.Err()),
				"no match before the context ended: the tickets wait on")
		}
	}
}

// nextMatch takes the match that was pushed, and confirms it; or returns what to wait for.
func (c *Client) nextMatch() (*matchmaker.Matched, <-chan struct{}) {
	c.mu.Lock()
	defer c.mu.Unlock()
	x := &c.mu.matching
	if m := x.pushed; m != nil {
		x.pushed, x.last, x.doubt = nil, m.Time, m.Ticket
		// The leader of a party could not make up for the lost confirmation of a member.
		c.confirmMatch(m, !slices.ContainsFunc(m.Entrants,
			func(e matchmaker.Entrant) bool { return e.Party != grid.ID{} }))
		return m, nil
	}
	if x.came == nil {
		x.came = make(chan struct{})
	}
	return nil, x.came
}

// confirmMatch queues the confirmation, under mu: before any ticket that is added next.
func (c *Client) confirmMatch(m *matchmaker.Matched, silent bool) {
	if c.mu.err == nil {
		k := c.request(&matchmaker.Confirm.Op, &matchmaker.TicketRequest{Ticket: m.Ticket})
		k.silent, k.hook = silent, func(error) {} // if it fails the match is pushed again
		c.enqueue(k)
		c.wake()
	}
}

// onMatched handles a match that was pushed, under mu.
func (c *Client) onMatched(in *pack.Cursor) {
	if m, err := matchmaker.DecodeMatched(in); err == nil {
		c.matched(&m)
	}
}

func (c *Client) matched(m *matchmaker.Matched) {
	x := &c.mu.matching
	if m.Time <= x.last {
		c.confirmMatch(m, false)
		return
	}
	if x.pushed = m; x.came != nil {
		close(x.came)
		x.came = nil
	}
}
