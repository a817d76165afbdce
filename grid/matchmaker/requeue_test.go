package matchmaker

import (
	"context"
	"errors"
	"slices"
	"testing"
	"time"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/gridtest"
	"github.com/thronggrid/throng/grid/match"
	"github.com/thronggrid/throng/grid/party"
	"github.com/thronggrid/throng/grid/record"
)

// failingWorld returns a world whose Hooks.Matched fails, and the number of its calls.
func failingWorld(t *testing.T, level uint64) (*world, *int) {
	w, calls := newWorld(t), new(0)
	w.level = level
	w.hooks.Matched = func(context.Context, []Entrant) grid.ID {
		*calls++
		return Failed()
	}
	return w, calls
}

func TestTicketsReturnWhenTheHookFails(t *testing.T) {
	w, calls := failingWorld(t, requeueLevel)
	other, _ := w.add(of(5, 5), 1)
	own, _ := w.add(of(3, 3), 1)
	ofParty, _ := w.add(of(3, 3), 2, 3)
	for range 240 {
		if told := w.pass(time.Second / 4); len(told) > 0 {
			t.Fatalf("pushed %+v", told)
		}
		w.failOver()
	}
	if *calls < 7 || *calls > 11 { // with the longest and the shortest rests
		t.Errorf("the hook ran %d times in a minute", *calls)
	}
	if !slices.Equal(w.status(1).Tickets, []grid.ID{own, other}) ||
		!slices.Equal(w.status(3).Tickets, []grid.ID{ofParty}) {
		t.Fatalf("the players have %+v and %+v", w.status(1), w.status(3))
	}
	w.pass(restMax) // this leader sees the tickets leave and return
	w.hooks.Matched = func(context.Context, []Entrant) grid.ID { return grid.ID{7} }
	if told := w.pass(restMax); len(told) != 3 || told[0].Match != (grid.ID{7}) || w.pool.tickets.Len() != 0 {
		t.Errorf("after the fix: pushed %+v, and %d tickets wait", told, w.pool.tickets.Len())
	}
}

// While the hook runs, a player leaves, a party changes, and the pool is restored from a snapshot.
func TestOnlyValidTicketsReturn(t *testing.T) {
	w, _ := failingWorld(t, requeueLevel)
	w.hooks.Matched = func(context.Context, []Entrant) grid.ID {
		w.deliver()
		w.end(2)
		w.deliver()
		w.parties[party.Key(partyOf(3))] = []grid.SessionID{3}
		w.mu.Lock()
		defer w.mu.Unlock()
		w.pool = gridtest.Recode(w, decodePool, w.pool)
		return Failed()
	}
	w.add(of(9, 9), 1)
	w.add(of(4, 4), 1)
	w.add(of(4, 4), 2)
	w.add(of(4, 4), 3, 4)
	if told := w.pass(0); len(told) > 0 || len(w.status(1).Tickets) != 2 || w.pool.tickets.Len() != 2 {
		t.Errorf("pushed %+v; the player has %+v, and %d tickets wait", told, w.status(1), w.pool.tickets.Len())
	}
	if w.pool.matches.Len() != 0 || w.pool.held != 0 || w.status(3).Deciding {
		t.Errorf("the match has remained: %+v", w.status(3))
	}
}

// A match cancels its players' other tickets. One that its player removes while the hook runs must stay removed.
func TestRemovedTicketDoesNotReturn(t *testing.T) {
	w, _ := failingWorld(t, requeueLevel)
	other, _ := w.add(of(9, 9), 1)
	own, _ := w.add(of(2, 2), 1)
	w.add(of(2, 2), 2)
	w.hooks.Matched = func(context.Context, []Entrant) grid.ID {
		if err := w.write(prepareTicket, KindRemove, 2, &TicketRequest{other}); err == nil {
			t.Error("another player has removed the ticket")
		}
		if err := w.write(prepareTicket, KindRemove, 1, &TicketRequest{other}); err != nil {
			t.Errorf("removing the ticket: %v", err)
		}
		return Failed()
	}
	w.pass(0)
	if got := w.status(1).Tickets; !slices.Equal(got, []grid.ID{own}) {
		t.Errorf("the player has the tickets %v, want only %v", got, own)
	}
}

// The last release cannot return tickets, so the players get a match that they cannot join.
func TestFailedHookGivesNoRelayedMatchBeforeAnUpgrade(t *testing.T) {
	w, _ := failingWorld(t, requeueLevel-1)
	w.add(of(2, 2), 1)
	w.add(of(2, 2), 2)
	if told := w.pass(0); len(told) != 2 || !told[0].Named || match.SortOf(told[0].Match) != match.Authoritative {
		t.Errorf("pushed %+v", told)
	}
}

// downStore is a database without blocks that may be unavailable.
type downStore struct {
	record.Store
	err   error
	reads int
}

func (s *downStore) View(context.Context, func(record.Reader) error) error {
	s.reads++
	return s.err
}

func TestMatchmakingWaitsForBlocks(t *testing.T) {
	w, store := newWorld(t), &downStore{err: errors.New("the database is down")}
	w.matcher.Records = store
	w.add(of(2, 2), 1)
	w.add(of(2, 2), 2)
	for range 40 {
		if told := w.pass(time.Second / 4); len(told) > 0 {
			t.Fatalf("matched without reading the blocks: %+v", told)
		}
	}
	if store.reads > 11 {
		t.Errorf("%d reads in ten seconds", store.reads)
	}
	store.err = nil
	if told := w.pass(blocksRetryDelay); len(told) != 2 {
		t.Errorf("after the outage: pushed %+v", told)
	}
}

func TestTicketsWithOperatorsAreRefused(t *testing.T) {
	w := newWorld(t)
	const text = "properties.mode:duel AND properties.region:eu"
	for _, ticket := range []Ticket{
		{Min: 2, Max: 2, Query: text}, {Min: 2, Max: 2, Wider: []Stage{{time.Second, text}}},
	} {
		if _, err := w.add(ticket, 1); err == nil {
			t.Errorf("accepted %+v", ticket)
		}
		if _, err := (adder{}).addParty(t.Context(), callerOf(1), &PartyRequest{Ticket: ticket}); err == nil {
			t.Errorf("accepted %+v from a party", ticket)
		}
	}
}
