package grid_test

import (
	"bytes"
	"testing"

	"github.com/thronggrid/throng/grid"
)

// TestAudience checks audience membership, before and after encoding.
func TestAudience(t *testing.T) {
	for name, x := range map[string]struct {
		audience []byte
		// has[i] is whether the audience should include session i, which belongs to user i%2. Session 3 is a backend.
		has [4]bool
	}{
		"all":     {nil, [4]bool{true, true, true, true}},
		"all but": {grid.AllBut(nil, 2), [4]bool{true, true, false, true}},
		"one":     {grid.Only(nil, 3), [4]bool{3: true}},
		"two":     {grid.Only(nil, 3, 1), [4]bool{1: true, 3: true}},
		"user":    {grid.OfUser(nil, grid.ID{1}), [4]bool{1: true}},
		"others":  {grid.OfOthers(nil, grid.ID{1}), [4]bool{0: true, 2: true}},
		"servers": {grid.OfServers(nil), [4]bool{3: true}},
	} {
		a := grid.Audience(x.audience)
		if len(a) > 0 {
			cut, rest, err := grid.CutAudience(append(bytes.Clone(a), "body"...))
			if err != nil || !bytes.Equal(cut, a) || string(rest) != "body" {
				t.Errorf("%s: %x became %x and %q, %v", name, a, cut, rest, err)
			}
			if _, _, err := grid.CutAudience(a[:len(a)-1]); err == nil {
				t.Errorf("%s: one that was cut short is taken", name)
			}
			a = cut
		}
		for s, want := range x.has {
			l := grid.Listener{Session: grid.SessionID(s), User: grid.ID{byte(s % 2)}, Server: s == 3}
			if a.Has(&l) != want {
				t.Errorf("%s: has session %d: %v", name, s, !want)
			}
		}
	}
}
