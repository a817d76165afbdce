package matchmaker

import (
	"bytes"
	"slices"
	"strings"
	"testing"
	"time"

	"pgregory.net/rapid"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/gridtest"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/pack"
	"github.com/thronggrid/throng/grid/party"
)

// naive is a simple reference model of the matchmaker's ticket pool.
type naive struct {
	waiting []*entry
	matched map[grid.SessionID]grid.ID // the ticket with which each session was matched
}

func (n *naive) of(s grid.SessionID) (ids []grid.ID) {
	for _, e := range n.waiting {
		if slices.Contains(e.members, memberOf(s)) {
			ids = append(ids, e.ID)
		}
	}
	return ids
}

func (n *naive) drop(which func(*entry) bool) { n.waiting = slices.DeleteFunc(n.waiting, which) }

func (n *naive) forget(s grid.SessionID) {
	n.drop(func(e *entry) bool { return slices.Contains(e.members, memberOf(s)) })
	delete(n.matched, s)
}

// admit returns the expected status code for adding a ticket for the sessions. On success it removes the same players'
// older sessions from the model.
func (n *naive) admit(sessions []grid.SessionID) fault.Code {
	has := func(s grid.SessionID) bool { return len(n.of(s)) > 0 || n.matched[s] != grid.ID{} }
	for _, s := range sessions {
		if has(s+1000) || n.matched[s] != (grid.ID{}) {
			return fault.FailedPrecondition
		} else if len(n.of(s)) == TicketsPerPlayerMax {
			return fault.ResourceExhausted
		}
	}
	for _, s := range sessions {
		if s > 1000 {
			n.forget(s - 1000)
		}
	}
	return fault.OK
}

// take matches two tickets if both are waiting and they share no player.
func (n *naive) take(a, b *entry) {
	if !slices.Contains(n.waiting, a) || !slices.Contains(n.waiting, b) ||
		slices.ContainsFunc(a.members, func(m Member) bool { return b.has(m.User) }) {
		return
	}
	for _, e := range []*entry{a, b} {
		for _, m := range e.members {
			n.forget(m.Session)
			n.matched[m.Session] = e.ID
		}
	}
}

// TestModel compares the pool with the model under random proposals, clones and restores.
func TestModel(t *testing.T) {
	all := who(1, 2, 3, 4, 1001, 1002)
	rapid.Check(t, func(t *rapid.T) {
		w, n := newWorld(t), &naive{matched: map[grid.SessionID]grid.ID{}}
		ever := []*entry{{number: 1, members: []Member{memberOf(1)}}}
		session := func() grid.SessionID { return rapid.SampledFrom(all).Draw(t, "session") }
		ticket := func() *entry { return rapid.SampledFrom(ever[max(0, len(ever)-6):]).Draw(t, "ticket") }
		var clone *pool
		var cloned []byte
		t.Repeat(map[string]func(*rapid.T){
			"add": func(t *rapid.T) {
				sessions := rapid.SampledFrom([][]grid.SessionID{{session()}, {session()}, {3, 4}, {4, 1001}}).Draw(t,
					"who")
				want := n.admit(sessions)
				if _, err := w.add(of(2, 4), sessions...); fault.CodeOf(err) != want {
					t.Fatalf("%v, want %v", err, want)
				}
				if _, e, _ := w.pool.tickets.Max(); want == fault.OK {
					n.waiting, ever = append(n.waiting, e), append(ever, e)
				}
			},
			"remove": func(t *rapid.T) {
				s, e := session(), ticket()
				want := slices.Contains(n.of(s), e.ID)
				if err := w.write(prepareTicket, KindRemove, s, &TicketRequest{e.ID}); (err == nil) != want {
					t.Fatalf("%v, want it to be there: %v", err, want)
				}
				n.drop(func(x *entry) bool { return want && x == e })
			},
			"propose": func(*rapid.T) {
				a, b := ticket(), ticket()
				w.must(w.matcher.propose(t.Context(), [][]*waiter{{{entry: a}, {entry: b}}}, false))
				n.take(a, b)
			},
			"confirm": func(*rapid.T) {
				s, e := session(), ticket()
				if w.must(w.write(prepareTicket, KindConfirm, s, &TicketRequest{e.ID})); n.matched[s] == e.ID {
					delete(n.matched, s)
				}
			},
			"end": func(*rapid.T) { // ends a session, but lets later steps reuse its id
				s := session()
				w.end(s)
				w.deliver()
				delete(w.ended, s)
				n.forget(s)
			},
			"regroup": func(*rapid.T) {
				id := partyOf(session())
				w.turn(func(t *grid.Turn) { w.pool.Regrouped(t, id) })
				n.drop(func(e *entry) bool { return e.party == id })
			},
			"restore": func(*rapid.T) { w.failOver() },
			"clone":   func(*rapid.T) { clone, cloned = w.pool.Clone(), gridtest.Encode(w.pool) },
			"": func(t *rapid.T) {
				w.deliver()
				for _, s := range all {
					got, by := w.status(s), grid.ID{}
					if got.Matched != nil {
						by = got.Matched.Ticket
					}
					if !slices.Equal(got.Tickets, n.of(s)) || by != n.matched[s] {
						t.Fatalf("session %d has %+v, want %v and a match by %v", s, got, n.of(s), n.matched[s])
					}
				}
				if len(n.matched) == 0 && w.pool.matches.Len() > 0 || w.pool.parties.Len() > len(n.waiting) {
					t.Fatalf("something is kept for nobody")
				}
				if clone != nil && !bytes.Equal(gridtest.Encode(clone), cloned) {
					t.Fatalf("a clone has changed")
				}
			},
		})
	})
}

// TestMatchIsPushedUntilConfirmed checks that an unconfirmed match is pushed repeatedly, also to a resumed session's
// new connection. The pushes must stop after UnconfirmedMax.
func TestMatchIsPushedUntilConfirmed(t *testing.T) {
	w := newWorld(t)
	w.add(of(2, 2), 1)
	w.add(of(2, 2), 2)
	first := w.pass(0)
	if w.groups(first[:1]); len(first) != 2 || len(w.pass(time.Second/2)) > 0 {
		t.Fatalf("at first %+v", first)
	}
	w.failOver()
	if again := w.pass(time.Second); len(again) != 1 || again[0].Time != first[1].Time || again[0].to != first[1].to {
		t.Errorf("after a second %+v", again)
	}
	at := grid.Address{Session: 2, Origin: 5, Conn: 6}
	w.turn(func(t *grid.Turn) { w.pool.Resumed(t, memberOf(2).User, at) })
	if moved := w.pass(0); len(moved) != 1 || moved[0].to != at {
		t.Errorf("once it is resumed %+v", moved)
	}
	if last := w.pass(UnconfirmedMax); len(last) > 0 || w.pool.matches.Len() > 0 {
		t.Errorf("in the end %+v", last)
	}
}

// TestASessionIsWatchedOnce checks that the pool subscribes to a session's changes only for the first ticket. When the
// session ends, the pool must delete all state about it.
func TestASessionIsWatchedOnce(t *testing.T) {
	w := newWorld(t)
	for _, want := range []int{1, 0} {
		id, err := w.add(of(2, 2), 1)
		if w.must(err); len(w.outbox) != want {
			t.Errorf("%d messages, want %d", len(w.outbox), want)
		}
		w.deliver()
		w.must(w.write(prepareTicket, KindRemove, 1, &TicketRequest{id}))
	}
	w.end(1)
	if w.deliver(); w.pool.players.len()+w.pool.sessions.Len() > 0 {
		t.Errorf("the session is still known")
	}
}

// TestChangeBeforeWatch ends a session and changes a party before the pool has subscribed to their changes. Their
// tickets must still be removed.
func TestChangeBeforeWatch(t *testing.T) {
	w := newWorld(t)
	w.add(of(9, 9), 1)
	w.end(1)
	w.add(of(9, 9), 2, 3)
	w.parties[party.Key(partyOf(2))] = who(2, 4)
	if w.deliver(); w.pool.tickets.Len()+w.pool.parties.Len() > 0 || w.pool.players.len() != 2 {
		t.Errorf("%d tickets wait, of %d players", w.pool.tickets.Len(), w.pool.players.len())
	}
}

// TestATicketThatIsSentAgain checks that a retried ticket is added only once, even if it has been matched.
func TestATicketThatIsSentAgain(t *testing.T) {
	w := newWorld(t)
	for i := range 3 {
		w.drawn = 0
		_, err := w.add(of(2, 2), 1, 2)
		if w.must(err); w.pool.tickets.Len() != 1-i/2 {
			t.Errorf("%d tickets wait, after %d tries", w.pool.tickets.Len(), i+1)
		}
		if i == 1 {
			w.pass(0)
		}
	}
}

// TestLargeTickets checks that a list has all large tickets, although they need several pages.
func TestLargeTickets(t *testing.T) {
	x := Ticket{Min: 2, Max: 2, Query: "+properties.b:1", Properties: `{"a":"` + strings.Repeat("x", 200_000) + `"}`}
	w := newWorld(t)
	for session := range grid.SessionID(9) {
		if _, err := w.add(x, session+1); err != nil {
			t.Fatal(err)
		}
	}
	for limit, want := range map[int]int{7: 7, 100: 9} {
		if all, err := ListWaiting(t.Context(), w, 0, limit); len(all) != want || err != nil {
			t.Errorf("a list of up to %d has %d tickets, %v; want %d", limit, len(all), err, want)
		}
	}
}

func TestRefusedTickets(t *testing.T) {
	long := func(n int) string { return `{"a":"` + strings.Repeat("x", n) + `"}` }
	var many string
	for i := range PropertiesMax {
		many += `"` + string(rune('α'+i)) + `":1,`
	}
	for want, x := range map[string]Ticket{
		"1 to 2 players": of(1, 2), "3 to 2 players": of(3, 2), "2 to 257": of(2, CountMax+1),
		"must divide":           {Min: 3, Max: 4, Multiple: 2},
		"wrong at character":    {Min: 2, Max: 2, Wider: []Stage{{1, "a:>>"}}},
		"comes later":           {Min: 2, Max: 2, Wider: []Stage{{time.Second, ""}, {time.Second, ""}}},
		"17 wider":              {Min: 2, Max: 2, Wider: make([]Stage, StagesMax+1)},
		"a patience":            {Min: 2, Max: 2, Patience: -time.Second},
		"steps":                 {Min: 2, Max: 2, Query: "/a{600}/"},
		"together":              {Min: 2, Max: 2, Query: long(QueriesBytesMax)},
		"must be a JSON object": {Min: 2, Max: 2, Properties: "[1]"},
		"strings or numbers":    {Min: 2, Max: 2, Properties: `{"a":[1]}`},
		"properties (257)":      {Min: 2, Max: 2, Properties: "{" + many + `"a":1}`},
		"metadata_bytes_max":    {Min: 2, Max: 2, Properties: long(grid.MetadataBytesDefault)},
		"up to 6710":            {Min: 2, Max: 100, Properties: long(7000)},
		"up to 1024":            {Min: 2, Max: CountMax, Properties: long(1024)},
	} {
		in := pack.NewCursor(x.Append(nil))
		_, _, err := prepareAdd(callerOf(1), &in, x.Fields(), nil)
		if fault.CodeOf(err) != fault.InvalidArgument || !strings.Contains(err.Error(), want) {
			t.Errorf("%v, want %q", err, want)
		}
	}
	for _, sessions := range [][]grid.SessionID{{1, 2, 3}, {1, 1001}} {
		if _, err := newWorld(t).add(of(2, 2), sessions...); fault.CodeOf(err) != fault.InvalidArgument {
			t.Errorf("the party %v for a match of two: %v", sessions, err)
		}
	}
}
