package nemesis

import (
	"context"
	"errors"
	"math/rand/v2"
	"sync"
	"time"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/matchmaker"
	"github.com/thronggrid/throng/netio/client"
)

const (
	queueName = "nemesis/tickets"
	queuers   = 5
	// waitsFor is how long a player waits for a match before withdrawing the ticket.
	waitsFor = 2 * time.Second
)

// queue is the matchmaker workload. It checks that no ticket is matched twice, is matched after it
// was withdrawn, or vanishes while its session lasts.
type queue struct {
	clients []*client.Client

	mu      sync.Mutex
	fates   map[grid.ID]grid.ID // the match of each ticket, or zero if withdrawn
	matches int                 // tickets that were matched
	found   verdict
}

func newQueue(ctx context.Context, w *world) (*queue, error) {
	clients, err := w.Players.DialMany(ctx, "nemesis-queuer", queuers)
	return &queue{clients: clients, fates: make(map[grid.ID]grid.ID)}, err
}

// wait adds a matchmaker ticket, unless the client already has one. It then records whether the
// ticket was matched or withdrawn.
func (q *queue) wait(ctx context.Context, c *client.Client) error {
	session := c.Session()
	s, err := c.Tickets(ctx)
	if err != nil {
		return err
	}
	if s.Matched != nil {
		return q.receive(ctx, c)
	}
	if len(s.Tickets) == 0 {
		id, err := c.AddTicket(ctx, matchmaker.Ticket{Min: 2, Max: 3, Patience: waitsFor / 8})
		if s.Tickets = append(s.Tickets, id); err != nil {
			return err
		}
	}
	brief, cancel := context.WithTimeout(ctx, waitsFor)
	defer cancel()
	if q.receive(brief, c) == nil {
		return nil
	}
	if err = c.RemoveTicket(ctx, s.Tickets[0]); err == nil {
		q.note(s.Tickets[0], grid.ID{})
	}
	if fault.CodeOf(err) != fault.NotFound {
		return err
	}
	if err = q.receive(ctx, c); errors.Is(err, client.ErrNoTickets) && c.Session() == session {
		q.mu.Lock()
		defer q.mu.Unlock()
		q.found.lose("%s: ticket %v vanished without a match", queueName, s.Tickets[0])
	}
	return err
}

func (q *queue) receive(ctx context.Context, c *client.Client) error {
	m, err := c.Matched(ctx)
	for _, e := range m.Entrants {
		q.note(e.Ticket, m.Match)
	}
	return err
}

func (q *queue) note(ticket, match grid.ID) {
	q.mu.Lock()
	defer q.mu.Unlock()
	switch was, is := q.fates[ticket]; {
	case is && was != match:
		q.found.double("%s: ticket %v was matched twice, or matched and withdrawn: %v and %v",
			queueName, ticket, was, match)
	case !is && match != grid.ID{}:
		q.matches++
	}
	q.fates[ticket] = match
}

func (q *queue) check() verdict {
	q.mu.Lock()
	defer q.mu.Unlock()
	return q.found.take()
}

func (q *queue) actors() (all []actor) {
	for _, c := range q.clients {
		act := func(ctx context.Context, _ *rand.Rand) error {
			return ignoreRefusal(q.wait(ctx, c))
		}
		all = append(all, actor{queueName, 4 * pauseMax, act})
	}
	return all
}
