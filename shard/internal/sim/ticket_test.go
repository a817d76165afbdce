package sim

import (
	"context"
	"encoding/binary"
	"fmt"
	"slices"
	"sync"
	"time"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/matchmaker"
	"github.com/thronggrid/throng/grid/pack"
)

// tickets tracks the players' matchmaker tickets.
type tickets struct {
	mu      sync.Mutex
	drawn   uint64
	matched map[grid.ID]matchmaker.Matched // first match reported for each ticket
	removed map[grid.ID]bool               // tickets whose removal was acknowledged
}

// matcherCalls implements grid.Calls for a node's matcher, which calls it from several goroutines.
type matcherCalls struct {
	grid.Calls
	client *client
	node   int
}

func (c matcherCalls) take() (give func()) {
	give = c.client.takeTurn()
	c.client.node = c.node
	return give
}

// Random implements grid.Calls.
func (c matcherCalls) Random(b []byte) { slotCalls{client: c.client}.Random(b) }

// Query implements grid.Calls.
func (c matcherCalls) Query(_ context.Context, s grid.Slot, kind grid.Kind, body []byte) ([]byte, error) {
	defer c.take()()
	return c.client.query(grid.Leader, s, kind, body)
}

// Repeat implements grid.Calls.
func (c matcherCalls) Repeat(_ context.Context, s grid.Slot, kind grid.Kind, body []byte) ([]byte, error) {
	defer c.take()()
	if a, fate := c.client.attempt(kind, s, grid.RequestID{}, body); fate == done && a.status == 0 {
		return a.body, nil
	}
	return nil, errDown
}

// match runs a process's matchmaker. Half of the processes have a hook that returns a new match ID on each call.
func (n *node) match(l *life, leads func(grid.Slot) bool) {
	w := n.w
	var hooks matchmaker.Hooks
	if (l.number+n.index)%2 == 0 {
		hooks.Matched = func(context.Context, []matchmaker.Entrant) grid.ID {
			time.Sleep(300 * time.Millisecond)
			return w.drawID()
		}
	}
	c := w.newClient(1000+w.conn(), newNumbers(4))
	m := matchmaker.Start(matchmaker.Options{Clock: l.clock, Log: w.log, Records: w.records,
		Calls: matcherCalls{client: c, node: n.index},
		Leads: func() bool { return leads(matchmaker.Home()) }, Hooks: func() matchmaker.Hooks { return hooks }})
	<-l.ctx.Done()
	m.Close()
}

// drawID returns a new unique ID.
func (w *world) drawID() (id grid.ID) {
	w.tickets.mu.Lock()
	defer w.tickets.mu.Unlock()
	if w.tickets.drawn++; w.tickets.drawn == 1 {
		w.tickets.matched, w.tickets.removed = map[grid.ID]matchmaker.Matched{}, map[grid.ID]bool{}
	}
	binary.BigEndian.PutUint64(id[8:], w.tickets.drawn)
	return id
}

// newTicket returns a matchmaker ticket that accepts any opponent after waiting for a second.
func (p *player) newTicket() *matchmaker.Ticket {
	mode := p.rand.IntN(2)
	return &matchmaker.Ticket{ID: p.w.drawID(), Min: 2, Max: 2 + p.rand.IntN(2), Patience: time.Second,
		Properties: fmt.Sprintf(`{"mode":%d}`, mode), Query: fmt.Sprintf("+properties.mode:%d", mode),
		Wider: []matchmaker.Stage{{After: time.Second, Query: "*"}}}
}

// queue performs a random matchmaker operation.
func (p *player) queue() {
	switch p.rand.IntN(8) {
	case 0:
		_, _ = p.ask(grid.Leader, matchmaker.KindStats, new(matchmaker.Request))
	case 1:
		p.takeBack()
	case 2:
		_, _ = p.serve(matchmaker.KindAddParty,
			&matchmaker.PartyRequest{Ticket: *p.newTicket(), Party: p.w.party(p.rand.IntN(parties))})
	default:
		p.write(matchmaker.KindAdd, p.newTicket())
	}
}

// status queries the session's tickets and handles its match, if one was found.
func (p *player) status() (s matchmaker.Status, ok bool) {
	reply, ok := p.read(grid.Leader, matchmaker.KindGet, new(matchmaker.Request))
	if ok {
		in := pack.NewCursor(reply)
		var err error
		s, err = matchmaker.Get.Decode(&in)
		p.w.failIf(err != nil, "decode tickets: %v", err)
	}
	if s.Matched != nil {
		p.matched(s.Matched)
	}
	return s, ok
}

// takeBack removes one of the player's matchmaker tickets. If there is none, it sends an unknown ticket ID.
func (p *player) takeBack() {
	s, _ := p.status()
	id := grid.ID{0: 1}
	if len(s.Tickets) > 0 {
		id = s.Tickets[0]
	}
	if a, fate := p.write(matchmaker.KindRemove, &matchmaker.TicketRequest{Ticket: id}); fate == done &&
		fault.Code(a.status) == fault.OK {
		t := &p.w.tickets
		t.mu.Lock()
		_, is := t.matched[id]
		t.removed[id] = true
		t.mu.Unlock()
		p.w.failIf(is, "ticket %v was removed, though it was matched", id)
	}
}

// heardMatch handles a push with a matchmaker result.
func (p *player) heardMatch(body []byte) {
	in := pack.NewCursor(body)
	m, err := matchmaker.DecodeMatched(&in)
	p.w.failIf(err != nil, "decode a match: %v", err)
	p.matched(&m)
}

// matched checks that none of a match's tickets was removed or matched elsewhere, and then confirms the match.
func (p *player) matched(m *matchmaker.Matched) {
	t, fresh := &p.w.tickets, 0
	var wrong string
	var users []grid.ID
	t.mu.Lock()
	for _, e := range m.Entrants {
		switch was, is := t.matched[e.Ticket]; {
		case t.removed[e.Ticket]:
			wrong = fmt.Sprintf("ticket %v was matched, though it was removed", e.Ticket)
		case !is:
			t.matched[e.Ticket], fresh = *m, fresh+1
		case was.Match != m.Match || was.Time != m.Time:
			wrong = fmt.Sprintf("ticket %v was matched twice: %v and %v", e.Ticket, was.Match, m.Match)
		}
		for _, member := range e.Members {
			if slices.Contains(users, member.User) {
				wrong = fmt.Sprintf("%v was matched with himself", member.User)
			}
			users = append(users, member.User)
		}
	}
	t.mu.Unlock()
	p.w.failIf(wrong != "", "%s", wrong)
	p.w.failIf(!slices.Contains(users, p.user), "%v is told of a match of %v", p.user, users)
	p.w.count("tickets matched", fresh)
	if p.gate != nil {
		p.send(matchmaker.KindConfirm, &matchmaker.TicketRequest{Ticket: m.Ticket})
	}
}

// settleTickets queues all players. It checks that compatible players are soon matched and that no ticket outlives its
// session.
func (w *world) settleTickets() {
	for _, p := range w.players {
		if p.connected() {
			p.status()
			p.write(matchmaker.KindAdd, p.newTicket())
		}
	}
	w.await(settleWithin, func() string {
		var waiting []*player
		own := make(map[grid.ID]bool)
		for _, p := range w.players {
			if p.listen(); !p.connected() {
				continue
			}
			s, ok := p.status()
			if !ok || s.Deciding || s.Matched != nil {
				return fmt.Sprintf("%v waits for %+v", p.user, s)
			}
			for _, id := range s.Tickets {
				own[id] = true
			}
			if len(s.Tickets) > 0 {
				waiting = append(waiting, p)
			}
		}
		reply, ok := w.players[0].read(grid.Leader, matchmaker.KindStats, new(matchmaker.Request))
		in := pack.NewCursor(reply)
		if stats, err := matchmaker.GetStats.Decode(&in); !ok || err != nil || stats.Tickets != len(own) {
			return fmt.Sprintf("%d tickets wait, and players have %d", stats.Tickets, len(own))
		}
		// Tolerate unmatched players in two cases: at most two remain, since players 0 and 1 may have blocked each
		// other; or some of them share a party's ticket.
		if len(waiting) > 2 && len(own) >= len(waiting) {
			return fmt.Sprintf("%d players are forgotten, with %d tickets", len(waiting), len(own))
		}
		return ""
	})
}
