package match

import (
	"testing"

	"github.com/thronggrid/throng/grid"
)

// TestSorts checks that a match's type can be read back from its id, whatever the id's random bytes. It also checks
// that ParseName inverts Name.
func TestSorts(t *testing.T) {
	for _, random := range []grid.ID{{}, {1, 2, 3}, NewID(TurnBased, grid.ID{9})} {
		for _, sort := range []Sort{Relayed, Authoritative, TurnBased} {
			id := NewID(sort, random)
			if back, is := ParseName(Name(id)); SortOf(id) != sort || SortOfKey(Key(id)) != sort || back != id || !is {
				t.Errorf("%s of sort %d is of %d, and leads to %v", Name(id), sort, SortOf(id), back)
			}
		}
	}
	relayed, run := grid.ID{1}.String(), NewID(Authoritative, grid.ID{1}).String()
	for _, bare := range []string{relayed, run} {
		if id, is := ParseName(bare); id.String() != bare || !is {
			t.Errorf("%s: %v, %v", bare, id, is)
		}
	}
	for name, want := range map[string]bool{relayed + "." + Node: true, run + ".": true, "abc.": false} {
		if id, is := ParseName(name); id != (grid.ID{}) || is != want {
			t.Errorf("%s: %v, %v", name, id, is)
		}
	}
}
