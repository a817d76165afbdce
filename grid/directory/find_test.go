package directory

import (
	"context"
	"crypto/md5"
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/thronggrid/throng/grid"
)

// withMatches returns a directory of n matches, whose ids look random.
func withMatches(n int, entry func(i int) Entry) *world {
	w := newWorld()
	for i := range n {
		id := md5.Sum(fmt.Append(nil, i))
		k := grid.AppendKey(nil, grid.StreamMatch, id[:])
		Put(w.turn(string(k)), k, entry(i))
	}
	return w
}

// lobby returns a match of a game with duels, and battles of ten players. Nearly all are full, so a duel is what
// most searches by size alone would find.
func lobby(i int) Entry {
	mode, seats := "duel", 2
	if i%2 == 0 {
		mode, seats = "battle", 10
	}
	size := seats
	if i%499 == 0 {
		size--
	}
	return Entry{Open: true, Rate: 10, Size: size, Label: fmt.Sprintf(
		`{"name":"Friday night lobby x%05d","mode":%q,"region":"r%d","players":%d,"free":%d,"skill":%d}`,
		i, mode, i%7, size, seats-size, i%3001)}
}

func TestSearchesVisitFewEntries(t *testing.T) {
	w := withMatches(100_000, lobby)
	w.counts = true
	for _, c := range []struct {
		Search
		found int
	}{
		{Search{Query: "+label.mode:battle", Max: 9, Limit: 1}, 1},
		{Search{Query: "+label.mode:battle", Max: 9, Limit: 100}, 100},
		{Search{Query: "+label.mode:battle", Max: 8, Limit: 1}, 0},
		{Search{Query: "+label.mode:duel", Max: 9, Limit: 100}, 100},
		{Search{Query: "+label.mode:battle +label.region:r3 +label.players:<10", Limit: 10}, 10},
		{Search{Query: "+label.mode:duel -label.free:0", Limit: 10}, 10},
		{Search{Query: "+label.skill:>=1500 +label.skill:<1510", Max: 9, Limit: 10}, 10},
		{Search{Query: "+label.skill:>100 +label.free:>0", Limit: 10}, 10},
		{Search{Query: "label.skill:7 label.skill:8", Max: 9, Limit: 10}, 10},
		{Search{Query: `+label.name:Friday\ night\ lobby\ x1234*`, Limit: 100}, 10},
		{Search{Label: new(lobby(998).Label), Max: 9, Limit: 10}, 1},
	} {
		w.listed, w.tested = 0, 0
		p, err := Find(t.Context(), w, grid.StreamMatch, &c.Search)
		t.Logf("%q, up to %d players: visited %d, tested %d, found %d",
			c.Query, c.Max, w.listed, w.tested, len(p.Entries))
		if err != nil || len(p.Entries) != c.found || w.listed >= 1000 {
			t.Errorf("want %d results and under 1,000 visits: %v", c.found, err)
		}
	}
	w.counts = false
	if found := w.findAll(t, grid.StreamMatch, Search{Query: "+label.name:/.*x9876.*/"}); len(found) != 10 {
		t.Errorf("a part of the name finds %d of 10 matches", len(found))
	}
}

// The index gives up on conditions with many values, which must not cost any result.
func TestWideConditions(t *testing.T) {
	const n = 2 * Homes * lookUpValuesMax
	w := withMatches(n, func(i int) Entry { return Entry{Size: i, Label: fmt.Sprintf(`{"n":%d}`, i)} })
	for text, want := range map[string]int{
		"+label.n:>=10": n - 10, "-label.n:>=10": 10, "label.n:>=10 label.n:5": n - 9,
	} {
		if found := w.findAll(t, grid.StreamMatch, Search{Query: text, Max: n}); len(found) != want {
			t.Errorf("%s finds %d matches, want %d", text, len(found), want)
		}
	}
}

func withLongLabels(n int) *world {
	return withMatches(n, func(int) Entry { return Entry{Label: strings.Repeat("a", 2000)} })
}

func TestLongLabels(t *testing.T) {
	const n = 1200
	w := withLongLabels(n)
	const slow = "label:/b{40}/" // one label takes a slot's whole round
	if found := w.findAll(t, grid.StreamMatch, Search{}); len(found) != n {
		t.Errorf("%d matches are listed", len(found))
	}
	if p, err := Find(t.Context(), w, grid.StreamMatch, &Search{Query: "-" + slow, Limit: 3}); len(p.Entries) != 3 {
		t.Errorf("a long expression finds %d matches: %v", len(p.Entries), err)
	}
	w.queries = 0
	p, err := Find(t.Context(), w, grid.StreamMatch, &Search{Query: slow})
	if err != nil || p.Next == nil || w.queries != RoundsMax*Homes {
		t.Errorf("an endless search made %d queries, and gave %v, %v", w.queries, p, err)
	}
	if _, err := Find(t.Context(), w, grid.StreamMatch, &Search{Query: "label:/b{400}/"}); err != error(errLabelSteps) {
		t.Errorf("a search that cannot test a label gave %v", err)
	}
	cancelled, cancel := context.WithCancel(t.Context())
	cancel()
	if _, err := Find(cancelled, w, grid.StreamMatch, &Search{Query: slow}); err != error(errLate) {
		t.Errorf("a cancelled search gave %v", err)
	}
}

func TestFilteredPagesAreFull(t *testing.T) {
	w := withMatches(1000, func(i int) Entry { return Entry{Size: i} })
	p, err := FindFiltered(t.Context(), w, grid.StreamMatch, &Search{Limit: 3}, func(all []Entry) ([]Entry, error) {
		return slices.DeleteFunc(all, func(e Entry) bool { return e.Size >= 5 }), nil
	})
	if err != nil || len(p.Entries) != 3 || p.Next == nil {
		t.Errorf("%+v, %v", p, err)
	}
}

func BenchmarkFind(b *testing.B) {
	w := withMatches(100_000, lobby)
	for name, s := range map[string]Search{
		"any":       {Limit: 10},
		"free seat": {Query: "+label.mode:battle", Max: 9, Limit: 1},
		"none":      {Query: "+label.mode:battle", Max: 8, Limit: 1},
		"substring": {Query: "+label.name:/.*x98765.*/", Limit: 10},
	} {
		b.Run(name, func(b *testing.B) {
			for b.Loop() {
				if _, err := Find(b.Context(), w, grid.StreamMatch, &s); err != nil {
					b.Fatal(err)
				}
			}
		})
	}
}

func BenchmarkJoin(b *testing.B) {
	w := withMatches(100_000, lobby)
	k, e := key(grid.StreamMatch, 1), lobby(2)
	turn := w.turn(k)
	for b.Loop() {
		e.Size = (e.Size + 1) % 10
		Put(turn, []byte(k), e)
	}
}
