package matchmaker

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"pgregory.net/rapid"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/internal/query"
)

// step describes a ticket to add, the time to wait, and the expected matches.
type step struct {
	who  []grid.SessionID
	t    Ticket
	pass time.Duration
	want string
}

func who(all ...grid.SessionID) []grid.SessionID { return all }

func of(least, limit int) Ticket { return Ticket{Min: least, Max: limit} }

func skilled(size, skill, from, to int) Ticket {
	return Ticket{Min: size, Max: size, Properties: fmt.Sprintf(`{"s":%d}`, skill),
		Query: fmt.Sprintf("+properties.s:>=%d +properties.s:<=%d", from, to)}
}

func TestWhoIsMatched(t *testing.T) {
	const patience, second = PatienceDefault, time.Second
	wider, even := skilled(2, 5, 5, 5), Ticket{Min: 2, Max: 6, Multiple: 2}
	wider.Wider = []Stage{{3 * second, "properties.s:6"}, {9 * second, "properties.s:7"}}
	picky := func(name string) Ticket {
		return Ticket{Min: 2, Max: 2, Query: "properties.kind:host", Properties: `{"map":"` + name + `"}`}
	}
	host := Ticket{Min: 2, Max: 2, Query: "* properties.map:cave^2", Properties: `{"kind":"host"}`}
	for name, steps := range map[string][]step{
		"a full match at once": {{who(1), of(2, 3), 0, ""}, {who(2), of(2, 3), 0, ""},
			{who(3), of(2, 3), 0, "[1 2 3]"}},
		"fewer, later": {{who(1), of(2, 4), second, ""}, {who(2), of(2, 4), patience - 2*second, ""},
			{who(3), of(2, 4), second, "[1 2 3]"}},
		"who has waited takes who comes": {{who(1), of(2, 4), patience, ""}, {who(2), of(2, 4), 0, "[1 2]"}},
		"but not who wants more": {{who(1), of(2, 3), patience, ""}, {who(2), of(2, 4), 0, ""},
			{pass: patience, want: "[1 2]"}},
		"a full match waits for the other": {{who(1), of(2, 4), 0, ""}, {who(2), of(2, 2), 0, ""},
			{pass: patience, want: "[1 2]"}},
		"never too few": {{who(1), of(3, 4), 0, ""}, {who(2), of(2, 4), 2 * patience, ""}},
		"a multiple": {{who(1), even, 0, ""}, {who(2), of(2, 6), 0, ""},
			{who(3), even, patience, "[1 2]"}},
		"both agree": {{who(1), skilled(2, 1, 0, 9), 0, ""}, {who(2), skilled(2, 2, 2, 9), 0, ""},
			{who(3), skilled(2, 3, 2, 2), 0, "[2 3]"}},
		"all agree, though the oldest is left out": {{who(1), skilled(3, 1, 0, 5), 0, ""},
			{who(2), skilled(3, 8, 5, 9), 0, ""},
			{who(3), skilled(3, 9, 5, 9), 0, ""}, {who(4), skilled(3, 5, 0, 9), 0, "[2 3 4]"}},
		"wider and wider": {{who(1), wider, 0, ""}, {who(2), skilled(2, 7, 0, 9), 3 * second, ""}, {pass: 5 * second},
			{pass: second, want: "[1 2]"}},
		"the best, then the oldest": {{who(1), picky("hill"), 0, ""}, {who(2), picky("cave"), 0, ""},
			{who(3), picky("hill"), 0, ""},
			{who(4), host, 0, "[2 4]"}, {who(5), host, 0, "[1 5]"}},
		"parties stay whole": {{who(1, 2, 3), of(4, 4), 0, ""}, {who(4, 5), of(4, 4), 0, ""},
			{who(6, 7), of(4, 4), 0, "[4 5 6 7]"},
			{who(8), of(4, 4), 0, "[1 2 3 8]"}},
		"a party alone only if it is full": {{who(1, 2), of(2, 4), patience, ""}, {who(3, 4), of(2, 2), 0, "[3 4]"}},
		"not with himself, and once": {{who(1), of(2, 2), 0, ""}, {who(1), of(2, 2), 0, ""},
			{who(2), of(2, 2), 0, "[1 2]"},
			{who(3), of(2, 2), 0, ""}},
		"by his later session": {{who(1), of(2, 2), 0, ""}, {who(1001), of(2, 2), 0, ""},
			{who(2), of(2, 2), 0, "[2 1001]"}},
	} {
		for _, failing := range []bool{false, true} {
			w := newWorld(t)
			for i, s := range steps {
				if len(s.who) > 0 {
					_, err := w.add(s.t, s.who...)
					w.must(err)
				}
				// Skip the failover for two cases that depend on the search order, which a failover changes.
				if failing && name != "the best, then the oldest" && name != "a multiple" {
					w.failOver()
				}
				if got := fmt.Sprint(w.groups(w.pass(s.pass))); got != "["+s.want+"]" {
					t.Errorf("%s, with failovers %v, step %d: %s, want [%s]", name, failing, i, got, s.want)
				}
			}
		}
	}
}

// drawTicket generates a ticket for a fixed match size, with both indexed and unindexed query terms.
func drawTicket(t *rapid.T) Ticket {
	pick := func(all ...string) string { return rapid.SampledFrom(all).Draw(t, "") }
	var many string
	if rapid.IntRange(0, 5).Draw(t, "") == 0 { // sometimes add too many properties to index all their combinations
		for i := range 9 {
			many += fmt.Sprintf(`"t%d":"x","n%d":1,`, i, i)
		}
	}
	x := Ticket{Min: rapid.IntRange(2, 4).Draw(t, "size"), Properties: "{" + many + pick(``, `"r":"x",`) +
		pick(``, `"m":"a",`, `"m":"b",`, `"m":1,`, `"m":"1",`) + pick(`"s":0`, `"s":1`, `"s":2.5`, `"s":-1`, `"s":"1"`,
		`"o":1`) + "}"}
	x.Max = x.Min
	for range rapid.IntRange(0, 2).Draw(t, "terms") {
		x.Query += pick("+", "+", "-", "") + "properties." +
			pick("m:a", "m:a +properties.r:x", "m:1 +properties.r:x", "m:1", "m:/a|b/", "s:>=1", "s:>0", "s:<=1",
				"s:<2.5", "s:1", "n1:>0") + " "
	}
	return x
}

// suit reports whether the tickets are all compatible, without using the index.
func suit(group []*entry) bool {
	for _, a := range group {
		q, _ := query.Parse(a.Query)
		for _, b := range group {
			if _, is := q.Match(query.Flatten("properties", b.Properties)); a != b && !is {
				return false
			}
		}
	}
	return countPlayers(group) > 0
}

// possible reports whether any of the candidate tickets can complete the group. It searches exhaustively.
func possible(group, from []*entry) bool {
	n := countPlayers(group)
	if len(group) > 0 && !slices.ContainsFunc(group, func(e *entry) bool { return e.Max != n }) {
		return true
	}
	for i, e := range from {
		if next := append(slices.Clip(group), e); n < 4 && suit(next) && possible(next, from[i+1:]) {
			return true
		}
	}
	return false
}

// TestNoMatchIsWrongOrMissed compares the matcher with an exhaustive search.
func TestNoMatchIsWrongOrMissed(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		w, added := newWorld(t), map[grid.ID]*entry{}
		for range rapid.IntRange(5, 16).Draw(t, "rounds") {
			for range rapid.IntRange(1, 3).Draw(t, "tickets") {
				s := grid.SessionID(rapid.IntRange(1, 20).Draw(t, "session"))
				if id, err := w.add(drawTicket(t), who(s, s+1)[:1+rapid.IntRange(0, 5).Draw(t, "")/5]...); err == nil {
					_, added[id], _ = w.pool.tickets.Max()
				}
			}
			if rapid.IntRange(0, 9).Draw(t, "") == 0 {
				w.failOver()
			}
			all := w.pass(0)
			for _, m := range all {
				var group []*entry
				for _, e := range m.Entrants {
					group = append(group, added[e.Ticket])
				}
				if !suit(group) || !possible(group, nil) {
					t.Fatalf("a wrong match: %+v", m)
				}
			}
			if w.groups(all); possible(nil, w.pool.tickets.Values()) {
				t.Fatalf("a match is possible, and not made")
			}
		}
		w.matcher.drop(w.pool.tickets.Keys())
		if w.must(w.matcher.follow(t.Context())); len(w.matcher.lists) > 1 ||
			w.matcher.lists[0].postings.Len()+len(w.matcher.lists[0].counts)+
				w.matcher.due.Len()+len(w.matcher.recent)+len(w.matcher.shapes.byKey) > 0 {
			t.Fatalf("the index has something, and no tickets")
		}
	})
}

// TestASearchReadsLittle checks that a search evaluates only tickets with the requested mode and skill range. It must
// also skip tickets whose own queries could never accept the searching ticket.
func TestASearchReadsLittle(t *testing.T) {
	x := newIndex(sizes{ownListsMin: 2})
	more := []string{"", "+properties.map:a", "+properties.ping:<9", "-properties.mode:m*"}
	for i := range 40_000 {
		x.add(&entry{number: int64(1 + i),
			Properties: fmt.Sprintf(`{"mode":"m%d","skill":%d,"ping":9}`, i/4%10, i/40),
			Query:      "+properties.mode:m3 +properties.skill:>=500 +properties.skill:<=519 " + more[i%4]}, 0)
	}
	tried, s := 0, scan{index: &x, seed: x.tickets[1+4*5003]}
	if s.each(candidatesMin, func(*waiter) bool { tried++; return true }); tried != 19 || s.looked != 20 {
		t.Errorf("it tries %d tickets, and looks at %d; want 19, and itself too", tried, s.looked)
	}
}

// TestACrowdOfOneShapeHidesNoOther checks that a search picks the oldest compatible ticket, even after reading many
// newer tickets with a different kind of query.
func TestACrowdOfOneShapeHidesNoOther(t *testing.T) {
	x := newIndex(sizes{})
	add := func(number int, ticket Ticket) *waiter {
		ticket.Min, ticket.Max = 2, 2
		player := memberOf(grid.SessionID(number))
		return x.add(&entry{number: int64(number), Ticket: ticket, members: []Member{player}}, 0)
	}
	first := add(1, Ticket{Query: "+properties.nobody:1", Wider: []Stage{{time.Second, "+properties.rare:*"}}})
	for i := range 2 * candidatesMin {
		add(2+i, Ticket{Query: "+properties.rare:a"})
	}
	x.widen(first, 2*time.Second.Microseconds())
	s := search{index: &x, want: 1}
	if got := s.find(add(999, Ticket{Properties: `{"rare":"a"}`})); len(got) != 1 || got[0][1] != first {
		t.Errorf("the groups are %v", got)
	}
}

// TestACostlySearchGoesOn checks that a search that exceeds its work budget resumes later and finds its match.
func TestACostlySearchGoesOn(t *testing.T) {
	w := newWorld(t)
	long := Ticket{Min: 2, Max: 2, Query: "+properties.seeks:>0",
		Properties: `{"a":"` + strings.Repeat("x", 3000) + `"}`}
	for s := range grid.SessionID(3) {
		_, err := w.add(long, 1+s)
		w.must(err)
	}
	long.Properties = `{"a":"y"}`
	_, err := w.add(long, 4)
	w.must(err)
	_, err = w.add(Ticket{Min: 2, Max: 2, Query: "properties.a:/y|z{200}/", Properties: `{"seeks":1}`}, 5)
	w.must(err)
	w.must(w.matcher.follow(t.Context()))
	// Cancel the searches of tickets 1 to 4, as if they had run before ticket 5 arrived.
	for _, x := range w.matcher.tickets {
		if x.members[0].Session < 5 {
			w.matcher.schedule(x, never)
		}
	}
	var got []string
	for range 4 {
		got = append(got, fmt.Sprint(w.groups(w.pass(time.Second))))
	}
	if fmt.Sprint(got) != "[[] [] [] [[4 5]]]" {
		t.Errorf("second by second: %v", got)
	}
	if c := w.matcher.Work(); c.Groups != 1 || c.CutOff != 3 || c.Searches != 4 {
		t.Errorf("counters: %+v", c)
	}
}

// TestIndexedTicketSearchesAgain moves a ticket into the index while another ticket's search is interrupted. The
// interrupted search could miss the moved ticket, so that ticket must get a new search of its own.
func TestIndexedTicketSearchesAgain(t *testing.T) {
	w := newWorld(t)
	add := func(s grid.SessionID, query, properties string) {
		_, err := w.add(Ticket{Min: 2, Max: 2, Query: query, Properties: properties}, s)
		w.must(err)
	}
	for s := range grid.SessionID(3) {
		add(1+s, "+properties.seeks:>0", `{"n":5,"a":"`+strings.Repeat("x", 3000)+`"}`)
	}
	add(4, "+properties.seeks:>0", `{"n":1,"a":"y"}`)
	w.pass(0)
	add(5, "+properties.n:>0 +properties.a:/y|z{200}/", `{"seeks":1}`)
	if got := w.pass(0); len(got) > 0 || len(w.matcher.cut) != 1 {
		t.Fatalf("the search was not cut off: %+v", got)
	}
	add(6, "+nobody:1", "")
	if got := fmt.Sprint(w.groups(w.pass(0))); got != "[[4 5]]" {
		t.Errorf("matched %s", got)
	}
}

// TestNewTicketsGoFirst checks that after a failover, new tickets are matched without waiting for the backlog of old
// tickets.
func TestNewTicketsGoFirst(t *testing.T) {
	w := newWorld(t)
	for i := range int64(2 * roundStepsMax / seedSteps) {
		w.pool.enter(&entry{number: 1 + i, members: []Member{memberOf(9)},
			Min: 2, Max: 2, Query: "+a:b"})
	}
	w.add(of(2, 2), 1)
	w.add(of(2, 2), 2)
	if more, err := w.matcher.round(t.Context()); !more || err != nil || len(w.told) != 2 {
		t.Errorf("after one round there is more: %v, %v; pushed %v", more, err, w.told)
	}
}

// TestAScriptNamesTheMatch changes the leader while Hooks.Matched is choosing a match's id. The new leader must call
// the hook again, and players must receive only one id.
func TestAScriptNamesTheMatch(t *testing.T) {
	w := newWorld(t)
	called, answer := make(chan []Entrant), make(chan grid.ID)
	w.hooks.Matched = func(_ context.Context, tickets []Entrant) grid.ID {
		called <- tickets
		return <-answer
	}
	w.add(of(2, 2), 1)
	w.add(of(2, 2), 2)
	first := w.matcher
	_, err := first.round(t.Context())
	if w.must(err); len(<-called) != 2 || !w.status(1).Deciding || len(w.told) > 0 {
		t.Fatalf("while the script runs: %+v, and pushed %v", w.status(1), w.told)
	}
	w.hooks.Matched = func(context.Context, []Entrant) grid.ID { return grid.ID{7} }
	w.failOver()
	all := w.pass(0)
	answer <- grid.ID{8}
	first.done.Wait()
	if all = append(all, w.pass(time.Second)...); len(all) != 4 ||
		slices.ContainsFunc(all, func(m told) bool { return m.Match != grid.ID{7} || !m.Named }) {
		t.Errorf("pushed %+v", all)
	}
}

// TestAScriptChooses checks that Hooks.Override is offered different partners after it declines some. It also checks
// that invalid groups returned by the hook are ignored.
func TestAScriptChooses(t *testing.T) {
	w := newWorld(t)
	w.hooks.Override = func(_ context.Context, tickets []Entrant, groups [][]int) (chosen [][]int) {
		for _, g := range groups {
			if a, b := tickets[g[0]].Members[0].Session, tickets[g[1]].Members[0].Session; a == 19 && b == 20 {
				chosen = append(chosen, []int{g[0], g[0]}, g, g, nil)
			}
		}
		return chosen
	}
	for s := range grid.SessionID(20) {
		w.add(of(2, 2), 1+s)
	}
	var all []told
	for range 4 {
		all = append(all, w.pass(4*time.Second)...)
		if got := fmt.Sprint(w.groups(all)); got == "[[19 20]]" && len(all) == 2 && w.pool.tickets.Len() == 18 {
			return
		}
	}
	t.Errorf("pushed %+v", all)
}

func TestOneSided(t *testing.T) {
	const second = time.Second
	picky := func(size, skill int) Ticket { return skilled(size, skill, 99, 99) }
	for name, steps := range map[string][]step{
		"the newer ticket accepts": {{who(1), picky(2, 5), 0, ""}, {who(2), skilled(2, 1, 5, 5), 0, "[1 2]"}},
		"the older ticket accepts": {{who(1), skilled(2, 1, 5, 5), 0, ""}, {who(2), picky(2, 5), 0, ""},
			{pass: second, want: "[1 2]"}},
		"after its patience": {{who(1), skilled(2, 1, 5, 5), 0, ""}, {pass: PatienceDefault},
			{who(2), picky(2, 5), 0, ""}, {pass: PatienceDefault, want: "[1 2]"}},
		"but not for ever": {{who(1), skilled(2, 1, 5, 5), 0, ""}, {pass: 2 * PatienceDefault},
			{who(2), picky(2, 5), 0, ""}, {pass: 4 * PatienceDefault}},
		"partners need not agree": {{who(1), picky(3, 5), 0, ""}, {who(2), picky(3, 6), 0, ""},
			{who(3), picky(3, 7), 0, ""}, {who(4), skilled(3, 1, 6, 7), 0, "[2 3 4]"}},
		"sizes must agree": {{who(1), picky(3, 5), 0, ""}, {who(2), skilled(2, 1, 5, 5), second, ""}},
	} {
		w := newWorld(t)
		w.matcher.OneSided = true
		for i, s := range steps {
			if len(s.who) > 0 {
				_, err := w.add(s.t, s.who...)
				w.must(err)
			}
			if got := fmt.Sprint(w.groups(w.pass(s.pass))); got != "["+s.want+"]" {
				t.Errorf("%s, step %d: %s, want [%s]", name, i, got, s.want)
			}
		}
	}
}

// TestNoOneSidedPairIsWrongOrMissed checks that the index hides no ticket that rejects the searching one.
func TestNoOneSidedPairIsWrongOrMissed(t *testing.T) {
	either := func(a, b *entry) bool {
		return suit([]*entry{a, b.acceptingAll()}) || suit([]*entry{a.acceptingAll(), b})
	}
	rapid.Check(t, func(t *rapid.T) {
		w, added := newWorld(t), map[grid.ID]*entry{}
		w.matcher.OneSided = true
		for s := range grid.SessionID(14) {
			x := drawTicket(t)
			x.Min, x.Max, x.Query = 2, 2, x.Query+" +properties.r:x"
			id, err := w.add(x, s+1)
			w.must(err)
			_, added[id], _ = w.pool.tickets.Max()
			for _, m := range w.pass(0) {
				if !either(added[m.Entrants[0].Ticket], added[m.Entrants[1].Ticket]) {
					t.Fatalf("a wrong match: %+v", m)
				}
			}
		}
		w.pass(time.Second + time.Millisecond)
		left := w.pool.tickets.Values()
		for i, a := range left {
			if slices.ContainsFunc(left[:i], func(b *entry) bool { return either(a, b) }) {
				t.Fatalf("%+v has a partner, and still waits", a.Ticket)
			}
		}
	})
}

func (e entry) acceptingAll() *entry {
	e.Query = "*"
	return &e
}
