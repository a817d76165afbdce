package directory

import (
	"bytes"
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"

	"pgregory.net/rapid"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/gridtest"
	"github.com/thronggrid/throng/grid/internal/query"
)

var (
	fieldNames = rapid.SampledFrom([]string{"a", "b", "a.b"})
	jsonValues = rapid.SampledFrom([]string{`0`, `-0`, `1`, `-2`, `2.5`, `"1"`, `"cave"`, `"car"`, `""`, `true`, `null`,
		`"2026-01-31"`, `"2026-02-01T10:00:00Z"`, `[0,3]`, `[1,1]`, `["cave",2]`, `[1]`, `{"b":1}`})
	operands = rapid.SampledFrom([]string{`0`, `1`, `"1"`, `>0`, `>=1`, `<1`, `<=2.5`, `>-2`, `<0`, `cave`, `ca*`,
		`*ve`, `*`, `/ca./`, `/.*r/`, `""`, `T`, `true`, `"2026-01-31"`, `>"2026-01-31"`, `<="2026-01-31"`, `2026*`})
	labels = rapid.OneOf(rapid.SampledFrom([]string{"", "cave", `{"a":1}`}), rapid.Custom(func(t *rapid.T) string {
		return fmt.Sprintf(`{"a":%s,"b":%s}`, jsonValues.Draw(t, "a"), jsonValues.Draw(t, "b"))
	}))
	queryTerms = rapid.Custom(func(t *rapid.T) string {
		sign := rapid.SampledFrom([]string{"+", "-", ""}).Draw(t, "sign")
		if rapid.IntRange(0, 9).Draw(t, "named") == 9 {
			return sign + rapid.SampledFrom([]string{"*", "cave", "1", "label:cave"}).Draw(t, "term")
		}
		return sign + "label." + fieldNames.Draw(t, "field") + ":" + operands.Draw(t, "operand")
	})
	streamKinds = rapid.SampledFrom([]grid.StreamKind{grid.StreamMatch, grid.StreamParty})
)

func drawSearch(t *rapid.T) Search {
	s := Search{Query: strings.Join(rapid.SliceOfN(queryTerms, 0, 3).Draw(t, "terms"), " "),
		Limit: rapid.IntRange(1, 12).Draw(t, "limit")}
	switch rapid.IntRange(0, 7).Draw(t, "filter") {
	case 3:
		s.Open = new(rapid.Bool().Draw(t, "open"))
	case 4:
		s.Authoritative = new(rapid.Bool().Draw(t, "authoritative"))
	case 5:
		s.Label = new(labels.Draw(t, "label"))
	case 6:
		s.Empty = true
	case 7:
		s.Min = rapid.IntRange(0, 2).Draw(t, "min")
		s.Max = rapid.SampledFrom([]int{0, 2, 3}).Draw(t, "max")
	}
	return s
}

// scan is the model of a search.
func scan(t *rapid.T, all map[string]Entry, kind grid.StreamKind, s Search) (found []Entry) {
	q, err := query.Parse(s.Query)
	if err != nil {
		t.Fatal(err)
	}
	for _, key := range slices.Sorted(maps.Keys(all)) {
		e := all[key]
		_, matches := q.Match(query.Flatten("label", e.Label))
		switch {
		case !matches, grid.StreamKind(key[0]) != kind:
		case s.Open != nil && *s.Open != e.Open, s.Label != nil && *s.Label != e.Label:
		case s.Authoritative != nil && *s.Authoritative != (e.Rate > 0):
		case e.Size < s.Min, s.Max > 0 && e.Size > s.Max, s.Empty && e.Size > 0:
		default:
			found = append(found, e)
		}
	}
	return found
}

// findAll reads all pages of a search, and checks that only the last is short.
func (w *world) findAll(t rapid.TB, kind grid.StreamKind, s Search) (found []Entry) {
	for {
		p, err := Find(context.Background(), w, kind, &s)
		if err != nil || len(p.Entries) > s.limit() || len(p.Entries) < s.limit() && p.Next != nil {
			t.Fatalf("%+v: %d entries, %v", s, len(p.Entries), err)
		}
		found = append(found, p.Entries...)
		if p.Next == nil {
			return found
		}
		s.Cursor = p.Next
	}
}

// TestDirectoryAgainstModel applies random updates, clones and restores, and compares random searches with a full scan.
func TestDirectoryAgainstModel(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		w, all := newWorld(), map[string]Entry{}
		homes := rapid.SampledFrom([]int{1, Homes}).Draw(t, "homes")
		for step := range rapid.SampledFrom([]int{5, 60, 400}).Draw(t, "steps") {
			number := step * 37 % 101
			k := key(streamKinds.Draw(t, "kind"), number)
			turn := &grid.Turn{Slot: grid.Slot(number % homes * grid.Slots / Homes), Outbox: w}
			e := Entry{ID: grid.ID([]byte(k[1:])), Open: rapid.Bool().Draw(t, "open"), Label: all[k].Label,
				Size: rapid.IntRange(0, 4).Draw(t, "size"), Rate: rapid.IntRange(0, 1).Draw(t, "rate")}
			switch rapid.IntRange(0, 15).Draw(t, "dice") {
			case 2, 3:
				Remove(turn, []byte(k))
				delete(all, k)
			case 9:
				w.homes[turn.Slot] = gridtest.Recode(t, Decode, w.homes[turn.Slot])
			case 4, 5:
				frozen, was := w.homes[turn.Slot].Clone(), gridtest.Encode(w.homes[turn.Slot])
				Put(turn, []byte(k), e)
				all[k] = e
				if !bytes.Equal(gridtest.Encode(frozen), was) {
					t.Fatal("a clone has changed")
				}
			default:
				e.Label = labels.Draw(t, "label")
				Put(turn, []byte(k), e)
				all[k] = e
			}
		}
		for range 20 {
			kind, s := streamKinds.Draw(t, "kind"), drawSearch(t)
			if got, want := w.findAll(t, kind, s), scan(t, all, kind, s); !slices.Equal(got, want) {
				t.Fatalf("%+v found\n%v\nwant\n%v", s, got, want)
			}
		}
	})
}

// TestResize checks that the directory is updated on every join of a small match, but only occasionally for a large
// one.
func TestResize(t *testing.T) {
	w, k := newWorld(), key(grid.StreamMatch, 1)
	size := func() int {
		if e, is := w.homes[homeOf(grid.SlotOf(k))].byKey.Get(k); is {
			return e.Size
		}
		return 0
	}
	told, last := 0, 0
	for i := range 1000 {
		Resize(w.turn(k), []byte(k), i, i+1)
		if now := size(); now != last {
			told, last = told+1, now
		}
		if now := size(); now > i+1 || i < SizesExact && now != i+1 || now < (i+1)*7/8 {
			t.Fatalf("%d are in a match, and the directory has %d", i+1, now)
		}
	}
	if told > 70 {
		t.Errorf("%d updates for 1000 players", told)
	}
	for i := 1000; i > 0; i-- {
		Resize(w.turn(k), []byte(k), i, i-1)
	}
	if size() != 0 {
		t.Errorf("%d are in a match that has ended", size())
	}
}
