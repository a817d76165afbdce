package account

import (
	"fmt"
	"runtime"
	"slices"
	"strings"
	"testing"

	"pgregory.net/rapid"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/gridtest"
	"github.com/thronggrid/throng/grid/pack"
)

func searchSlot(t rapid.TB, a *Accounts, q slotSearch) []searchHit {
	reply, err := a.Query(kindSearch, appendSlotSearch(nil, q), nil)
	found, bad := decodeSlotHits(new(pack.NewCursor(reply)))
	if err != nil || bad != nil {
		t.Fatal(err, bad)
	}
	return found.hits
}

// TestSearchAgainstScan compares paginated searches with a scan of all accounts, after renames and deletions, in a
// clone and in a restored slot. Many users share both a name and the first bytes of their id.
func TestSearchAgainstScan(t *testing.T) {
	letters := rapid.SampledFrom([]rune("aAbÄä"))
	rapid.Check(t, func(t *rapid.T) {
		a, clone := New(), New()
		name := func(least int) string {
			return rapid.StringOfN(letters, least, 2, -1).Draw(t, "name") +
				strings.Repeat("x", 120*rapid.IntRange(0, 1).Draw(t, "long"))
		}
		for step := range 120 {
			n := byte(rapid.IntRange(1, 60).Draw(t, "user"))
			if user := (grid.ID{2: n%3 - 1, 9: n}); step%5 == 0 {
				a.setRow(new(grid.Turn), user, "")
			} else {
				a.setAccount(new(grid.Turn),
					&Account{User: user, Username: name(1), DisplayName: name(0)})
			}
			if step == 60 {
				clone = a.Clone()
			}
		}
		for _, a := range []*Accounts{a, clone, gridtest.Recode(t, Decode, a)} {
			q := slotSearch{prefix: Fold(rapid.StringOfN(letters, 0, 2, -1).Draw(t, "prefix")),
				field: rapid.SampledFrom([]string{ByName, ByUsername, ByDisplayName}).Draw(t, "field"),
				limit: rapid.IntRange(1, 5).Draw(t, "limit")}
			var got, want []string
			for user, names := range a.tagged("") {
				if at := q.positionOf(user, names); at != "" {
					want = append(want, at)
				}
			}
			for page := searchSlot(t, a, q); len(page) > 0; page = searchSlot(t, a, q) {
				for _, h := range page {
					got, q.after = append(got, h.position), h.position
				}
			}
			if slices.Sort(want); !slices.Equal(got, want) {
				t.Fatalf("got %q, want %q", got, want)
			}
		}
	})
}

func crowdedSlot(users int) *Accounts {
	a := New()
	for i := range users {
		user := grid.UserID(Custom, fmt.Sprint(i))
		a.setAccount(new(grid.Turn), &Account{User: user, Username: LettersOf(user)})
	}
	return a
}

// TestSearchCost checks the name index's memory use. It also checks that a search reads few accounts, by counting
// allocations.
func TestSearchCost(t *testing.T) {
	const users = 50_000
	a := crowdedSlot(users)
	if n := testing.AllocsPerRun(3, func() { searchSlot(t, a, slotSearch{field: ByName, limit: 10}) }); n > 200 {
		t.Errorf("%v allocations for a page of 10", n)
	}
	heap := func() float64 {
		var m runtime.MemStats
		runtime.GC()
		runtime.GC()
		runtime.ReadMemStats(&m)
		return float64(m.HeapAlloc)
	}
	with := heap()
	a.byName = [2]nameIndex{}
	each := (with - heap()) / users
	if t.Logf("the index uses %.1f bytes per account", each); each > 20 {
		t.Error("want at most 20")
	}
	runtime.KeepAlive(a)
}

func FuzzSlotSearch(f *testing.F) {
	a := crowdedSlot(100)
	f.Add(appendSlotSearch(nil, slotSearch{prefix: "a", field: ByName, limit: 3, after: "a", before: "b"}))
	f.Add(appendSlotSearch(nil, slotSearch{field: ByName}))
	f.Fuzz(func(_ *testing.T, body []byte) {
		_, _ = a.Query(kindSearch, body, nil)
		_, _ = decodeSlotHits(new(pack.NewCursor(body)))
	})
}
