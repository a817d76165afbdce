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

// ticketsEvery is how often Matched checks that the session still has tickets.
const ticketsEvery = 5 * time.Second

// ErrNoTickets is returned by Matched when the session has no matchmaking ticket.
var ErrNoTickets = fault.New(fault.NotFound, "this session has no ticket: it was removed, the "+
	"session was lost, or its party's members changed; add a new one")

// matching is the client's matchmaking state, guarded by Client.mu.
type matching struct {
	pushed *matchmaker.Matched // a match that Client.Matched has yet to return, or nil
	last   int64               // timestamp of the last match that Client.Matched returned
	came   chan struct{}       // closed when a match arrives; nil if nobody is waiting

	// unconfirmed is the ticket id of the last match that Client.Matched returned, or zero. The
	// client confirms each match to the server. If the confirmation is lost, AddTicket uses this id
	// to resend it.
	unconfirmed grid.ID
}

// AddTicket enters the session into matchmaking and returns the ticket id, generating one if t.ID
// is zero. Call Matched to wait for the result.
func (c *Client) AddTicket(ctx context.Context, t matchmaker.Ticket) (grid.ID, error) {
	return addTicket(ctx, c, &matchmaker.Add, &t, &t)
}

// AddTicket enters the whole party into matchmaking. Only the leader may call it; the other members
// receive TicketAdded. Each member gets the result from Client.Matched.
func (p *Party) AddTicket(ctx context.Context, t matchmaker.Ticket) (grid.ID, error) {
	r := &matchmaker.PartyRequest{Ticket: t, Party: p.id}
	return addTicket(ctx, p.client, &matchmaker.AddParty, r, &r.Ticket)
}

// addTicket sends request q, which contains matchmaker ticket t.
//
// The server accepts a new ticket only after the client has confirmed its previous match, and that
// confirmation can be lost. So addTicket resends the confirmation, followed by q, if the server
// rejects t or if t reuses the previous ticket's id.
func addTicket[Q grid.Request](ctx context.Context, c *Client, op *grid.Operation[Q, struct{}], q Q,
	t *matchmaker.Ticket,
) (_ grid.ID, err error) {
	if t.ID == (grid.ID{}) {
		_, _ = rand.Read(t.ID[:]) // never fails
	}
	c.mu.Lock()
	unconfirmed := c.mu.matching.unconfirmed
	c.mu.Unlock()
	again := t.ID == unconfirmed
	if !again {
		err = exec(ctx, c, op, q)
		again = unconfirmed != grid.ID{} && fault.CodeOf(err) == fault.FailedPrecondition
	}
	if again {
		err = exec(ctx, c, &matchmaker.Confirm, &matchmaker.TicketRequest{Ticket: unconfirmed})
		if err == nil {
			err = exec(ctx, c, op, q)
		}
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	if err == nil && c.mu.matching.unconfirmed == unconfirmed {
		c.mu.matching.unconfirmed = grid.ID{}
	}
	return t.ID, err
}

// RemoveTicket cancels a ticket of the session or its party. It returns NOT_FOUND if the ticket was
// already matched or has ended.
func (c *Client) RemoveTicket(ctx context.Context, ticket grid.ID) error {
	return exec(ctx, c, &matchmaker.Remove, &matchmaker.TicketRequest{Ticket: ticket})
}

// Tickets returns the session's matchmaking status.
func (c *Client) Tickets(ctx context.Context) (matchmaker.Status, error) {
	s, err := do(ctx, c, &matchmaker.Get, new(matchmaker.Request))
	c.mu.Lock()
	defer c.mu.Unlock()
	// Matched has already returned this match, but the server has not seen the confirmation yet.
	if s.Matched != nil && s.Matched.Time <= c.mu.matching.last {
		s.Matched = nil
	}
	return s, err
}

// MatchmakerStats returns the number of waiting tickets and recent wait times.
func (c *Client) MatchmakerStats(ctx context.Context) (matchmaker.Stats, error) {
	return do(ctx, c, &matchmaker.GetStats, new(matchmaker.Request))
}

// Matched waits until one of the session's tickets is matched, which cancels its other tickets.
// Each match is returned once. A matched session cannot add new tickets until Matched has returned
// the match. If the session has no tickets, Matched returns ErrNoTickets within a few seconds.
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
				"no match before the context ended: the tickets remain active")
		}
	}
}

// nextMatch returns the pending matchmaking result and confirms it to the server. If there is none,
// it returns a channel that is closed when one arrives.
func (c *Client) nextMatch() (*matchmaker.Matched, <-chan struct{}) {
	c.mu.Lock()
	defer c.mu.Unlock()
	x := &c.mu.matching
	if m := x.pushed; m != nil {
		x.pushed, x.last, x.unconfirmed = nil, m.Time, m.Ticket
		// Ask the server to acknowledge the confirmation only if the match includes a party.
		// Solo players resend a lost confirmation in their next AddTicket, but party members other
		// than the leader never call AddTicket.
		c.confirmMatch(m, !slices.ContainsFunc(m.Entrants,
			func(e matchmaker.Entrant) bool { return e.Party != grid.ID{} }))
		return m, nil
	}
	if x.came == nil {
		x.came = make(chan struct{})
	}
	return nil, x.came
}

// confirmMatch queues the request that tells the server that result m was received, ahead of any
// new ticket. If silent is set, the server replies only on error. The caller holds mu.
func (c *Client) confirmMatch(m *matchmaker.Matched, silent bool) {
	if c.mu.err == nil {
		k := c.request(&matchmaker.Confirm.Op, &matchmaker.TicketRequest{Ticket: m.Ticket})
		k.silent, k.hook = silent, func(error) {} // on failure, the server pushes the match again
		c.enqueue(k)
		c.wake()
	}
}

// onMatched handles a pushed matchmaking result. The caller holds mu.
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
